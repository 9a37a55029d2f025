// Tables of the shown steps, the nodes' states, requests with their replies, and notices.

const codeView = (words) => element('code', {}, words);
const noteView = (...content) => element('span', {className: 'note'}, ...content);

// Whether the receiver has already had an equal message from the same step.
function isRepeated(m) {
  const got = messages.gotStep[m];
  const content = (s) => stepOwner(s) + withoutId(text(steps.text[s]));
  return (sentBy.get(messages.sentStep[m]) ?? []).map((other) => messages.gotStep[other]).some((s) => s >= 0 && s < got && content(s) === content(got));
}

// Without this note, a change of state in a hidden step would seem to have no cause.
function hiddenStepsView(s) {
  const own = stepsOfRow[steps.who[s]];
  const place = lowerBound(own, s);
  let hidden = 0;
  while (hidden < place && !showsStep(own[place - hidden - 1])) ++hidden;
  if (hidden === 0) return '';
  return element('div', {className: 'note'}, `after ${count(hidden)} hidden ${hidden === 1 ? 'step' : 'steps'} of ${rowName(steps.who[s])}`);
}

function eventCell(s) {
  const m = receivedBy.get(s);
  const words = text(steps.text[s]).replace(/^received (\S+) /, 'from $1: ');
  const again = m !== undefined && isRepeated(m) ? noteView('(duplicate) ') : '';
  return [hiddenStepsView(s), codeView(words), ' ', again, triggerOf(s) < 0 ? '' : noteView(...triggerView(s)), ...alterationLines(m)];
}

// Equal messages to several nodes share a line.
function effectsCell(s) {
  const lines = [];
  for (const effect of steps.effects[s].map(text)) {
    const [, to, message] = effect.match(/^send (\S+) (.*)$/s) || [];
    if (to && lines.at(-1)?.message === message) lines.at(-1).to.push(to);
    else lines.push({effect, message, to: [to]});
  }
  const undelivered = new Map();
  for (const m of sentBy.get(s) ?? []) {
    const late = explained && steps.number[s] < explained.order && messages.sent[m] + messages.flight[m] > explained.at;
    if (!isLost(m) && !neverArrives(m) && !late) continue;
    const key = `${text(messages.kind[m])} is ${isLost(m) || !late ? fate(m) : 'still in flight at the violation'}`;
    undelivered.set(key, [...(undelivered.get(key) ?? []), rowName(messages.to[m])]);
  }
  return [
    ...lines.map(({effect, message, to}) => element('div', {className: /^\w+_timer /.test(effect) ? 'note' : ''}, codeView(message ? `send ${to.join(' ')} ${message}` : effect))),
    ...[...undelivered].map(([what, to]) => element('div', {className: 'lost'}, `To ${to.join(' ')}, ${what}`)),
  ];
}

const changesCell = (s) => (steps.before[s] < 0 ? element('div', {className: 'whole'}, stateView(text(steps.state[s]))) : stateView(text(steps.state[s]), text(steps.before[s]), true));

// Follows the diagram's filter, and opens at the violation or the selected step.
function buildSteps() {
  const size = explanations.length ? 100 : 15;
  const cell = (ofStep, ofAction = () => '') => (event) => ('step' in event ? ofStep(event.step) : ofAction(event));
  const update = buildTable('step-list', [
    ['step', 'time', cell((s) => [jump(count(steps.number[s]), s), ' ', markOf(s) ? letterView(markOf(s)) : ''])],
    ['at', 'time', (event) => clock(event.at)],
    ['node', '', cell((s) => stepOwner(s))],
    ['event', 'wide', cell(eventCell, (action) => element('strong', {className: 'action'}, action.text))],
    ['effects', 'wide', cell(effectsCell)],
    ['changes of state', 'wide', cell(changesCell, lossesOf)],
  ], [], size, 'This page has no steps.');
  const refill = () => {
    const events = shownEvents();
    const target = Math.min(filter.end, explained?.order ?? steps.number[chosen.step] ?? 0);
    const placeOf = (order) => lowerBound(events.map((event) => event.order), order);
    // A check that blames no step may fail long after the marked one.
    const lastMark = explained?.step < 0 && explained.marks.length ? steps.number[explained.marks.at(-1).step] : Infinity;
    update(events, Math.max(0, Math.min(placeOf(target) + 3 - size, placeOf(lastMark) - 20)));
    byId('steps-note').textContent = filterNote();
    buildStates();
  };
  filter.listeners.push(refill);
  refill();
}

function buildStates() {
  byId('states').hidden = !explained;
  if (!explained) return;
  const nodes = Array.from({length: run.nodes}, (_, row) => ({row, number: explained.states[2 * row], state: text(explained.states[2 * row + 1])}));
  const isDown = ({row, number}) => crashes.some((crash) => crash.row === row && crash.fault.order > number && crash.fault.order < explained.order);
  buildTable('states', [
    ['node', 'time', (node) => rowName(node.row) + (isDown(node) ? ' (crashed)' : '')],
    ['last recorded step', 'time', ({number}) => (number < 0 ? 'none' : placeOfNumber(number) < 0 ? `step ${count(number)}` : stepLink(placeOfNumber(number)))],
    ['state', 'wide', ({state}) => stateView(state)],
  ], nodes, 25, '');
}

// The number of the operation for which a client sent a request, if it had only one open.
function operationBehind(s) {
  const m = receivedBy.get(s);
  if (m === undefined || messages.sentStep[m] < 0) return '';
  const [, number] = text(steps.text[messages.sentStep[m]]).match(/^requested (#\d+) /) ?? [];
  const open = operationsOfRow[messages.from[m]].filter((o) =>
    operations.invoked[o] <= messages.sent[m] && (operations.took[o] < 0 || operations.invoked[o] + operations.took[o] > messages.sent[m]));
  return number ?? (open.length === 1 && operations.count === operations.total ? `#${operations.id[open[0]]}` : '');
}

function buildRequests() {
  const unanswered = steps.count < run.stepsTotal ? 'no reply in the trace' : 'no reply';
  const requests = run.requests.map(([number, replyNumber, replyAt, reply]) => {
    const step = placeOfNumber(number);
    return {...momentOf(step), step, nodes: [steps.who[step]], text: text(steps.text[step]).replace('requested ', ''), replyNumber, replyAt, reply};
  });
  const all = [...requests, ...commands].sort((a, b) => a.order - b.order);
  byId('requests').hidden = all.length === 0;
  buildTable('requests', [
    ['at', 'time', (r) => jump(clock(r.at), r.step ?? -1, r.at)],
    ['from', '', (r) => (receivedBy.has(r.step) ? rowName(messages.from[receivedBy.get(r.step)]) : r.text.startsWith('id=') ? 'client' : 'scenario')],
    ...(operations.count ? [['operation', '', (r) => operationBehind(r.step)]] : []),
    ['to', '', (r) => r.nodes.map(rowName).join(' ')],
    ['request', 'wide', (r) => codeView(r.text)],
    ['reply', 'wide', (r) => (r.replyNumber ? codeView(text(r.reply)) : noteView('step' in r ? unanswered : 'no step on this page at that time'))],
    ['replied at', 'time', (r) => (r.replyNumber ? jumpToNumber(clock(r.replyAt), r.replyNumber, r.replyAt) : '')],
  ], all, 15, '');
}

function buildNotices() {
  const all = [];
  for (let s = 0; s < steps.count; ++s) for (const notice of effectsOf(s, 'notify')) all.push({s, notice, type: notice.split('{', 1)[0]});
  byId('notices').hidden = all.length === 0;
  const update = buildTable('notices', [
    ['at', 'time', ({s}) => jump(clock(steps.at[s]), s)],
    ['node', '', ({s}) => stepOwner(s)],
    ['notice', 'wide', ({notice}) => codeView(notice)],
  ], all, 20, '');
  const choice = byId('notice-choice');
  for (const type of new Set(all.map((one) => one.type))) choice.append(element('option', {}, type));
  choice.addEventListener('change', () => update(all.filter(({type}) => !choice.value || type === choice.value)));
}
