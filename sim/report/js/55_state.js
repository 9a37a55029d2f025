// A node's state as a tree, with the changes marked, and what a crash lost.

// Reads "a=1 b=2" and "type{a=1 b=2}" as sim/report/diagnosis/trace_text.cpp does. Leading words have the name ''.
function stateFields(state) {
  state = state.replace(/^second copy: /, '').replace(/^\w+\{(.*)\}$/s, '$1');
  const fields = new Map();
  let [begin, depth, quote] = [0, 0, ''];
  const add = (end) => {
    let [, name = '', value] = state.slice(begin, end).match(/^(?:(\w+)=)?(.*)$/s);
    while (fields.has(name)) name += '′';  // a combined protocol may repeat a name
    if (end > begin) fields.set(name, value);
    [begin, depth, quote] = [end + 1, 0, ''];
  };
  for (let i = 0; i < state.length; ++i) {
    const c = state[i];
    // Stored traces of Python may cut a long value off with "...", which leaves its brackets and quotes open.
    if (c === ' ' && /^\w+=/.test(state.slice(i + 1)) && ((!depth && !quote) || /\.\.\.[\]}]*$/.test(state.slice(Math.max(0, i - 8), i)))) add(i);
    else if (quote && c === '\\') ++i;
    else if (quote) quote = c === quote ? '' : quote;
    else if ('"\''.includes(c)) quote = c;
    else if ('([{'.includes(c)) ++depth;
    else if (')]}'.includes(c) && depth) --depth;
  }
  add(state.length);
  return fields;
}

// Short values are shown whole. Of long ones, the unchanged beginning and end appear only once.
function changeView(before, after, brief) {
  const change = (old, now) => [old && element('del', {}, old), old && now && ' → ', now && element('ins', {}, now)];
  if (Math.min(before.length, after.length) <= 50) return change(before, after);
  const [old, now] = [before, after].map((value) => value.match(/\w+|\W/gu));
  let [head, tail] = [0, 0];
  const most = Math.min(old.length, now.length);
  while (head < most && old[head] === now[head]) ++head;
  while (head + tail < most && old.at(-1 - tail) === now.at(-1 - tail)) ++tail;
  const [start, end] = [now.slice(0, head).join(''), now.slice(now.length - tail).join('')];
  const [removed, added] = [old, now].map((words) => words.slice(head, words.length - tail).join(''));
  return [brief && start.length > 60 ? '…' + start.slice(-60) : start, '‹', removed && added ? '' : added ? '+ ' : '− ', ...change(removed, added), '›',
    brief && end.length > 30 ? end.slice(0, 30) + '…' : end];
}

const longestUnfolded = 48;
const isEmptyValue = (value) => /^(|\[\]|\{\}|[Nn]one|null)$/.test(value);

// Whether `short` is what a trace shows of `whole` when it has no room left.
function isOnlyCounted(short, whole) {
  const [, type, total] = short.match(/^(\w+)\(\.\.\.\)$|^\[(\d+) items\]$/) ?? [];
  return type ? whole.startsWith(type + '(') : total !== undefined && parseCollection(whole)?.total === +total;
}
const differ = (a, b) => a !== b && !isOnlyCounted(a, b) && !isOnlyCounted(b, a);

// A long collection folds, and is open if it has changed. `opened` keeps the paths that the reader has unfolded.
function valueView(name, before, after, {onlyChanges, opened}, path = name) {
  const label = name ? name + ': ' : '';
  const isChanged = differ(before, after);
  if (!isChanged) before = after;
  const [old, now] = Math.max(before.length, after.length) > longestUnfolded ? [before, after].map(parseCollection) : [];
  if (!now || !(old || isEmptyValue(before)) || (old && old.type !== now.type))
    return isChanged ? element('div', {className: 'changed'}, label, ...changeView(before, after, onlyChanges)) : element('div', {}, label, after, ' ');
  const size = ({type, total}) => (type ? type : `${count(total)} ${total === 1 ? 'item' : 'items'}`);
  const title = !old ? changeView(before, size(now)) : size(old) === size(now) ? [size(now)] : changeView(size(old), size(now));
  const summary = element('summary', {}, label, ...title, now.total > now.entries.length ? `, ${now.entries.length} shown` : '',
    element('span', {className: 'preview'}, ' ' + after.slice(now.type.length, 200)));
  const fold = element('details', {className: isChanged ? 'fold differs' : 'fold'}, summary);
  // The entries of a new value are not changes of their own.
  const fill = () => fold.children.length > 1 || fold.append(...pairEntries(old ?? now, now)
    .filter(([, a, b]) => !onlyChanges || !old || differ(a, b))
    .map(([key, a, b]) => valueView(key, a, b, {onlyChanges: onlyChanges && !!old, opened}, `${path}/${key}`)));
  summary.addEventListener('click', () => {
    fill();
    opened[fold.open ? 'delete' : 'add'](path);
  });
  fold.open = opened.has(path) || (isChanged && !(onlyChanges && !old));
  if (fold.open) fill();
  return fold;
}

function stateView(after, before = after, onlyChanges = false, opened = new Set()) {
  const [now, old] = [after, before ?? after].map((state) => stateFields(shortRequestIds(state)));
  const names = [...new Set([...now.keys(), ...old.keys()])].filter((name) => !onlyChanges || now.get(name) !== old.get(name));
  return element('div', {className: 'state'}, ...names.map((name) => valueView(name, old.get(name) ?? '', now.get(name) ?? '', {onlyChanges, opened})));
}

// The crash from which a step restarts its node, if any.
const crashBefore = (s) => crashes.find(({restart}) => restart === steps.number[s]);

function crashView({row, restart, before, after, writes}) {
  const line = (...content) => element('div', {}, ...content);
  if (before < 0) return [line(`The state of ${rowName(row)} before the crash is not in the trace.`)];
  const parts = writes.map((records) => line('Write not yet confirmed by the disk: ', element('code', {}, text(records))));
  if (restart < 0) return [...parts, line(`The trace has no restart of ${rowName(row)}. Its last state:`), stateView(text(before))];
  if (before === after) return [...parts, line(`${rowName(row)} restarts with the same visible state.`)];
  return [...parts, line(`Fields of ${rowName(row)} that differ (before the crash → after the restart):`), stateView(text(after), text(before), true)];
}

function lossesOf(fault) {
  const views = crashes.filter((crash) => crash.fault === fault).map(crashView);
  const rest = views.splice(3);
  if (rest.length) views.push(element('details', {}, element('summary', {}, `Other nodes (${rest.length})`), ...rest.flat()));
  return views.flat();
}
const faultView = (fault) => [fault.text, ...lossesOf(fault)];
