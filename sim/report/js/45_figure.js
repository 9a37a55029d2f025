// Saves the diagram as an SVG figure, with the code that draws it on the screen.

const rounded = (value) => (typeof value === 'number' ? +value.toFixed(2) : value);

function svgElement(name, attributes) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, rounded(value));
  return made;
}

// The part of CanvasRenderingContext2D that the diagram uses. An arc is a whole circle, restore() only ends the
// clipping, and hatching becomes a tint.
class SvgContext {
  root = svgElement('svg', {'font-family': 'Helvetica, Arial, sans-serif'});
  parent = this.root;
  ruler = document.createElement('canvas').getContext('2d');
  font = '12px sans-serif';
  globalAlpha = 1;
  lineWidth = 1;
  dash = [];
  path = '';

  add(name, attributes) { return this.parent.appendChild(svgElement(name, attributes)); }
  get fillPaint() { return {fill: this.fillStyle.tint ?? this.fillStyle, opacity: this.globalAlpha * (this.fillStyle.tint ? 0.35 : 1)}; }
  get strokePaint() { return {fill: 'none', stroke: this.strokeStyle, 'stroke-width': this.lineWidth, 'stroke-linejoin': 'round', opacity: this.globalAlpha}; }

  extend(command, ...numbers) { this.path += command + numbers.map(rounded).join(' '); }
  beginPath() { this.path = ''; }
  moveTo(x, y) { this.extend('M', x, y); }
  lineTo(x, y) { this.extend('L', x, y); }
  quadraticCurveTo(...points) { this.extend('Q', ...points); }
  closePath() { this.extend('Z'); }
  arc(x, y, radius) {
    this.moveTo(x - radius, y);
    for (const side of [1, -1]) this.extend('A', radius, radius, 0, 0, 0, x + side * radius, y);
  }
  setLineDash(dash) { this.dash = dash; }
  fill() { if (this.path) this.add('path', {d: this.path, ...this.fillPaint}); }
  stroke() { if (this.path) this.add('path', {d: this.path, ...this.strokePaint, 'stroke-dasharray': this.dash.join(' ') || 'none'}); }
  fillRect(x, y, width, height) { if (width > 0 && height > 0) this.add('rect', {x, y, width, height, ...this.fillPaint}); }

  save() { this.saved = this.parent; }
  rect(x, y, width, height) { this.box = {x, y, width, height}; }
  clip() { this.parent = this.add('svg', {...this.box, viewBox: Object.values(this.box).join(' ')}); }
  restore() { this.parent = this.saved; }

  measureText(words) {
    this.ruler.font = this.font.replace(/px .*/, 'px ' + this.root.getAttribute('font-family'));
    return this.ruler.measureText(words);
  }
  write(words, x, y, paint) {
    const [, bold, size] = this.font.match(/^(\d+ )?([\d.]+)px/);
    const anchor = {center: 'middle', right: 'end'}[this.textAlign] ?? 'start';
    const node = this.add('text', {x, y: y + size * 0.35, 'font-size': size, 'font-weight': bold ? 'bold' : 'normal', 'text-anchor': anchor, ...paint});
    node.textContent = String(words).replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, ' ');  // XML forbids these
  }
  fillText(words, x, y) { this.write(words, x, y, this.fillPaint); }
  strokeText(words, x, y) { this.write(words, x, y, this.strokePaint); }
}

// Writes the message types and the marked steps below the diagram, and returns the figure's height.
function drawCaption(context) {
  let [x, y] = [layout.gutter, layout.visible + 14];
  context.textAlign = 'left';
  context.fillStyle = theme.fg;
  context.lineWidth = 1.5;
  for (const kind of new Set(shown.arrows.map((m) => kindOf.get(messages.kind[m])))) {
    const width = 50 + context.measureText(kind.name).width;
    if (x + width > layout.width) [x, y] = [layout.gutter, y + 17];
    context.strokeStyle = kind.colour;
    context.setLineDash(kind.dash);
    context.beginPath();
    shaft(context, {x1: x, y1: y, x2: x + 28, y2: y});
    context.stroke();
    context.fillText(kind.name, x + 33, y);
    x += width;
  }
  const lines = [...marksInView(), ...momentsShown()].map((mark) => `${mark.letter}${mark.inferred ? ' (inferred)' : ''}: ${mark.text}`);
  for (const line of [...lines, (axis.even ? 'Time is not to scale. ' : '') + filterNote()].filter(Boolean))
    context.fillText(clipped(context, line, layout.width - layout.gutter), layout.gutter, (y += 17));
  return y + 12;
}

// The period in view, with all chosen rows, including those that are scrolled away.
function figureText() {
  const context = new SvgContext();
  setPrinting(true);
  Object.assign(layout, {scroll: 0, visible: layout.top + layout.tops.at(-1) + 6});
  const background = context.add('rect', {width: layout.width, fill: theme.bg});
  context.rect(0, 0, layout.width, layout.visible);
  context.clip();
  paintDiagram(context);
  context.parent = context.root;
  const height = drawCaption(context);
  background.setAttribute('height', height);
  for (const [key, value] of Object.entries({width: layout.width, height, viewBox: `0 0 ${layout.width} ${height}`})) context.root.setAttribute(key, value);
  setPrinting(false);
  arrange();
  return new XMLSerializer().serializeToString(context.root);
}

function saveFigure() {
  const address = URL.createObjectURL(new Blob([figureText()], {type: 'image/svg+xml'}));
  element('a', {href: address, download: 'diagram.svg'}).click();
  setTimeout(() => URL.revokeObjectURL(address), 60000);
}
