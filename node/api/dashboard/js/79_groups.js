// A cluster of many groups (docs/how-to/shard.md): groups on nodes, shards on groups, moves, and the load of each group.

const groupsSeen = {map: null, at: -Infinity, asked: -Infinity, waits: false, refusal: '', counts: new Map(), rates: new Map()};
const mostShardsShown = 12;   // of one group

// Each leader counts for itself, so a rate needs two answers of the same one.
function noteGroups(map, now) {
  for (const group of map.groups) {
    const before = groupsSeen.counts.get(group.name);
    const same = before && group.leader !== null && before.leader === group.leader && before.operations <= group.operations;
    groupsSeen.rates.set(group.name, same ? 1000 * (group.operations - before.operations) / (now - groupsSeen.at) : null);
    groupsSeen.counts.set(group.name, group);
  }
  Object.assign(groupsSeen, {map, at: now, refusal: ''});
}
async function askForGroups(now) {
  if (groupsSeen.waits || now - groupsSeen.asked < 1000 || shutOut()) return;
  Object.assign(groupsSeen, {waits: true, asked: now});
  try {
    const answer = await fetchWithToken('/v1/groups', {cache: 'no-store', signal: AbortSignal.timeout(5000)});
    const said = await answer.json();
    if (answer.ok) noteGroups(said, Date.now());
    else groupsSeen.refusal = answer.status === 403 ? 'they are shown to an admin’s token only' : said.reason;
  } catch {
    groupsSeen.refusal = `node ${home.id} does not answer`;
  }
  groupsSeen.waits = false;
}

const keyWord = (range, name) => range[name] ?? range[`${name}_base64`]?.concat(' (base64)');
const keysWords = (range) => `${keyWord(range, 'from') || 'the first'} … ${keyWord(range, 'to') ?? 'the last'}`;
function groupsVerdict({groups, shards, moves}) {
  const without = groups.filter((group) => group.leader === null).map((group) => group.name);
  if (without.length > 0) return {tone: 'bad', text: `No leader answers for ${without.slice(0, 8).join(', ')}${without.length > 8 ? ` and ${without.length - 8} more` : ''}`};
  const count = (n, one) => `${whole(n)} ${one}${n === 1 ? '' : 's'}`;
  return {tone: 'good', text: `${count(shards.length, 'shard')} in ${count(groups.length - 1, 'group')}${moves.length === 0 ? '' : `; ${count(moves.length, 'move')} under way`}`};
}
function placeWord(group, id) {
  if (group.leader === id) return 'leads';
  if (group.leaving.includes(id)) return 'leaves';
  if (!group.members.includes(id)) return '';
  return group.voters?.includes(id) === false ? 'learns' : 'holds';
}
function drawGroup(row, group, ids, shards, busiest) {
  const rate = groupsSeen.rates.get(group.name) ?? null;
  const ranges = shards.slice(0, mostShardsShown).map(keysWords).join(', ') + (shards.length > mostShardsShown ? ` and ${shards.length - mostShardsShown} more` : '');
  const holds = group.name === 'map' ? 'the map itself' : ranges || (group.joined ? 'none yet' : 'none: a spare');
  const cells = [group.name, ...ids.map((id) => placeWord(group, id)), holds, whole(group.keys), group.bytes === undefined ? '–' : bytes(group.bytes)];
  list(row, [...cells.keys(), 'load'], (key) => key,
    (key) => key === 'load' ? make('td', {}, make('span'), make('div', {class: 'bar', 'aria-hidden': 'true'}, make('div', {class: 'committed'}))) : make(key === 0 ? 'th' : 'td', key === 0 ? {scope: 'row'} : {}),
    (cell, key) => {
      if (key !== 'load') {
        say(cell, cells[key]);
        return put(cell, 'data-place', key > 0 && key <= ids.length ? cells[key] || null : null);
      }
      say(cell.firstChild, rate === null ? '–' : `${whole(Math.round(rate))} /s`);
      cell.lastChild.firstChild.style.width = `${100 * (rate ?? 0) / busiest}%`;
    });
}
function drawGroups(now) {
  byId('groups').hidden = home.status?.groups !== true;
  if (byId('groups').hidden) return;
  askForGroups(now);
  const {map, refusal} = groupsSeen;
  const verdict = refusal ? {tone: 'odd', text: `Groups are not known${map ? ', and what follows is last known' : ''}: ${refusal}`} : map ? groupsVerdict(map) : {tone: 'odd', text: 'No response yet'};
  say(byId('groups-verdict'), verdict.text);
  put(byId('groups-headline'), 'data-tone', verdict.tone);
  if (!map) return;
  list(byId('moves'), map.moves, (move) => move.number, () => make('li'), (item, move) => say(item,
    `${keysWords(move)}: ${move.step.startsWith('cancel') ? `move from ${move.source} to ${move.target}, ${move.step}` : move.step === 'copying' ? `copied from ${move.source} to ${move.target}` : `served by ${move.target}, and deleted in ${move.source}`}`));
  const ids = [...new Set(map.groups.flatMap((group) => [...group.members, ...group.leaving]))].sort((a, b) => a - b);
  list(byId('groups-head'), ['Group', ...ids.map((id) => `Node ${id}`), 'Shards', 'Keys', 'Weight', 'Load'], (title) => title, (title) => make('th', {scope: 'col'}, title));
  const shards = new Map(map.groups.map((group) => [group.name, []]));
  for (const shard of map.shards) shards.get(shard.group).push(shard);
  const busiest = Math.max(1, ...groupsSeen.rates.values());
  list(byId('groups-rows'), map.groups, (group) => group.name, () => make('tr'), (row, group) => drawGroup(row, group, ids, shards.get(group.name), busiest));
}
