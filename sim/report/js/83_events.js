// The table of what whole programs, their clients and the scenario did, in the order of time.

// Turns the table to a time, and highlights the events of that time.
let showEventsAt = () => {};

function operationEvent(o) {
  const request = [`#${operations.id[o]}`, text(operations.verb[o]), text(operations.key[o]), text(operations.value[o])].filter(Boolean).join(' ');
  const took = operations.took[o];
  const result = took < 0 ? 'outcome unknown' : `${outcomeNames[operations.outcome[o]]} after ${inWords(took)}`;
  return {
    kind: 'operation', at: operations.invoked[o] + Math.max(took, 0), row: operations.client[o], begins: `#${operations.id[o]} `,
    words: `${request}: ${result}, ${text(operations.answer[o])}`,
  };
}

function programEvents() {
  const ofItem = (item) => ({
    kind: ['sync', 'lost', 'disk error'].includes(item.kind) ? 'disk' : item.kind === 'connection' ? item.kind : 'log',
    at: item.at, row: item.row, words: itemWords(item), isMishap: isMishap(item),
    begins: `${rowName(item.row)} ${({log: 'logs: ', lost: 'loses '})[item.kind] ?? ''}${item.text}`,
  });
  return [
    ...faults.map(({at, nodes, text: words}) => ({kind: 'fault', at, row: nodes.length === 1 ? nodes[0] : -1, words, begins: words})),
    ...programs.items.map(ofItem),
    ...Array.from({length: operations.count}, (_, o) => operationEvent(o)),
  ].sort((a, b) => a.at - b.at);
}

// A long line is folded.
function eventView({kind, words, isMishap: isBad}) {
  if (kind === 'fault') return element('strong', {className: 'action'}, words);
  const code = (part) => element('code', {className: isBad ? 'lost' : ''}, part);
  return words.length <= 400 ? code(words) : element('details', {}, element('summary', {}, code(words.slice(0, 200) + '…')), code(words));
}

function buildEvents() {
  const all = programEvents();
  let current = -1;
  const letters = (event) => (explained?.moments ?? []).filter(({at, text: words}) => at === event.at && words.startsWith(event.begins.slice(0, 50))).map(letterView);
  const update = buildTable('events', [
    ['at', 'time', (event) => [jump(clock(event.at, 1e3), -1, event.at), ' ', ...letters(event)]],
    ['node', '', ({row}) => rowName(row)],
    ['kind', '', ({kind, at}) => element('span', {className: at === current ? 'current' : ''}, kind)],
    ['event', 'wide', eventView],
  ], [], 30, 'No matching events.');
  const [node, kind, search] = ['event-node', 'event-kind', 'event-search'].map(byId);
  for (let row = 0; row < rowCount; ++row) node.append(element('option', {value: row}, rowName(row)));
  // Faults are always listed, because they explain the rest.
  const matches = (event) => event.kind === 'fault' ||
    ((node.value === '' || event.row === +node.value) && (!kind.value || event.kind === kind.value) && event.words.toLowerCase().includes(search.value.toLowerCase()));
  showEventsAt = (at) => {
    current = at;
    const some = all.filter(matches);
    update(some, Math.max(0, Math.min(lowerBound(some.map((event) => event.at), at) - 4, some.length - 30)));
  };
  for (const control of [node, kind, search]) control.addEventListener('input', () => showEventsAt(current));
  const isPartial = programs.items.length < run.programs.total;
  byId('events-note').textContent = 'Click in the timeline to list the events of that time.' +
    (isPartial ? ` This page holds the ${count(programs.items.length)} of ${count(run.programs.total)} events that are closest to the violation or the faults; trace.ndjson and node-logs have all of them.` : '');
  byId('events').hidden = false;
  showEventsAt(faults[0]?.at ?? current);
}
