// A violation with its marked steps; see sim/report/diagnosis/explanation.hpp.

let explained;  // the entry of `explanations` whose steps are marked
const markOf = (s) => explained?.marks.find(({step}) => step === s);
const letterView = ({letter, inferred}) => element('span', {className: inferred ? 'letter inferred' : 'letter'}, letter);

function markView(mark, ...place) {
  const words = mark.text.length > 400 ? mark.text.slice(0, 300) + ' … ' + mark.text.slice(-90) : mark.text;
  return [letterView(mark), ' ', ...place, words, mark.inferred ? element('em', {}, ' (inferred)') : ''];
}

function violationView(explanation) {
  const {rule, marks, note, at} = explanation;
  const link = (words, step = -1) => element('button', {className: 'jump', onclick: () => {
    if (step < 0 || explained !== explanation) showViolation(explanation);
    if (step >= 0) choose(step, true);
    byId('diagram').scrollIntoView({block: 'nearest'});
  }}, words);
  const momentLink = (moment) => element('button', {className: 'jump', onclick: () => {
    explained = explanation;
    view.frame({at: moment.at - 25e6}, {at: moment.at + 25e6});
    showEventsAt(moment.at);
    byId('diagram').scrollIntoView({block: 'nearest'});
  }}, clock(moment.at, 1e3));
  const moments = explanation.moments ?? [];
  const lead = rule === run.summary?.expected_violation ? 'Expected violation reproduced: ' : 'Invariant violated: ';
  const caveat = marks.some((mark) => mark.inferred) ? ' Inferred steps were chosen by matching the check’s message with the trace, and may be unrelated.' : '';
  const sentence = run.summary?.violations?.find((one) => one.rule === rule)?.sentence;
  return element('div', {className: 'violation'},
    element('strong', {}, lead + rule), ' ', link(`at ${exactly(at)}`), `. ${explanation.text}`,
    ...(sentence ? [element('div', {className: 'requirement'}, `The rule requires: ${sentence}`)] : []),
    ...marks.map((mark) => element('p', {}, ...markView(mark, link(`${stepOwner(mark.step)}, step ${count(steps.number[mark.step])}`, mark.step), ': '))),
    ...liesView(explanation.lies, link),
    ...moments.map((moment) => element('p', {}, letterView(moment), ' ', momentLink(moment), ' ', moment.text)),
    element('p', {className: 'note'}, moments.length ? 'The check names the events with filled letters. The others were chosen from the trace, and may be unrelated.' : note + caveat));
}

// Hides only as many steps as needed to bring the marked ones into one view. If no step is blamed, what happened after
// the marks matters too, so nothing is hidden.
function showViolation(explanation) {
  explained = explanation;
  if (programs) {
    frameMoments(explanation);
    return;
  }
  const {marks, order, step} = explanation;
  let mode = 'all';
  if (step >= 0 && lowerBound(steps.number, order) > mostColumns)
    mode = causesOf(marks.map((mark) => mark.step)).size <= mostColumns ? 'causes' : 'chain';
  applyFilter(mode);
  frameUpTo(order);
  const last = marks.at(-1)?.step ?? -1;
  if (step < 0 && last >= 0 && steps.position[last] < view.from) view.frame(momentOf(Math.max(0, last - 10)), explanation);
  choose(last);
  if (step < 0) showPictureAt(explanation);
  if (last >= 0) revealRow(steps.who[last]);
}
