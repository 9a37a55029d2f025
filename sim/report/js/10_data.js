'use strict';
// The run as columns; see sim/report/data.hpp. loadRun() replaces all of it.
//
// Steps and faults have an `order`, which also sorts those of one instant: a step's number, or a fraction between two.

let run, strings, rowCount, duration, steps, messages, operations;
let stepsOfRow, commitSteps, secondCopySteps, sentBy, receivedBy, alterations, usualFlight;
let operationsOfRow, operationStarts, longestOperation;
let faults, commands, faultyRows, crashes, troubles, troublesOfRow;
let bandsOfRow, reigns, campaigns, explanations, landmarks;

const byId = (id) => document.getElementById(id);
const text = (place) => (place < 0 ? '' : strings[place]);
const isClientRow = (row) => row >= run.nodes;
const rowName = (row) => (row < 0 ? '–' : isClientRow(row) ? 'c' + (row - run.nodes + 1) : 'n' + (row + 1));
const machineKinds = () => run.manifest?.kinds ?? [];
const kindOfRow = (row) => machineKinds().find((kind) => row + 1 >= kind.first && row + 1 < kind.first + kind.count)?.name ?? '';
const rowLabel = (row) => `${kindOfRow(row)} ${rowName(row)}`.trim();
const stepOwner = (s, row = steps.who[s]) => rowName(row) + (secondCopySteps.has(s) ? "'" : '');
const neverArrives = (m) => messages.flight[m] < 0;
const isLost = (m) => !!messages.dropped[m] || text(messages.lost[m]) !== '';
const listPerRow = () => Array.from({length: rowCount}, () => []);
const outcomeNames = ['ok', 'failed', 'unknown'];
const campaignResults = ['won', 'lost', 'crashed', 'still running at the end'];

// The effects of a step that begin with `verb`, without it.
const effectsOf = (s, verb) => steps.effects[s].map(text).filter((effect) => effect.startsWith(verb + ' ')).map((effect) => effect.slice(verb.length + 1));
const withoutId = (words) => words.replace(/^(requested )?(#r?|id=)\d+ /, '');

// Writes the 20-digit IDs of a scenario's own requests as r1, r2 and so on.
function shortRequestIds(words) {
  return words.replace(/\b1844674297419\d{7}\b/g, (digits) => {
    const number = BigInt(digits) - (0xffffffn << 40n);
    return number > 0 && number < 1e6 ? 'r' + number : digits;
  });
}

function undoDeltas(column) {
  let sum = 0;
  return Float64Array.from(column, (difference) => (sum += difference));
}

// First place of a sorted column whose value is not below `value`.
function lowerBound(column, value, from = 0, to = column.length) {
  while (from < to) {
    const middle = (from + to) >> 1;
    if (column[middle] < value) from = middle + 1;
    else to = middle;
  }
  return from;
}

const chiefs = new Set(['leader', 'coordinator']);
const officeOf = ({role, group}) => (group ? `${role} of group ${group}` : role);
const contenders = new Set(['candidate', 'pre_candidate', 'electing', 'waiting']);

// The place among the page's steps of the step with a number, -1 when the page does not carry it.
function placeOfNumber(number) {
  const place = lowerBound(steps.number, number);
  return place < steps.count && steps.number[place] === number ? place : -1;
}

function loadSteps() {
  steps.number = undoDeltas(steps.number);
  steps.at = undoDeltas(steps.at);
  steps.count = steps.at.length;
  stepsOfRow = listPerRow();
  for (let s = 0; s < steps.count; ++s) stepsOfRow[steps.who[s]].push(s);
  commitSteps = new Set(steps.commits);
  secondCopySteps = new Set(steps.secondCopy);
}

function loadMessages() {
  messages.sent = undoDeltas(messages.sent);
  messages.count = messages.sent.length;
  const known = Float64Array.from(messages.flight).filter((flight) => flight >= 0).sort();
  usualFlight = known.length ? known[known.length >> 1] : duration / 1000;
  sentBy = new Map();
  receivedBy = new Map();
  for (let m = 0; m < messages.count; ++m) {
    const sender = messages.sentStep[m];
    if (sender >= 0) sentBy.has(sender) ? sentBy.get(sender).push(m) : sentBy.set(sender, [m]);
    if (messages.gotStep[m] >= 0) receivedBy.set(messages.gotStep[m], m);
  }
  alterations = new Map(messages.altered.map(([m, original, altered]) => [m, {original: text(original), altered: text(altered)}]));
}

function loadOperations() {
  operations.invoked = undoDeltas(operations.invoked);
  operations.count = operations.invoked.length;
  operationsOfRow = listPerRow();
  for (let o = 0; o < operations.count; ++o) operationsOfRow[operations.client[o]].push(o);
  operationStarts = operationsOfRow.map((own) => Float64Array.from(own, (o) => operations.invoked[o]));
  // A client's operations are sorted by when they began; the longest bounds how far back one has to look.
  longestOperation = operations.took.reduce((most, took) => Math.max(most, took), 0);
}

// Whether a request of the scenario became a step on this page.
function becameStep(action) {
  for (let s = lowerBound(steps.number, action.order); steps.at[s] === action.at; ++s)
    if (text(steps.event[s]) === 'requested' && !receivedBy.has(s) && action.nodes.includes(steps.who[s])) return true;
  return false;
}

// The trace lists the scenario's requests among its faults. Those without a step of their own are `commands`.
function loadFaults() {
  const actions = run.faults.map(([at, kind, words, cut, after], place) => ({
    at, order: after + (place + 1) / (run.faults.length + 1), kind: text(kind), text: text(words) || text(kind), cut,
    nodes: run.faultNodes[place], groups: run.faultGroups[place], until: -1,
  }));
  faults = actions.filter((action) => action.kind !== 'tell');
  commands = actions.filter((action) => action.kind === 'tell' && !becameStep(action));
  // By row: 'traitor' or 'twins'. A node that was faulty once is not trusted again.
  faultyRows = new Map();
  for (const kind of ['traitor', 'twins'])
    for (const fault of faults) if (fault.kind === kind) for (const row of fault.nodes) faultyRows.set(row, kind);
  crashes = run.crashes.map(([fault, row, restart, before, after, ...writes]) => ({fault: actions[fault], row, restart, before, after, writes}));
  const times = actions.map((action) => action.at);
  troubles = run.troubles.map(([kind, row, from, to, fault]) => {
    const last = actions[lowerBound(times, to + 1) - 1];
    return {
      kind: text(kind), row, from, to: to < 0 ? duration : to, open: to < 0, fault: actions[fault] ?? null,
      order: actions[fault]?.order, endOrder: to < 0 ? Infinity : last?.at === to ? last.order : undefined,
    };
  });
  troublesOfRow = listPerRow();
  for (const trouble of troubles) {
    if (trouble.fault && !trouble.open) trouble.fault.until = Math.max(trouble.fault.until, trouble.to);
    if (trouble.row >= 0) troublesOfRow[trouble.row].push(trouble);
  }
}

function loadRoles() {
  bandsOfRow = listPerRow();
  for (const [row, from, to, role, term, order] of run.bands) {
    if (bandsOfRow[row].length) bandsOfRow[row].at(-1).endOrder = order;
    bandsOfRow[row].push({from, to: to < 0 ? duration : to, role: text(role), term, order, endOrder: Infinity});
  }
  for (const {row, fault} of crashes) {
    const band = bandsOfRow[row]?.findLast(({order}) => order < fault.order);
    if (band) band.endOrder = Math.min(band.endOrder, fault.order);
  }
  reigns = run.reigns.map(([row, role, term, from, to, crashed, step, group]) => ({row, role: text(role), term, from, to, crashed: !!crashed, step, group: text(group)}));
  campaigns = run.campaigns.map(([row, term, from, to, result, stood, step, ...voters]) => ({
    row, term, from, to, result: campaignResults[result], stood: !!stood, step, voters,
  }));
}

// A violation lies at the step that is blamed for it (`step`), and otherwise at the time of its check.
function loadExplanations() {
  explanations = run.explanations.map(([rule, words, note, checked, last, ...chain], place) => {
    const marks = run.marks.filter(([owner]) => owner === place).map(([, number, label, inferred], i) => ({
      step: placeOfNumber(number), text: text(label), inferred: !!inferred, letter: String.fromCharCode(65 + i),
    }));
    const lies = run.lies.filter(([owner]) => owner === place).map(([, number, label, original, altered, leftOut]) => ({
      step: placeOfNumber(number), text: text(label), original: text(original), altered: text(altered), leftOut,
    }));
    const step = text(note) ? -1 : marks.at(-1).step;
    return {
      rule: text(rule), text: text(words), note: text(note), marks, lies, chain: chain.map(placeOfNumber), step,
      at: step < 0 ? checked : steps.at[step], states: run.finalStates[place],
      order: step >= 0 ? steps.number[step] : Math.max(last, faults.findLast((f) => f.at <= checked && f.order < last + 1)?.order ?? 0) + 1e-6,
    };
  });
}

function loadRun(data) {
  run = data;
  ({steps, messages, operations} = run);
  strings = run.strings.map(shortRequestIds);
  rowCount = run.nodes + run.clients;
  duration = Math.max(run.duration, 1);
  loadSteps();
  loadMessages();
  loadOperations();
  loadFaults();
  loadRoles();
  loadExplanations();
  loadPrograms();
  // What "next event" visits.
  landmarks = [
    ...explanations.map((e) => ({at: e.at, order: e.order, text: `invariant violated: ${e.rule}: ${e.text}`})),
    ...faults, ...commands,
    ...reigns.map((r) => ({at: r.from, order: r.step, text: `${rowName(r.row)} becomes ${officeOf(r)}${r.term ? ` in term ${r.term}` : ''}`})),
  ].sort((a, b) => a.order - b.order);
}
