// The head of the report, and what is shown first.

// The violations of the summary, or else those of the trace.
const allViolations = () => run.summary?.violations ?? run.violations.map(([, , , rule, words]) => ({rule: text(rule), text: text(words)}));

// A run that passes because its violation is expected must not look like a correct one.
function buildVerdict({verdict, expected_violation: expected}) {
  const excused = verdict === 'pass' && explanations.length > 0;
  byId('verdict').textContent = !excused ? verdict || 'no verdict' : explanations[0].rule === expected ? 'violation reproduced' : 'violation tolerated';
  byId('verdict').className = 'verdict ' + (excused ? 'violated' : verdict);
}

function buildHead() {
  const summary = run.summary || {};
  buildVerdict(summary);
  byId('why').textContent = [summary.why !== explanations[0]?.text && summary.why, summary.source && `Source: ${summary.source}.`].filter(Boolean).join(' ');
  byId('broken').append(...explanations.slice(0, 1).map(violationView));
  const more = allViolations().length - explanations.length;
  if (explanations.length > 1) {
    const others = explanations.slice(1);
    byId('broken').append(element('details', {}, element('summary', {}, `Also violated: ${others.map(({rule}) => rule).join(', ')}`), ...others.map(violationView)));
  }
  if (more > 0) byId('broken').append(element('p', {className: 'note'}, `Further violations, which summary.json lists: ${count(more)}.`));
  const listed = new Set(allViolations().map((v) => `${v.rule}: ${v.text}`));
  const reasons = (summary.reasons || []).filter((reason) => !listed.has(reason));
  if (reasons.length) byId('broken').append(element('pre', {}, reasons.join('\n')));
  buildCards(summary);
}

function buildCards(summary) {
  const totals = run.totals;
  const cards = [
    ['protocol', summary.protocol],
    ['nodes, clients', `${count(run.nodes)}, ${count(run.clients)}`],
    ['simulated', inWords(run.duration)],
    ['steps', programs ? '' : count(run.stepsTotal)],
    [reigns.some((r) => r.role === 'coordinator') ? 'coordinators' : 'leaders', reigns.length ? `${count(reigns.length)}, last ${rowName(reigns.at(-1).row)}` : ''],
    ['faults', count(faults.filter(({kind}) => kind !== 'cycle').length)],
  ];
  if (faultyRows.size) cards.push(['faulty nodes', [...faultyRows].map(([row, kind]) => `${rowName(row)} (${kind})`).join(', ')]);
  if (operations.total) {
    cards.push(['operations ok / failed / unknown', `${count(totals.ok)} / ${count(totals.failed)} / ${count(totals.unknown)}`]);
    if (totals.p50 >= 0) cards.push(['latency p50, p99', `${inWords(totals.p50)}, ${inWords(totals.p99)}`]);
    const bound = totals.waitFrom + totals.wait >= run.duration ? 'at least ' : '';
    if (totals.wait > 0) cards.push(['longest time without success', jump(`${bound}${inWords(totals.wait)} from ${clock(totals.waitFrom)}`, -1, totals.waitFrom)]);
  }
  cards.push(['seed', summary.seed], ['digest', summary.digest]);
  for (const [name, value] of cards)
    if (value !== undefined && value !== '') byId('cards').append(element('div', {}, element('dt', {}, name), element('dd', {}, value instanceof Node ? value : String(value))));
}

// First: a broken rule, else the first election that a fault led up to, else the first election, else the widest
// spread among many nodes, else a short burst of events in the timeline, else the whole run.
function showFirst() {
  const focus = placeOfNumber(run.manifest?.focus_step ?? 0);  // set by a replay of journals
  if (focus >= 0 && focus !== explanations[0]?.step) {
    const length = Math.max(steps.at[focus] - steps.at[Math.max(0, focus - 60)], 1e5);
    view.frame({at: steps.at[focus] - length}, {at: steps.at[focus] + length / 10});
    choose(focus);
    return;
  }
  if (explanations.length) {
    showViolation(explanations[0]);
    return;
  }
  const fault = faults.find((f) => reigns.some((r) => r.from > f.at && r.from - f.at < duration / 5));
  const reign = fault ? reigns.find((r) => r.from > fault.at) : reigns[0];
  if (!reign && spreads.length) { view.frame({at: spreads[0].first[0]}, {at: spreads[0].first.at(-1) + usualFlight}); return; }
  const [firstNews, lastNews] = [run.news?.[0][0], run.news?.at(-1)[0]];
  if (!reign && firstNews > 0 && lastNews > firstNews && lastNews - firstNews < duration / 10) {
    view.frame({at: firstNews - usualFlight}, {at: lastNews + usualFlight});
    return;
  }
  if (!reign) { view.all(); return; }
  if (fault) {
    const length = Math.max(reign.from - fault.at, duration / 1e4);
    view.frame({at: fault.at - length * 0.12}, {at: reign.from + length * 0.28});
  } else {
    view.frame({at: reign.from - duration / 60}, {at: reign.from + duration / 60});
  }
  choose(placeOfNumber(reign.step));
  revealRow(reign.row);
}

// The part shown and the step chosen are kept in the address, as #4.9-5.5 or #4.9-5.5/4628, so that a view can be passed on.
// The spacing, the filter and the violation may follow, as in #4.9-5.5/4628,even,causes,0.
function showAddressed() {
  const [, from, to, step, spacing, mode, violation] = location.hash.match(/^#([\d.]+)-([\d.]+)(?:\/(\d+))?(?:,(auto|time|even),(\w+),(\d))?$/) || [];
  if (!(+to >= +from)) return false;
  explained = explanations[violation ?? 0];
  byId('spacing').value = spacing ?? 'auto';
  choose(step ? placeOfNumber(+step) : -1);
  applyFilter(canFilter(mode) ? mode : 'all');
  view.frame({at: Math.round(from * 1e9)}, {at: Math.round(to * 1e9)});
  return true;
}
let addressing = 0;
function keepAddress() {
  clearTimeout(addressing);
  addressing = setTimeout(() => {
    const at = (ns) => +(Math.max(0, ns) / 1e9).toFixed(9);
    const step = chosen.step >= 0 ? '/' + steps.number[chosen.step] : '';
    const settings = [byId('spacing').value, filter.mode, Math.max(0, explanations.indexOf(explained))];
    history.replaceState(null, '', `#${view.period.map(at).join('-')}${step},${settings}`);
  }, 500);
}

function startReport(data) {
  showRun(data);
  buildHead();
  if (!programs) {
    buildRequests();
    buildNotices();
  }
  if (run.spread) byId('spread').before(byId('picture'));
  buildTimeline();
  buildSpread();
  buildCharts();
  buildUtilisation();
  buildElections();
  buildFaults();
  buildAlterations();
  buildOperations();
  buildChecks();
  buildAbout();
  afterDrawing.push(drawCharts);
  if (programs) buildEvents();
  if (!showAddressed()) showFirst();
  if (!pictured?.moment) showLastPicture();
  byId('step-list').hidden = !!programs;
  if (!programs) buildSteps();
  drawAll();
  view.listeners.push(keepAddress);
  chosen.listeners.push(keepAddress);
  addEventListener('hashchange', showAddressed);
}
