// Reads the texts of a trace as trees. Any text is accepted: what has no known form is a leaf.

// The positions of the characters that lie outside brackets and quotes, or null if those do not match.
function outerPlaces(text) {
  const places = [];
  let [depth, quote] = [0, ''];
  for (let i = 0; i < text.length && depth >= 0; ++i) {
    const c = text[i];
    if (quote && c === '\\') ++i;
    else if (quote) quote = c === quote ? '' : quote;
    else if ('"\''.includes(c)) quote = c;
    else if (c === '<' && /^<[\w. ]+(: [^<>]*)?>/.test(text.slice(i, i + 200))) i = text.indexOf('>', i);
    else if ('([{'.includes(c)) ++depth;
    else if (')]}'.includes(c)) --depth;
    else if (depth === 0) places.push(i);
  }
  return depth === 0 && !quote ? places : null;
}

// Items are separated by commas, or else by spaces. "5 ms" is one item.
function splitItems(text, places) {
  const commas = places.filter((i) => text[i] === ',');
  const isUnit = (i) => /^\d (ns|us|ms|s|min|h)( |$)/.test(text.slice(i - 1, i + 5));
  const ends = commas.length ? commas : places.filter((i) => text[i] === ' ' && text[i - 1] !== ':' && !isUnit(i));
  return [-1, ...ends].map((begin, i) => text.slice(begin + 1, ends[i]).trim()).filter(Boolean);
}

// Reads "type{a=1 b=2}", "Type(a=1, b=2)", "{1:x 2:y}", "[x y]" and JSON. Returns null for a leaf. An abbreviated
// collection begins or ends with "... 20 items"; `total` is then more than the number of entries.
function parseCollection(text) {
  const [, type, opening, content] = text.match(/^([\w.]*)([([{])(.+)[)\]}]$/s) ?? [];
  if (!content || /^(\d+ items|\.\.\.)$/.test(content)) return null;
  const [marker = '', first, last] = content.match(/^\.\.\. (\d+) items | \.\.\. (\d+) items$/) ?? [];
  const inner = first ? content.slice(marker.length) : content.slice(0, content.length - marker.length);
  const places = outerPlaces(inner);
  if (!places) return null;
  const entries = splitItems(inner, places).map((item, i) => {
    const end = outerPlaces(item)?.find((place) => '=:'.includes(item[place]));
    return end > 0 ? {key: item.slice(0, end), value: item.slice(end + 1).trim(), isNamed: true} : {key: String(i), value: item};
  });
  if (new Set(entries.map(({key}) => key)).size < entries.length) return null;
  return {type, opening, entries, total: +(first ?? last ?? entries.length)};
}

// Returns [key, before, after] for each entry of either collection, with '' where it is absent.
function pairEntries(old, now) {
  const isList = ({entries, total}) => total === entries.length && !entries.some(({isNamed}) => isNamed);
  if (isList(old) && isList(now) && old.total !== now.total) return pairListItems(old.entries, now.entries);
  const [before, after] = [old, now].map(({entries}) => new Map(entries.map(({key, value}) => [key, value])));
  // An entry that only enters or leaves the part that is shown has not changed.
  const mayHaveBeenHidden = old.total > before.size && now.total <= old.total;
  const removed = now.total > after.size ? [] : [...before].filter(([key]) => !after.has(key));
  return [
    ...[...after].map(([key, value]) => [key, before.get(key) ?? (mayHaveBeenHidden ? value : ''), value]),
    ...removed.map(([key, value]) => [key, value, '']),
  ];
}

// An item that is inserted or removed does not change the items after it.
function pairListItems(old, now) {
  const most = Math.min(old.length, now.length);
  let [head, tail] = [0, 0];
  while (head < most && old[head].value === now[head].value) ++head;
  while (head + tail < most && old.at(-1 - tail).value === now.at(-1 - tail).value) ++tail;
  const [oldStart, nowStart] = [old, now].map((items) => items.slice(0, items.length - tail));
  const longer = oldStart.length > nowStart.length ? oldStart : nowStart;
  return [
    ...longer.map(({key}, i) => [key, oldStart[i]?.value ?? '', nowStart[i]?.value ?? '']),
    ...now.slice(now.length - tail).map(({key, value}) => [key, value, value]),
  ];
}
