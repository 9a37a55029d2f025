// The controls around the diagram, and showRun(), with which a page fills the diagram.

let said = '';
function say(words) { said = words; redraw(); }

function showWindow() {
  const [from, to] = view.period;
  const digits = (ns) => +(ns / 1e9).toFixed(to - from < 1e6 ? 9 : to - from < 1e9 ? 6 : 3);
  for (const [id, at] of [['from', Math.max(0, from)], ['to', Math.min(duration, to)]])
    if (document.activeElement !== byId(id)) byId(id).value = digits(at);
  const status = [];
  if (said) status.push(said + '.');
  if (shown.messages > mostArrows)
    status.push(`${count(shown.messages)} messages in view are too many for arrows: grey bars show how many arrive (the tallest ${count(shown.tallest)} in 3 pixels). Zoom in, or hide message types, to get below ${count(mostArrows)}.`);
  else if (showsPackets())
    status.push(`In view: ${count(shown.messages)} messages, ${count(shown.steps)} steps, ${inWords(Math.min(to - from, duration))}.`);
  if (axis.even) status.push('Steps are evenly spaced, so time is not to scale.');
  status.push(filterNote());
  for (const option of byId('filter').options) option.disabled = option.value !== filter.mode && !canFilter(option.value);
  byId('status').textContent = status.join(' ');
  said = '';
}

function buildExtent() {
  const total = run.stepsTotal;
  let words = steps.count >= total ? `The page holds all ${count(total)} steps of the run.` : `The page holds ${count(steps.count)} of ${count(total)} steps`;
  if (steps.count < total) {
    const parts = run.spans.filter(([from, to]) => to - from > duration / 1e5).map(([from, to]) => `${clock(from)} to ${clock(to)}`);
    words += parts.length > 3 ? `, complete in ${parts.length} stretches from ${clock(run.spans[0][0])} to ${clock(run.spans.at(-1)[1])}` : parts.length ? `, complete from ${parts.join(', ')}` : '';
    words += '; elsewhere (striped) only roles, faults and operations.';
  }
  if (operations.count < operations.total) words += ` Of ${count(operations.total)} client operations ${count(operations.count)} are drawn one by one.`;
  if (programs) words = 'Above each line: the connections that it opened. Below: syncs and log lines.' + (steps.count < total ? ' Packets are included only near the violation or the faults.' : '');
  byId('extent').textContent = words;
}

function buildHelp() {
  const item = (...content) => element('li', {}, ...content);
  byId('help').append(
    element('p', {}, 'Each line is a node or a client, time runs to the right, an arrow is a message from its sending to its arrival.'),
    element('ul', {},
      item('A letter in a circle: a step that belongs to the violation. The circle is hollow if the step was inferred.'),
      item('#1, #2 and so on are the clients’ operations, #r1, #r2 the scenario’s own requests. id=7 is the ID of one attempt of a client. An arc is a message from a node to itself.'),
      item('Tall blue band: leader or coordinator; striped amber: candidate; thin grey: follower, lighter and darker as terms change.'),
      item('Green dot: a commit, with its index; a small dot stands for one or several. Tick: a step.'),
      item('✕ on an arrow: a lost message. Between the lines, the message was lost in transit (drawn close to its sender). On a line, it arrived, but the receiver was down or the link had been cut.'),
      item('Orange name: a traitor, or twins, whose two copies share the line. ◆ on an arrow: a message that a traitor altered, composed or omitted.'),
      item('Coloured backgrounds: during a partition, rows of the same colour can still reach each other. Hatched rows: down or paused.'),
      item('For servers, a blue bar is a TCP connection and a grey one an attempt; ✕ marks a failure. A green bar is a sync. An orange bar runs from a write to the power failure that lost it.'),
      item('Bars on a client’s line: operations, green ok, ✕ failed, ? unknown.')),
    element('p', {}, 'Wheel or pinch zooms, dragging moves, shift and wheel scroll rows. Keys, with the diagram focused:'),
    element('p', {}, ...[['← →', 'move'], ['+ −', 'zoom'], ['0', 'whole run'], ['N P', 'next, previous event'], [', .', 'previous, next step'], ['Esc', 'clear selection']]
      .flatMap(([key, what]) => [element('kbd', {}, key), ` ${what}  `])));
}

function buildRowChoice() {
  const box = byId('row-choice');
  box.replaceChildren();
  const refresh = () => { arrange(); redraw(); };
  if (rowCount > 200) {
    box.append(element('p', {}, `${count(rowCount)} rows: scroll the diagram to see them.`));
    return;
  }
  const checks = [];
  const all = (shownNow) => () => { for (const check of checks) check.checked = shownNow; rowShown.fill(shownNow ? 1 : 0); refresh(); };
  box.append(element('button', {onclick: all(true)}, 'all'), ' ', element('button', {onclick: all(false)}, 'none'));
  for (let row = 0; row < rowCount; ++row) {
    const check = element('input', {type: 'checkbox', checked: !!rowShown[row]});
    check.addEventListener('change', () => { rowShown[row] = check.checked ? 1 : 0; refresh(); });
    checks.push(check);
    box.append(element('label', {}, check, ' ' + rowName(row)));
  }
}

function watchControls() {
  const actions = {
    'zoom-in': () => view.zoom(0.6), 'zoom-out': () => view.zoom(1 / 0.6), 'zoom-all': () => view.all(),
    'event-back': () => visitLandmark(-1), 'event-next': () => visitLandmark(1), 'save-svg': saveFigure,
  };
  for (const [id, action] of Object.entries(actions)) byId(id).addEventListener('click', action);
  for (const id of ['from', 'to']) {
    byId(id).addEventListener('change', () => {
      const from = byId('from').value * 1e9;
      const to = byId('to').value * 1e9;
      if (to > from) view.frame({at: from}, {at: to});
    });
  }
  byId('spacing').addEventListener('change', () => view.frame(...momentsInView()));
  byId('filter').addEventListener('change', () => setFilter(byId('filter').value));
  document.addEventListener('click', (event) => {
    for (const menu of document.querySelectorAll('details.menu[open]')) if (!menu.contains(event.target)) menu.open = false;
  });
}

let refreshKinds;
function recolour() {
  hatches.clear();
  readTheme();
  refreshKinds();
}

// Paper and figures have light colours.
function setPrinting(now) {
  printing = now;
  document.documentElement.classList.toggle('printing', now);
  recolour();
}

function startDiagram() {
  readTheme();
  buildHelp();
  watchControls();
  watchPointer();
  watchKeys();
  watchOverview();
  watchPicture();
  view.listeners.push(redraw);
  scroller.addEventListener('scroll', redraw);
  new ResizeObserver(() => { arrange(); redraw(); }).observe(scroller);
  darkScheme.addEventListener('change', () => { recolour(); redraw(); });
  addEventListener('beforeprint', () => { setPrinting(true); drawAll(); });
  addEventListener('afterprint', () => { setPrinting(false); drawAll(); });
}

// Shows the parsed result of page_data(), which it modifies. A page may call this again with another run.
function showRun(data) {
  if (!run) startDiagram();
  loadRun(data);
  loadKinds();
  loadPicture();
  byId('diagram-title').textContent = programs ? 'Timeline' : 'Space-time diagram';
  for (const id of ['spacing', 'filter']) byId(id).parentElement.hidden = !!programs;
  rowShown = Uint8Array.from({length: rowCount}, (_, row) => rowShown[row] ?? 1);
  chosen.step = -1;
  explained = explanations[0];
  buildExtent();
  refreshKinds = buildKinds(redraw);
  applyFilter('all');
  view.all();
  showChosen();
}

function showLatest() {
  if (steps.count === 0) return;
  view.frame(momentOf(Math.max(0, steps.count - 25)), {at: duration});
  choose(steps.count - 1);
}
