// Times in words, and the part of the run that is shown.

function niceStep(least) {
  const decade = 10 ** Math.floor(Math.log10(least));
  for (const digit of [1, 2, 5, 10]) if (decade * digit >= least) return decade * digit;
  return decade * 10;
}

// A duration with three significant digits.
function inWords(ns) {
  const [value, unit] = ns < 1e3 ? [ns, 'ns'] : ns < 1e6 ? [ns / 1e3, 'µs'] : ns < 1e9 ? [ns / 1e6, 'ms'] : [ns / 1e9, 's'];
  return (value >= 100 ? value.toFixed(0) : value >= 10 ? +value.toFixed(1) : +value.toFixed(2)) + ' ' + unit;
}

// An instant in seconds with as many digits as `resolution` (ns) needs; at least milliseconds.
function clock(ns, resolution = 1e6) {
  const digits = Math.min(9, Math.max(3, Math.ceil(9 - Math.log10(Math.max(resolution, 1)))));
  return (ns / 1e9).toFixed(digits) + ' s';
}

// All digits that are not noughts, at least milliseconds.
function exactly(ns) {
  return (ns / 1e9).toFixed(9).replace(/0{1,6}$/, '') + ' s';
}

function count(number) {
  return number.toLocaleString('en-US').replaceAll(',', '\u202f');
}

// `from` and `to` are positions on the axis.
const view = {
  from: 0,
  to: 1,
  listeners: [],
  get span() { return this.to - this.from; },
  set(from, to) {
    let span = Math.max(to - from, Math.min(2000, axis.length));
    if (span > axis.length * 0.999) [from, to, span] = [-axis.length * 0.01, axis.length * 1.01, axis.length * 1.02];
    const middle = (from + to) / 2;
    from = Math.min(Math.max(middle - span / 2, -axis.length * 0.01), axis.length * 1.01 - span);
    this.from = from;
    this.to = from + span;
    this.changed();
  },
  zoom(factor, around = (this.from + this.to) / 2) {
    const span = Math.min(Math.max(this.span * factor, 2000), axis.length * 1.02);
    const from = around - (around - this.from) * (span / this.span);
    this.set(from, from + span);
  },
  move(fraction) { this.set(this.from + this.span * fraction, this.to + this.span * fraction); },
  // Shows the period between two moments, and chooses the spacing for it.
  frame(from, to) {
    axis.adapt(from, to);
    const margin = axis.even ? columnWidth : 0;
    this.set(axis.position(from) - margin, axis.position(to, true) + 2 * margin);
  },
  // Shows a moment without changing the scale more than needed.
  show(moment) {
    const span = Math.min(this.span, axis.even ? mostColumns * 1.1 * columnWidth : duration / 20);
    const at = axis.position(moment);
    if (this.span > span * 1.01 || at < this.from + this.span * 0.02 || at > this.to - this.span * 0.02)
      this.set(at - span / 2, at + span / 2);
  },
  all() { this.frame({at: 0}, {at: duration}); },
  // In nanoseconds.
  get period() { return [axis.time(this.from), axis.time(this.to)]; },
  changed() { for (const listener of this.listeners) listener(); },
};
