// What whole programs did, in lanes around each row's line: connections above it, syncs and log lines below it.

// By ProgramEvent::Kind. The lines of a crash's stack are shown like its exit.
const itemKinds = ['log', 'started', 'exited', 'connection', '', '', '', 'sync', '', 'lost', 'disk error', 'exited'];
const laneHeight = 13;
const mostPeerLanes = 4;

// Null for other runs. `lanes` has, for each row, {name, offset from the row's line, items}.
let programs = null;

function lanesOf(row, own) {
  const of = (...kinds) => own.filter(({kind}) => kinds.includes(kind));
  const connections = of('connection');
  const peers = [...new Set(connections.map(({peer}) => peer))].sort((a, b) => b - a);
  const above = isClientRow(row) || peers.length > mostPeerLanes ? [['TCP', connections]]
    : peers.map((peer) => [`to ${rowName(peer)}`, connections.filter((item) => item.peer === peer)]);
  const below = [['disk', of('sync', 'lost', 'disk error')], ['log', of('log', 'started', 'exited')]];
  const placed = (lanes, side) => lanes.filter(([, items]) => items.length).map(([name, items], i) => ({name, items, offset: side * (3 + (i + 1) * laneHeight)}));
  return [...placed(above, -1), ...placed(below, 1)];
}

function loadPrograms() {
  programs = null;
  if (!run.programs) return;
  const items = run.programs.items.map(([place, row, at, took, peer, words, ending, connected]) => {
    const kind = itemKinds[place];
    const lasts = kind === 'connection' || kind === 'sync';
    return {
      kind, row, at, took, peer, text: text(words), ending: text(ending), connected,
      from: kind === 'lost' && took > 0 ? at - took : at, to: !lasts ? at : took < 0 ? duration : at + took,
    };
  }).filter(({row}) => row < rowCount);
  programs = {items, lanes: listPerRow().map((_, row) => lanesOf(row, items.filter((item) => item.row === row)))};
  explanations.forEach((explanation, place) => {
    explanation.moments = run.programs.moments.filter(([owner]) => owner === place).map(([, row, at, words, inferred], i) => ({
      row, at, text: text(words), inferred: !!inferred, letter: String.fromCharCode(65 + i),
    }));
  });
}

const programRowHeight = (row) => 2 * Math.max(8, ...programs.lanes[row].map(({offset}) => Math.abs(offset))) + laneHeight + (isClientRow(row) ? 2 : 14);
// The steps of programs are packets and timers, which are hidden together with the packets.
const showsPackets = () => !programs || kinds.some((kind) => kind.shown);
const isMishap = (item) => ['lost', 'exited', 'disk error'].includes(item.kind) || item.ending !== '';

function itemWords(item) {
  const end = item.took < 0 ? 'unfinished at the end of the run' : `${item.ending || 'done'} after ${inWords(item.took)}`;
  if (item.kind === 'sync') return `syncs ${item.text}: ${end}`;
  if (item.kind === 'connection') {
    const fate = item.took < 0 ? (item.connected ? 'open' : 'unanswered') + ' at the end of the run' : `${item.ending || 'closed'} after ${inWords(item.took)}`;
    return `connects to ${rowName(item.peer)}, ${item.text}: ${fate}`;
  }
  if (item.kind === 'lost') return `loses ${item.text}` + (item.took > 0 ? `, unsynced for ${inWords(item.took)}` : '');
  return (item.kind === 'started' ? 'starts ' : '') + item.text;
}

function itemColour(item) {
  if (item.kind === 'connection') return item.connected ? theme.chief : theme.passive;
  return isMishap(item) ? theme.bad : {sync: theme.commit, started: theme.good}[item.kind] ?? theme.muted;
}

// The start of a log line is usually its time, which the position already shows.
function laneLabel(item) {
  if (item.kind === 'connection') return rowName(item.peer);
  if (item.kind === 'sync') return 'sync ' + item.text.split('/').at(-1);
  return itemWords(item).slice(0, 300).replace(/^.{0,40}?\d\d:\d\d:\d\d\S* /, '');
}

// Mishaps get their labels first. Any other label ends before the next item or label.
function drawLane(context, {items, name}, y) {
  const some = items.filter(({from, to}) => to >= view.from && from <= view.to);
  const extent = (item) => [Math.max(layout.x(item.from), layout.gutter - 2), Math.min(layout.x(item.to), layout.width + 9)];
  for (const item of some) {
    const [left, right] = extent(item);
    context.fillStyle = itemColour(item);
    context.globalAlpha = item.kind === 'connection' ? 0.3 : 0.6;
    context.fillRect(left, y - 3, right - left, 6);
    context.globalAlpha = 1;
    context.fillRect(left, y - 5, 1.3, 10);
  }
  const mishaps = some.filter(isMishap);
  const taken = [];
  context.textAlign = 'center';
  for (const x of mishaps.map((item) => layout.x(item.to))) {
    if (taken.some((box) => x - 5 < box.right && x + 5 > box.left)) continue;
    taken.push({left: x - 5, right: x + 5, y});
    haloed(context, '✕', x, y, theme.bad);
  }
  for (const item of mishaps.filter(({ending}) => !ending)) {
    const x = layout.x(item.to);
    const before = taken.length;
    placeLabel(context, taken, itemWords(item), x + 8, [y], theme.bad);
    if (taken.length === before) placeLabel(context, taken, itemWords(item), x - 8, [y], theme.bad);
  }
  context.textAlign = 'left';
  some.forEach((item, i) => {
    if (isMishap(item) || (item.kind === 'connection' && name !== 'TCP')) return;
    const start = extent(item)[item.kind === 'log' || item.kind === 'connection' ? 0 : 1] + 5;
    const next = some[i + 1] ? layout.x(some[i + 1].from) : layout.width;
    const least = item.kind === 'connection' ? 20 : 90;
    if (next - start - 7 < least) return;
    const room = taken.reduce((end, box) => (box.left > start ? Math.min(end, box.left) : end), next) - start - 7;
    const words = room < least ? '' : clipped(context, laneLabel(item), room);
    if (words && reserve(taken, start, context.measureText(words).width, y)) haloed(context, words, start, y, theme.muted);
  });
}

function drawPrograms(context) {
  const font = context.font;
  context.font = '10.5px system-ui, sans-serif';
  for (const row of visibleRows()) for (const lane of programs.lanes[row]) drawLane(context, lane, layout.y(row) + lane.offset);
  context.font = font;
}

function drawLaneNames(context) {
  context.font = '10px system-ui, sans-serif';
  context.textAlign = 'right';
  context.fillStyle = theme.muted;
  for (const row of visibleRows()) {
    for (const {name, offset} of programs.lanes[row]) context.fillText(name, layout.gutter - 6, layout.y(row) + offset);
    const top = layout.y(row) - layout.rowHeight(row) / 2;
    if (top >= layout.top && row <= run.nodes) context.fillRect(0, Math.round(top), layout.width, 0.5);
  }
}

const momentsShown = () => (explained?.moments ?? []).filter(({row, at}) => (row < 0 || rowShown[row]) && at >= view.from && at <= view.to);

// Letters that would cover each other stand side by side.
function placedMoments() {
  const latest = new Map();
  return momentsShown().map((moment) => {
    const x = Math.max(layout.x(moment.at), (latest.get(moment.row) ?? -Infinity) + 19);
    latest.set(moment.row, x);
    return {...moment, x, y: moment.row < 0 ? layout.top : layout.y(moment.row)};
  });
}

// Of the items within 5 pixels, a mishap or else the shortest.
function itemUnder(x, y) {
  for (const row of visibleRows()) {
    const lane = programs.lanes[row].find(({offset}) => Math.abs(layout.y(row) + offset - y) <= laneHeight / 2);
    if (!lane) continue;
    const distance = ({from, to}) => Math.max(0, layout.x(from) - x, x - layout.x(to));
    const rank = (item) => (isMishap(item) ? -1 : distance(item) + (item.to - item.from) / duration);
    return lane.items.filter((item) => distance(item) <= 5).sort((a, b) => rank(a) - rank(b))[0];
  }
  return undefined;
}

// Shows the period from the first moment of a violation to the last.
function frameMoments({moments}) {
  const [from, to] = [moments[0].at, moments.at(-1).at];
  const margin = Math.max((to - from) * 0.15, 5e6);
  view.frame({at: from - margin}, {at: to + margin});
  showEventsAt(from);
}
