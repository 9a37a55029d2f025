// Tables of elections, faults and operations, a page at a time, and the facts about the run.

// columns: [title, class, (item) => content]. The first `size` rows show, with buttons for the others.
function buildTable(section, columns, items, size, empty) {
  const box = document.querySelector(`#${section} .table`);
  let first = 0;
  const show = () => {
    if (items.length === 0) {
      box.replaceChildren(element('p', {className: 'note'}, empty));
      return;
    }
    const page = items.slice(first, first + size);
    const head = element('tr', {}, ...columns.map(([title, kind]) => element('th', {className: kind, scope: 'col'}, title)));
    const body = page.map((item) => element('tr', {}, ...columns.map(([, kind, content]) => element('td', {className: kind}, ...[content(item)].flat()))));
    const parts = [element('table', {}, element('thead', {}, head), element('tbody', {}, ...body))];
    if (items.length > size) {
      const turn = (by) => () => { first = Math.max(0, Math.min(first + by, items.length - 1)); show(); };
      parts.push(element('div', {className: 'pager'},
        element('button', {disabled: first === 0, onclick: turn(-size)}, '◀ earlier'),
        `${count(first + 1)} to ${count(first + page.length)} of ${count(items.length)}`,
        element('button', {disabled: first + size >= items.length, onclick: turn(size)}, 'later ▶')));
    }
    box.replaceChildren(...parts);
  };
  show();
  return (replaced, from = 0) => { items = replaced; first = from; show(); };
}

function reignAfter(campaign) {
  return campaign.result === 'won' ? reigns.find((reign) => reign.row === campaign.row && reign.from >= campaign.from && reign.term === campaign.term) : undefined;
}

function outcomeOf(campaign) {
  if (campaign.result !== 'lost') return campaign.result;
  return campaign.stood ? 'lost' : 'pre-vote failed; no election started';
}

function untilOf(campaign) {
  const reign = reignAfter(campaign);
  if (!reign) return '';
  if (reign.to < 0) return 'the end of the run';
  return `${clock(reign.to)} (${inWords(reign.to - reign.from)}${reign.crashed ? ', crashed' : ''})`;
}

function buildElections() {
  byId('elections').hidden = campaigns.length === 0;
  const withTerms = reigns.some((reign) => reign.term > 0) || campaigns.some((campaign) => campaign.term > 0);
  const withVotes = kinds.some((kind) => kind.name.endsWith('granted'));
  buildTable('elections', [
    ['began', '', (c) => jumpToNumber(clock(c.from), c.step, c.from)],
    ...(withTerms ? [['term', 'number', (c) => String(c.term)]] : []),
    ['candidate', '', (c) => rowName(c.row)],
    ['outcome', '', outcomeOf],
    ['duration', 'number', (c) => (c.to < 0 ? '' : inWords(c.to - c.from))],
    ...(withVotes ? [['votes, including its own', '', (c) => (c.stood && c.result !== 'crashed' ? `${c.voters.length + 1} of ${run.nodes}${c.voters.length ? ` (${c.voters.map(rowName).join(', ')})` : ''}` : '')]] : []),
    ['leader until', '', untilOf],
  ], campaigns, 40, 'No node started an election.');
}

function buildChecks() {
  const checks = [...run.summary?.checks ?? []].sort((a, b) => a.judged - b.judged);
  const violated = new Set(allViolations().map(({rule}) => rule));
  const resultOf = (check) => (violated.has(check.name) ? 'violated' : check.judged ? 'judged' : check.waived ? 'switched off' : 'not judged');
  byId('checks').hidden = checks.length === 0;
  buildTable('checks', [
    ['check', '', (check) => check.name],
    ['result', '', resultOf],
    ['kind', '', (check) => check.kind ?? ''],
    ['requirement', '', (check) => check.sentence ?? ''],
    ['reason', '', (check) => check.reason ?? ''],
    ['remedy', '', (check) => check.remedy ?? ''],
  ], checks, 60, '');
}

function buildFaults() {
  buildTable('faults', [
    ['at', '', (f) => jump(clock(f.at), -1, f.at)],
    ['description', 'wide', faultView],
    ['kind', '', (f) => f.kind.replaceAll('_', ' ')],
    ['until', '', (f) => (f.until < 0 ? '' : `${clock(f.until)} (${inWords(f.until - f.at)})`)],
    ['links cut from then on', 'number', (f) => (f.cut ? count(f.cut) : '')],
  ], faults.filter(({kind}) => kind !== 'cycle'), 40, 'No faults were injected.');
}

function buildUtilisation() {
  const {bottleneck, utilisation} = run.summary || {};
  const busiest = utilisation?.busiest ?? [];
  if (bottleneck && (run.clients > 0 || busiest.length > 0)) {
    byId('bottleneck').hidden = false;
    byId('bottleneck').append(element('strong', {}, 'Bottleneck: '), `${bottleneck.text}.`);
  }
  if (busiest.length === 0) return;
  byId('utilisation').hidden = false;
  const rest = busiest.length < utilisation.resources ? ` This page lists ${count(busiest.length)} of ${count(utilisation.resources)} resources; utilisation.csv has all of them.` : '';
  byId('utilisation-note').textContent = `From ${clock(utilisation.from_ns)} to ${clock(utilisation.to_ns)}.${rest}`;
  buildTable('utilisation', [
    ['resource', 'wide', (use) => `${use.kind} ${use.name}`],
    ['busy', 'number', (use) => `${(100 * use.utilisation).toFixed(1)} %`],
    ['messages, events or writes', 'number', (use) => count(use.jobs)],
    ['mean wait', 'number', (use) => inWords(Math.round(use.mean_wait_ms * 1e6))],
    ['longest wait', 'number', (use) => inWords(Math.round(use.max_wait_ms * 1e6))],
    ['mean queue length', 'number', (use) => use.mean_queue.toFixed(2)],
  ], busiest, 48, '');
}

function operationJump(o) {
  return jump(clock(operations.invoked[o]), -1, operations.invoked[o]);
}

function buildOperations() {
  const all = Array.from({length: operations.count}, (_, o) => o);
  const note = operations.count < operations.total ? ` This page lists ${count(operations.count)} of ${count(operations.total)}; history.ndjson has all of them.` : '';
  const update = buildTable('operations', [
    ['number', '', (o) => `#${operations.id[o]}`],
    ['began', '', operationJump],
    ['client', '', (o) => rowName(operations.client[o])],
    ['operation', '', (o) => text(operations.verb[o])],
    ['key', '', (o) => text(operations.key[o])],
    ['value', '', (o) => text(operations.value[o])],
    ['outcome', '', (o) => element('span', {style: `color: var(--${['good', 'bad', 'open'][operations.outcome[o]]})`}, outcomeNames[operations.outcome[o]])],
    ['took', 'number', (o) => (operations.took[o] < 0 ? '' : inWords(operations.took[o]))],
    ['answer', 'wide', (o) => text(operations.answer[o])],
  ], all, 25, 'No matching operations.');
  const outcome = document.getElementById('outcome-choice');
  const order = document.getElementById('order-choice');
  const refill = () => {
    const some = all.filter((o) => outcome.value === '' || operations.outcome[o] === +outcome.value);
    if (order.value === 'slow') some.sort((a, b) => operations.took[b] - operations.took[a]);
    update(some);
  };
  outcome.addEventListener('change', refill);
  order.addEventListener('change', refill);
  if (note) document.querySelector('#operations .toolbar').append(element('span', {className: 'note'}, note));
}

function shownValue(value) {
  return value === null ? 'none' : typeof value === 'number' && !Number.isInteger(value) ? String(+value.toPrecision(6)) : String(value);
}

function buildAbout() {
  const box = document.getElementById('manifest');
  const plain = Object.entries(run.manifest || {}).filter(([, value]) => typeof value !== 'object');
  const rich = Object.entries(run.manifest || {}).filter(([, value]) => value && typeof value === 'object');
  const table = (entries) => element('div', {className: 'table'}, element('table', {}, element('tbody', {},
    ...entries.map(([key, value]) => element('tr', {}, element('th', {scope: 'row'}, key.replaceAll('_', ' ')), element('td', {className: 'wide'}, shownValue(value)))))));
  box.append(table(plain));
  const bounds = new Set(run.summary?.lower_bounds);
  const figures = Object.entries(run.summary?.figures || {}).map(([name, value]) =>
    [name, value === null ? 'no value' : bounds.has(name) ? `at least ${shownValue(value)}` : value]);
  if (figures.length) box.append(element('details', {}, element('summary', {}, `All ${figures.length} metrics`), table(figures)));
  const seen = run.summary?.witnesses || [];
  if (seen.length) box.append(element('p', {}, `Coverage conditions reached: ${seen.join(', ').replaceAll('_', ' ')}.`));
  for (const [key, value] of rich)
    box.append(element('details', {}, element('summary', {}, key.replaceAll('_', ' ')), element('pre', {tabindex: '0'}, JSON.stringify(value, null, 2))));
}
