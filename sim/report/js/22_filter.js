// Which steps are shown: all, the causes of some steps, or the direct chain of a violation.

// `steps` is a set of places, or null for all. `end` is the order after which nothing is shown.
const filter = {mode: 'all', steps: null, end: Infinity, emptyRows: [], listeners: []};

const showsStep = (s) => !filter.steps || filter.steps.has(s);
const shownActions = () => [...faults, ...commands].filter(({order}) => order <= filter.end);

function showsMessage(m) {
  return kindOf.get(messages.kind[m]).shown && showsStep(messages.sentStep[m]) && (messages.gotStep[m] < 0 || showsStep(messages.gotStep[m]));
}

function shownSteps(first = 0, end = steps.count) {
  const some = [];
  for (let s = first; s < end; ++s) if (showsStep(s)) some.push(s);
  return some;
}

// The moments of the shown steps, faults and failed checks, in order.
function shownEvents() {
  const checks = explanations.filter(({step, order}) => step < 0 && order <= filter.end);
  return [
    ...shownSteps().map((step) => ({at: steps.at[step], order: steps.number[step], step})),
    ...shownActions(),
    ...checks.map(({at, order, rule, text: words}) => ({at, order, text: `check fails: ${rule}: ${words}`})),
  ].sort((a, b) => a.order - b.order);
}

// The targets and the steps that happened before them (Lamport, 1978): earlier steps of the same node, and the senders
// of the messages that those steps received.
function causesOf(targets) {
  const causes = new Set(targets);
  const reached = new Set();
  for (let s = Math.max(...targets); s >= 0; --s) {
    if (!causes.has(s) && !reached.has(stepOwner(s))) continue;
    causes.add(s);
    reached.add(stepOwner(s));
    if (triggerOf(s) >= 0) causes.add(triggerOf(s));
  }
  return causes;
}

// The latest step before `s` in which the same node wrote to its disk, or -1.
const latestWrite = (s) => stepsOfRow[steps.who[s]].findLast((other) => other < s && effectsOf(other, 'persist').length > 0) ?? -1;

// A restart shows what the node has read from its disk. If the state changed, the latest write may explain why.
function chainWithRestarts() {
  const precedesChain = (s) => s >= 0 && explained.chain.some((other) => other > s && steps.who[other] === steps.who[s]);
  const restarts = crashes.map(({restart}) => placeOfNumber(restart)).filter(precedesChain).slice(-5);
  const writes = restarts.filter((s) => crashBefore(s).before !== crashBefore(s).after).map(latestWrite);
  return new Set([...explained.chain, ...restarts, ...writes.filter((s) => s >= 0)]);
}

function canFilter(mode) {
  if (mode === 'causes' || mode === 'chain') return explained?.marks.length > 0;
  return mode === 'all' || (mode === 'selected' && chosen.step >= 0);
}

// In a large cluster, a filter also hides the rows that it leaves without steps.
function hideEmptyRows() {
  for (const row of filter.emptyRows) rowShown[row] = 1;
  filter.emptyRows = filter.steps && rowCount > 10 ? [...rowShown.keys()].filter((row) => rowShown[row] && !stepsOfRow[row].some(showsStep)) : [];
  for (const row of filter.emptyRows) rowShown[row] = 0;
  buildRowChoice();
  arrange();
}

// The caller must then set the view. REQUIRES: canFilter(mode).
function applyFilter(mode) {
  filter.mode = byId('filter').value = mode;
  if (mode === 'all') [filter.steps, filter.end] = [null, Infinity];
  else if (mode === 'selected') [filter.steps, filter.end] = [causesOf([chosen.step]), steps.number[chosen.step]];
  else [filter.steps, filter.end] = [mode === 'chain' ? chainWithRestarts() : causesOf(explained.marks.map(({step}) => step)), explained.order];
  hideEmptyRows();
  axis.rebuild();
  for (const listener of filter.listeners) listener();
}

function setFilter(mode) {
  const edges = momentsInView();
  applyFilter(mode);
  if (mode === 'all') view.frame(...edges);
  else frameUpTo(filter.end);
}

// Shows as many events as are readable, up to an order. A chain is shown whole.
function frameUpTo(order) {
  const all = shownEvents().filter((event) => event.order <= order);
  const first = filter.mode === 'chain' ? all.findIndex((event) => 'step' in event) : all.length - mostColumns / 2;
  if (all.length === 0) {
    view.all();
    return;
  }
  view.frame(all[all.length <= mostColumns ? 0 : first], all.at(-1));
  if (!axis.even) view.zoom(1.1);
}

function filterNote() {
  if (!filter.steps) return '';
  const what = {
    chain: 'the marked steps, the latest steps that triggered them, and recent restarts of their nodes with the preceding writes',
    causes: 'the marked steps and the steps that causally precede them',
    selected: `step ${count(filter.end)} and the steps that causally precede it`,
  }[filter.mode];
  const gaps = steps.count < run.stepsTotal && filter.mode !== 'chain' ? ' Causes may be missing, because this page lacks some steps.' : '';
  return `Only ${what} are shown (${count(filter.steps.size)} of ${count(steps.count)}).${filter.emptyRows.length ? ' Rows without them are hidden.' : ''}${gaps}`;
}
