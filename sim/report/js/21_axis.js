// The horizontal axis. By time, a position is a number of nanoseconds. With even spacing, each shown step, fault and
// failed check has a column of its own. A moment is {at, order}; without `order`, only its time is known.

const columnWidth = 1000;
const columnPosition = (i) => (i + 1) * columnWidth;
const mostColumns = 80;  // that are readable side by side
const blockSize = 256;   // messages; see placeMessages()
const momentOf = (s) => ({at: steps.at[s], order: steps.number[s]});

const axis = {
  even: false,
  length: 1,
  orders: [], times: [],  // of the columns

  // Several columns may have the time of a moment without `order`; `last` chooses among them.
  position({at, order}, last = false) {
    if (!this.even) return at;
    if (order !== undefined) {
      const i = lowerBound(this.orders, order);
      return columnPosition(this.orders[i] === order ? i : i - 0.5);
    }
    const i = lowerBound(this.times, at);
    if (this.times[i] === at) return columnPosition(last ? lowerBound(this.times, at + 1) - 1 : i);
    const [before, after] = [this.times[i - 1] ?? 0, this.times[i] ?? duration];
    return columnPosition(i - 1 + Math.min(1, Math.max(0, at - before) / Math.max(1, after - before)));
  },

  time(position) {
    if (!this.even) return position;
    const column = Math.min(Math.max(position / columnWidth - 1, 0), this.times.length - 1);
    const before = this.times[Math.floor(column)] ?? 0;
    return before + (column % 1) * ((this.times[Math.ceil(column)] ?? 0) - before);
  },

  // Chooses the spacing for showing the period between two moments.
  adapt(from, to) {
    const spacing = programs ? 'time' : byId('spacing').value;
    const even = spacing === 'auto' ? wouldOverlap(from, to) : spacing === 'even';
    if (even === this.even) return;
    this.even = even;
    this.rebuild();
  },

  rebuild() {
    const columns = this.even ? shownEvents() : [];
    this.orders = columns.map(({order}) => order);
    this.times = columns.map(({at}) => at);
    this.length = this.even ? columnPosition(columns.length + 1) : duration;
    steps.position = this.even ? steps.at.map((_, s) => this.position(momentOf(s))) : steps.at;
    placeMessages();
  },
};

// Whether a time scale would put many steps on top of their predecessors or triggers, and even spacing would not.
function wouldOverlap(from, to) {
  const first = from.order === undefined ? lowerBound(steps.at, from.at) : lowerBound(steps.number, from.order);
  const end = to.order === undefined ? lowerBound(steps.at, to.at + 1) : lowerBound(steps.number, to.order + 0.5);
  const some = shownSteps(first, end);
  const pixels = Math.max(layout.width - layout.gutter, 600);
  if (some.length > pixels / 3) return false;
  const tooClose = (3 * (to.at - from.at)) / pixels;
  const latest = new Map();
  let overlapping = 0;
  for (const s of some) {
    if ([latest.get(steps.who[s]), triggerOf(s)].some((other) => steps.at[s] - steps.at[other] <= tooClose)) ++overlapping;
    latest.set(steps.who[s], s);
  }
  return overlapping > (some.length <= mostColumns ? 0 : some.length / 2);
}

// A message that never arrived is a short stub, because the trace does not say where it was lost. `blockEnd` has the
// latest end in each block of messages, so that those in view are found without reading all.
function placeMessages() {
  messages.start = new Float64Array(messages.count);
  messages.end = new Float64Array(messages.count);
  messages.blockEnd = new Float64Array(Math.ceil(messages.count / blockSize));
  for (let m = 0; m < messages.count; ++m) {
    const start = steps.position[messages.sentStep[m]] ?? Math.max(axis.position({at: messages.sent[m]}), messages.start[m - 1] ?? 0);
    const stub = start + (axis.even ? columnWidth : usualFlight) / 2;
    let end = neverArrives(m) ? stub : messages.sent[m] + messages.flight[m];
    if (axis.even && !neverArrives(m)) end = steps.position[messages.gotStep[m]] ?? Math.max(stub, axis.position({at: end}, true));
    messages.start[m] = start;
    messages.end[m] = end;
    const block = Math.floor(m / blockSize);
    messages.blockEnd[block] = Math.max(messages.blockEnd[block], end);
  }
}

// The last shown step of a row at a time, or else only the time.
function momentInRow(row, at) {
  const own = stepsOfRow[row];
  for (let i = lowerBoundOf(own, at + 1, steps.at) - 1; steps.at[own[i]] === at; --i) if (showsStep(own[i])) return momentOf(own[i]);
  return {at};
}

const stepsInView = () => shownSteps(lowerBound(steps.position, view.from), lowerBound(steps.position, view.to));

// The edges of the view, in a form that outlasts a change of the axis.
function momentsInView() {
  const some = axis.even ? stepsInView() : [];
  return some.length ? [momentOf(some[0]), momentOf(some.at(-1))] : view.period.map((at) => ({at}));
}
