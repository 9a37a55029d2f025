// Text within the diagram: requests, replies, notices, message types, and the letters of the marked steps.

const hasRoomForLabels = () => shown.steps <= (axis.even ? mostColumns * 1.2 : 30);
const mostLabels = 16;  // of unmarked steps; more would hide the arrows

// Reserves a line of text, unless it would overlap one in `taken` or leave the diagram.
function reserve(taken, left, width, y) {
  if (left < layout.gutter || left + width > layout.width) return false;
  if (taken.some((box) => Math.abs(box.y - y) < 12 && left < box.right + 5 && left + width + 5 > box.left)) return false;
  taken.push({left, right: left + width, y});
  return true;
}

// Writes beside x, at the first of the heights that has room. The text is shortened or left out if necessary.
// A thin line joins it to the height `anchor`, if one is given.
function placeLabel(context, taken, words, x, heights, colour, anchor) {
  context.textAlign = 'left';
  for (const most of [300, 200, 150, 70]) {
    const fitted = clipped(context, words, most);
    const width = context.measureText(fitted).width;
    for (const left of [x + 3, x - width - 3]) {
      const y = heights.find((height) => reserve(taken, left, width, height));
      if (y === undefined) continue;
      haloed(context, fitted, left, y, colour);
      if (anchor) context.fillRect(x - 0.3, Math.min(y - 5, anchor), 0.6, Math.abs(y - anchor) + 5);
      return;
    }
  }
}

// What the arrows do not show of a step. A client's request and its reply are written on the client's line.
function stepLabel(s) {
  const toClient = sentBy.get(s)?.some((m) => isClientRow(messages.to[m]));
  const asked = text(steps.event[s]) === 'requested' && !receivedBy.has(s) ? [text(steps.text[s])] : [];
  return [...asked, ...(toClient ? [] : effectsOf(s, 'answer')), ...effectsOf(s, 'notify')].map(withoutId).join(', ').replace(' client=0 serial=0', '');
}

function drawLabels(context) {
  if (!hasRoomForLabels()) return;
  const font = context.font;
  const taken = [];
  const rows = new Set(visibleRows());
  const some = stepsInView().filter((s) => rows.has(steps.who[s]));
  const label = (s, words, colour) => {
    const offsets = layout.rowHeight(steps.who[s]) >= 58 ? [-20, -32, 28] : [-14, 16];
    const y = layout.y(steps.who[s]);
    if (words) placeLabel(context, taken, words, layout.x(steps.position[s]), offsets.map((by) => y + by), colour, y);
  };
  context.font = '600 11px system-ui, sans-serif';
  for (const s of some) if (markOf(s)) label(s, stepLabel(s), theme.bad);
  context.font = '11px system-ui, sans-serif';
  const outputs = some.filter((s) => !markOf(s) && stepLabel(s));
  const timers = some.filter((s) => text(steps.event[s]) === 'timer_fired');
  if (outputs.length <= mostLabels) for (const s of outputs) label(s, stepLabel(s), theme.fg);
  if (outputs.length + timers.length <= mostLabels) for (const s of timers) label(s, 'timer ' + text(steps.name[s]), theme.muted);
  labelMessages(context, taken);
  context.font = font;
}

// One label for each type of message that a step sent.
function labelMessages(context, taken) {
  const done = new Set();
  context.textAlign = 'center';
  for (const m of shown.arrows) {
    const {x1, y1, x2, y2, loop} = arrowOf(m);
    const key = `${messages.sentStep[m]} ${messages.kind[m]}`;
    if (loop || neverArrives(m) || done.has(key)) continue;
    const kind = kindOf.get(messages.kind[m]);
    const width = context.measureText(kind.name).width;
    for (const along of [0.5, 0.3, 0.7, 0.18, 0.82]) {
      const [x, y] = [x1 + (x2 - x1) * along, y1 + (y2 - y1) * along];
      if (y < layout.top || layout.rows.some((row) => y > layout.y(row) - 13 && y < layout.y(row) + 24) || !reserve(taken, x - width / 2, width, y)) continue;
      haloed(context, kind.name, x, y, kind.colour);
      done.add(key);
      break;
    }
  }
}

const marksInView = () => (explained?.marks ?? []).filter(({step}) =>
  showsStep(step) && rowShown[steps.who[step]] && steps.position[step] >= view.from && steps.position[step] <= view.to);

function drawMarks(context) {
  const font = context.font;
  context.font = '700 12px system-ui, sans-serif';
  context.textAlign = 'center';
  context.strokeStyle = theme.bad;
  context.lineWidth = 2;
  const placed = marksInView().map((mark) => ({...mark, x: layout.x(steps.position[mark.step]), y: layout.y(steps.who[mark.step])}));
  for (const {x, y, letter, inferred} of [...placed, ...placedMoments()]) {
    context.fillStyle = inferred ? theme.bg : theme.bad;
    context.beginPath();
    context.arc(x, y, 8.5, 0, 2 * Math.PI);
    context.fill();
    context.stroke();
    context.fillStyle = inferred ? theme.bad : theme.bg;
    context.fillText(letter, x, y + 0.5);
  }
  context.font = font;
}
