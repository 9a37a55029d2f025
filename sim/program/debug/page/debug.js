// The debugger's page; it runs after the report's scripts, which draw the diagram. The page's whole state is a list of
// edits and a position. The simulator repeats the run for each view (sim/program/debug/view.hpp).

const endOfRun = Number.MAX_SAFE_INTEGER;
const mostPendingRows = 100;
const frameMilliseconds = 350;
const [commitsMore, operationEnds] = ['commits a new index', 'client completes an operation'];

let subject;  // the scenario's description; see page_choices()
let current;  // the latest view
// `list` holds the scenario's edits, or the lines of its schedule.
let session = {list: [], position: 0, undo: [], redo: [], requests: 0};
let playing = false;
let viewRequest, outcomeRequest, outcomeList;

const isSchedule = () => subject.key === 'schedule';
const nodeNames = () => current.nodes.map(({name}) => name);

async function ask(question, signal) {
  const response = await fetch('/ask' + location.search, {method: 'POST', body: JSON.stringify(question), signal});
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

function showProblem(error) {
  setPlaying(false);
  byId('problem').hidden = false;
  byId('problem-text').textContent = error.name === 'AbortError' ? 'The simulation was cancelled.'
    : error instanceof TypeError ? `${error.message}. Check that lockstep debug is still running.` : error.message;
}

// Reloading the page keeps the edits.
const storageKey = 'lockstep' + location.search;
function remember() {
  try {
    sessionStorage.setItem(storageKey, JSON.stringify({...session, undo: [], redo: []}));
  } catch (error) {
    showProblem(new Error(`The browser cannot store the edits, so save them before you reload: ${error.message}`));
  }
}

// Actions run one after the other, so each starts from the position that the previous one has reached.
let queue = Promise.resolve();
let queued = 0;
function perform(action) {
  ++queued;
  document.body.setAttribute('aria-busy', 'true');
  queue = queue.then(action).catch(showProblem).finally(() => document.body.setAttribute('aria-busy', String(--queued > 0)));
  return queue;
}

// Changes the session only if the simulator answers.
async function goTo(position, watch = {}, list = session.list) {
  viewRequest = new AbortController();
  const slow = setTimeout(() => { byId('cancel').hidden = false; }, 1000);
  try {
    const {state, diagram} = await ask({ask: 'view', [subject.key]: list, position, ...watch}, viewRequest.signal);
    current = state;
    Object.assign(session, {list, position: state.position});
    byId('problem').hidden = true;
    showView(diagram);
    remember();
  } finally {
    clearTimeout(slow);
    byId('cancel').hidden = true;
  }
}

// Stops at a trigger or a violation. Linearizability is checked only where the run stops, so the page then goes back to
// the reply that the check rejects.
async function runForward(position, until = {}) {
  const start = session.position;
  await goTo(position, {watch_after: start, ...until});
  // If computing takes time, the simulator notices a trigger some steps late.
  if (current.triggering_step < session.position) {
    await goTo(current.triggering_step);
    current.stopped_by = 'trigger';
    showPosition();
  }
  const rejected = explanations.find(({rule}) => rule === 'linearizability')?.step ?? -1;
  if (isSchedule() || rejected < 0 || steps.number[rejected] <= start) return;
  const reached = session.position;
  if (steps.number[rejected] < reached) await goTo(steps.number[rejected]);
  // The check may need later results to reject this one.
  if (explanations.length === 0) await goTo(reached);
  current.stopped_by = 'violation';
  showPosition();
}

function chosenTrigger() {
  const [who, event] = [byId('until-who').value, byId('until-event').value];
  if (event === operationEnds) return {until_operation_ends: true};
  const commits = current.nodes.filter(({name}) => who === 'any' || who === name).map(({commit = 0}) => commit);
  return {trigger: `${who} ${event === commitsMore ? `commits ${Math.max(...commits) + 1}` : event}`};
}

function setPlaying(now) {
  playing = now;
  byId('play').textContent = now ? 'Pause' : 'Play';
}

let frameTimer;
function playFrame() {
  const began = performance.now();
  perform(async () => {
    if (!playing) return;
    await runForward(session.position + +byId('speed').value);
    if (current.ended || current.stopped_by) setPlaying(false);
    clearTimeout(frameTimer);
    frameTimer = setTimeout(() => playing && playFrame(), frameMilliseconds - (performance.now() - began));
  });
}

// An edit replaces all later ones. At one step, only the latest choice of the next event counts.
function listWith(edit) {
  if (isSchedule()) return [...session.list.slice(0, session.position), edit];
  const choosesNext = (one) => 'deliver' in one || 'fire' in one;
  const kept = session.list.filter((one) => one.step < session.position || (one.step === session.position && !(choosesNext(one) && choosesNext(edit))));
  return [...kept, {step: session.position, ...edit, ...(edit.delay && {by: byId('delay').value})}];
}

async function changeList(list, position, from = [], to = session.undo) {
  const before = {list: session.list, position: session.position};
  await goTo(position, {}, list);
  from.pop();
  to.push(before);
  byId('saved').replaceChildren();
  showEdits();
}

async function applyEdit(edit, advances) {
  await changeList(listWith(edit), session.position + (advances ? 1 : 0));
  session.redo = [];
  showEdits();
}

async function restore(from, to) {
  if (from.length) await changeList(from.at(-1).list, from.at(-1).position, from, to);
}

function userAction(action) {
  return () => {
    setPlaying(false);
    perform(action);
  };
}

// A button belongs to the view that it was drawn for. A second click that comes before the new view has no effect.
function actionsView(actions, what) {
  const drawnFor = current;
  return element('span', {className: 'actions'}, ...actions.map(({label, edit, advances}) => element('button', {
    'aria-label': `${label} ${what}`, onclick: userAction(() => current === drawnFor && applyEdit(edit, advances)),
  }, label)));
}

// Keeps the keyboard's focus at the same place in the list, or else in the list's section.
function refill(box, children) {
  const place = [...box.querySelectorAll('button')].indexOf(document.activeElement);
  box.replaceChildren(...children);
  if (place >= 0) (box.querySelectorAll('button')[place] ?? box.closest('section').querySelector('h2')).focus({preventScroll: true});
}

function setOptions(id, values) {
  const before = byId(id).value;
  byId(id).replaceChildren(...values.map((value) => element('option', {value}, value)));
  if (values.includes(before)) byId(id).value = before;
}

const openedFields = {};  // by node, so that a field stays unfolded from step to step

function nodeCard({name, condition, role = '', term, state = '', before, stepped, actions}) {
  const status = [condition !== 'up' && condition, condition !== 'down' && role !== 'node' && role.replaceAll('_', ' '), condition !== 'down' && term && `term ${term}`];
  return element('div', {className: `node ${condition}${stepped ? ' stepped' : ''}`},
    element('div', {className: 'row'}, element('strong', {}, name),
      element('span', {className: chiefs.has(role) && condition !== 'down' ? 'chief' : ''}, status.filter(Boolean).join(', ')), actionsView(actions, name)),
    stateView(state, before, false, openedFields[name] ??= new Set()));
}

function showNodes() {
  const box = byId('node-cards');
  refill(box, current.nodes.map(nodeCard));
  const card = box.querySelector('.stepped');
  if (!card || box.contains(document.activeElement)) return;
  const top = card.offsetTop - box.firstChild.offsetTop;
  if (top < box.scrollTop || top + card.offsetHeight > box.scrollTop + box.clientHeight) box.scrollTop = top;
}

function pendingRow({kind, from, to, name, text: words, due, note, actions}) {
  const what = kind === 'message' ? `${from} → ${to} ${name}` : `${to} ${kind === 'timer' ? 'timer ' : ''}${name}`;
  const when = due === undefined ? (isSchedule() ? '' : 'waiting') : due > 0 ? `in ${inWords(due)}` : 'now';
  const content = shortRequestIds(words ?? '').replace(/^(received \S+|requested #\w+) /, '');
  const details = content && content !== name ? element('details', {}, element('summary', {}, when && when + ' ', codeView(content))) : '';
  return element('li', {},
    element('div', {className: 'row'}, element('span', {}, what), details ? '' : noteView(when), actionsView(actions, what)),
    details, note ? noteView(`Some edits are not possible: ${note}.`) : '');
}

function showPending() {
  const node = byId('pending-node').value;
  const all = current.pending.filter(({from, to}) => node === 'all' || from === node || to === node);
  all.sort((a, b) => (a.due ?? 0) - (b.due ?? 0));
  const total = all.length + (node === 'all' ? current.unlisted ?? 0 : 0);
  byId('pending-count').textContent = total > mostPendingRows ? `first ${mostPendingRows} of ${count(total)}` : '';
  const empty = element('li', {className: 'note'}, current.editable ? 'Nothing is pending.' : 'The run has ended. Go back to make an edit.');
  refill(byId('pending-list'), all.length ? all.slice(0, mostPendingRows).map(pendingRow) : [empty]);
}

// Writes consecutive names as a range, such as n1–n4.
function nameList(names) {
  const follows = (i) => names[i] !== undefined && names[i - 1] === names[i][0] + (names[i].slice(1) - 1);
  return names.map((name, i) => (!follows(i) ? ' ' + name : follows(i + 1) ? '' : (follows(i - 1) ? '–' : ' ') + name)).join('').trim();
}

// Senders that cannot reach the same receivers share an entry.
function showCuts() {
  const receivers = new Map();
  for (const [from, to] of current.cuts ?? []) receivers.set(from, [...(receivers.get(from) ?? []), to]);
  const senders = new Map();
  for (const [from, to] of receivers) senders.set(nameList(to), [...(senders.get(nameList(to)) ?? []), from]);
  const entries = [...senders].map(([to, from]) => `${nameList(from)} → ${to}`);
  const unknown = !isSchedule() && (current.ended || rowCount > 64);
  byId('cuts').textContent = entries.length ? `Cut: ${entries.join('; ')}.` : unknown ? '' : 'No link is cut.';
}

function editText({step, message, ...edit}) {
  const plain = (value) => (typeof value === 'string' ? value : JSON.stringify(value));
  const words = (object) => Object.entries(object).map(([key, value]) => `${key} ${plain(value)}`).join(' ');
  if (edit.request) return words(edit.request).replace(/^client /, '');
  if (edit.fault?.partition) return 'partition ' + edit.fault.partition.map((side) => [side].flat().join(' ')).join(' | ');
  if (edit.fault?.cut) return `cut ${plain(edit.fault.cut.from)} → ${plain(edit.fault.cut.to)}`;
  if (edit.fire) return `fire ${edit.fire} at ${edit.node}`;
  return message ? words(edit).replace(/ \d+/, () => ' ' + message) : words(edit.fault ?? edit);
}

function showEdits() {
  const box = byId('edit-list');
  const cycleBegins = session.list.indexOf('cycle begins');
  refill(box, session.list.map((edit, i) => {
    const position = isSchedule() ? i + 1 : edit.step;
    return element('li', {className: (position > session.position ? 'later' : '') + (cycleBegins >= 0 && i >= cycleBegins ? ' cycle' : '')},
      element('button', {className: 'jump', onclick: userAction(() => goTo(position))}, `${isSchedule() ? 'line' : 'after step'} ${count(position)}`),
      ': ', isSchedule() ? shortRequestIds(edit) : editText(edit));
  }));
  const latest = [...box.querySelectorAll('li:not(.later)')].at(-1);
  if (latest && !box.contains(document.activeElement)) box.scrollTop = latest.offsetTop - box.clientHeight / 2;
  byId('undo').disabled = session.undo.length === 0;
  byId('redo').disabled = session.redo.length === 0;
}

// A run without a violation has the verdict `violated` if it misses an expectation of its scenario.
function outcomeText({verdict, violated, gone, reasons, unseen, digest, steps: total}) {
  const result = gone ? `the expected violation of ${gone} is gone` : violated ? `violates ${violated}`
    : verdict === 'violated' ? 'no violation, but an expectation is not met' : verdict;
  const reason = verdict === 'pass' || (violated && !gone) ? undefined : (gone ? unseen : reasons)[0];
  return `${result}, ${count(total)} steps, digest ${digest}.${reason ? ` ${reason}.` : ''}`;
}

// The whole run takes longer than most views, so it is simulated in the background.
async function showOutcome() {
  if (outcomeList === session.list) return;
  outcomeList = session.list;
  outcomeRequest?.abort();
  const {signal} = outcomeRequest = new AbortController();
  byId('outcome').textContent = 'Whole run: simulating…';
  try {
    const outcome = await ask({ask: 'outcome', [subject.key]: session.list}, signal);
    byId('outcome').textContent = `Whole run: ${outcomeText(outcome)}`;
    byId('slider').max = isSchedule() ? session.list.length : outcome.steps + 1;
    byId('slider').value = session.position;
  } catch (error) {
    if (!signal.aborted) byId('outcome').textContent = `Whole run: ${error.message}`;
  }
}

function showPosition() {
  byId('position').value = session.position;
  byId('slider').max = Math.max(byId('slider').max, session.position);
  byId('slider').value = session.position;
  const reason = {trigger: 'stopped at the trigger', violation: 'stopped at a violation'}[current.stopped_by];
  byId('where').textContent = [`time ${exactly(current.time)}`, reason ?? (current.ended && (isSchedule() ? 'end of the schedule' : 'end of the run'))].filter(Boolean).join(', ');
  for (const button of document.querySelectorAll('#send, #network button')) button.disabled = !current.editable;
}

// A message that has not arrived yet is drawn as a short arrow.
function hideFutureArrivals({messages: {sent, flight}, duration: now}) {
  undoDeltas(sent).forEach((at, m) => { if (at + flight[m] > now) flight[m] = -1; });
}

function showView(diagram) {
  hideFutureArrivals(diagram);
  showRun(diagram);
  const isNew = explained && (current.ended || explained.order >= run.stepsTotal);
  if (isNew) showViolation(explained);
  else if (steps.count) showLatest();
  showLastPicture();  // includes the faults after the latest step
  byId('verdict').textContent = explanations.length ? 'violated' : current.warnings.length ? 'undecided' : 'no violation';
  byId('verdict').className = 'verdict ' + (explanations.length ? 'violated' : current.warnings.length ? 'undecided' : 'pass');
  byId('broken').replaceChildren(...explanations.map(violationView), ...current.warnings.map((words) => element('div', {}, words)));
  if (byId('pending-node').length === 0) buildForms();
  showPosition();
  showNodes();
  showPending();
  showCuts();
  showEdits();
  showOutcome();
}

// A client performs an operation of the workload. A node gets a request directly.
const isClientChosen = () => subject.clients.includes(byId('request-who').value);
const requestChoices = () => (isClientChosen() ? subject.operations : subject.requests);

function fillArguments() {
  const {example} = requestChoices().find(({name}) => name === byId('request-name').value);
  byId('request-arguments').value = example.replaceAll('$n', session.requests + 1);
  byId('request-arguments').disabled = example === '';
}

function fillRequests() {
  setOptions('request-name', requestChoices().map(({name}) => name));
  fillArguments();
}

function requestEdit() {
  const [who, name, typed] = ['who', 'name', 'arguments'].map((id) => byId('request-' + id).value.trim());
  let values;
  try {
    values = typed === '' ? undefined : JSON.parse(typed);
  } catch (error) {
    throw new Error(`The arguments are not JSON: ${error.message}. Put text in double quotes.`);
  }
  return isClientChosen() ? {request: {client: who, [name]: values ?? {}}} : {fault: {[name]: values ? {who, ...values} : who}};
}

async function sendRequest() {
  const {example} = requestChoices().find(({name}) => name === byId('request-name').value);
  const isExample = byId('request-arguments').value === example.replaceAll('$n', session.requests + 1);
  await applyEdit(requestEdit(), true);
  ++session.requests;
  remember();
  if (isExample) fillArguments();
}

async function partition() {
  const boxes = [...document.querySelectorAll('#partition-choice input')];
  const side = boxes.filter((box) => box.checked).map((box) => box.value);
  if (side.length === 0 || side.length === boxes.length) throw new Error('Tick the nodes and clients on one side of the partition.');
  await applyEdit({fault: {partition: [side, ['rest']]}});
}

function buildForms() {
  const endpoints = [...nodeNames(), ...subject.clients];
  setOptions('pending-node', ['all', ...endpoints]);
  setOptions('until-who', ['any', ...nodeNames()]);
  setOptions('until-event', [...subject.events, commitsMore]);
  if (subject.clients.length && !isSchedule()) byId('until-event').add(new Option(operationEnds), 1);
  setOptions('cut-from', endpoints);
  setOptions('cut-to', endpoints);
  byId('cut-to').selectedIndex = Math.min(1, endpoints.length - 1);
  byId('partition-choice').append(...endpoints.map((value) => element('label', {}, element('input', {type: 'checkbox', value}), value)));
  setOptions('request-who', [...(subject.operations.length ? subject.clients : []), ...(subject.requests.length ? nodeNames() : [])]);
  byId('request').hidden = byId('request-who').length === 0;
  if (!byId('request').hidden) fillRequests();
}

async function save() {
  const saved = await ask({ask: 'save', [subject.key]: session.list});
  const words = `Saved: ${outcomeText(saved)}${saved.gone ? ' The file no longer expects the violation.' : ''} Repeat it with:`;
  byId('saved').replaceChildren(element('p', {}, words), element('pre', {tabindex: '0'}, saved.command));
}

async function openScenario() {
  subject = await ask({ask: 'open'});
  document.title = `${subject.title} – Lockstep debugger`;
  byId('title').textContent = subject.title;
  byId('source').textContent = subject.file;
  byId('unit').textContent = isSchedule() ? 'line' : 'step';
  byId('edits-title').textContent = isSchedule() ? 'Schedule' : 'Edits';
  document.body.classList.toggle('schedule', isSchedule());
  const stored = sessionStorage.getItem(storageKey);
  session = stored ? JSON.parse(stored) : {...session, list: subject.list, position: isSchedule() ? 0 : subject.started};
  await goTo(session.position);
}

function retry() {
  outcomeList = undefined;
  return current ? goTo(session.position) : openScenario();
}

function startDebugger() {
  const actions = {
    'to-start': () => goTo(0),
    'back': () => goTo(Math.max(0, session.position - 1)),
    'forward': () => goTo(session.position + 1),
    'run-until': () => runForward(endOfRun, chosenTrigger()),
    'run-to-violation': () => runForward(endOfRun),
    'to-end': () => goTo(endOfRun),
    'cut': () => applyEdit({fault: {cut: {from: byId('cut-from').value, to: byId('cut-to').value}}}),
    'heal': () => applyEdit({fault: {heal: 'all'}}),
    'undo': () => restore(session.undo, session.redo),
    'redo': () => restore(session.redo, session.undo),
    'send': sendRequest, partition, save, retry,
  };
  for (const [id, action] of Object.entries(actions)) byId(id).addEventListener('click', userAction(action));
  byId('play').addEventListener('click', () => {
    setPlaying(!playing);
    if (playing) playFrame();
  });
  byId('cancel').addEventListener('click', () => viewRequest.abort());
  for (const id of ['position', 'slider']) {
    byId(id).addEventListener('change', () => {
      const position = Math.min(Math.max(0, Math.floor(+byId(id).value)), endOfRun);
      userAction(() => goTo(position))();
    });
  }
  byId('until-event').addEventListener('change', () => {
    byId('until-who').disabled = byId('until-event').value === operationEnds;
    if (byId('until-who').disabled) byId('until-who').value = 'any';
  });
  byId('pending-node').addEventListener('change', showPending);
  byId('request-who').addEventListener('change', fillRequests);
  byId('request-name').addEventListener('change', fillArguments);
  byId('request-arguments').addEventListener('keydown', (event) => event.key === 'Enter' && byId('send').click());
  const shortcuts = {s: 'forward', b: 'back', k: 'play', v: 'run-to-violation', u: 'undo', r: 'redo'};
  addEventListener('keydown', (event) => {
    const isTyping = event.target.matches('select, input:not([type=range], [type=checkbox])');
    if (isTyping || event.ctrlKey || event.metaKey || event.altKey || (event.repeat && queued > 0)) return;
    byId(shortcuts[event.key.toLowerCase()])?.click();
  });
  byId('spacing').value = 'even';
  perform(openScenario);
}
