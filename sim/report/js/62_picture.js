// A protocol's picture of the selected instant. sim/protocols/NAME/picture.js sets pictures.NAME to {title, draw(scene)},
// and draw() returns the elements to show. With `followsEnd`, a wide board stays scrolled to its right end.
// sim/report/data_picture.hpp describes the data.

const pictures = {};
// `history` has, by row and then by name, each {order, values} of a fact. `named` has them by name alone.
let pictured;

function loadPicture() {
  const data = run.picture;
  pictured = data && Object.hasOwn(pictures, data.name) ? {...pictures[data.name], history: [], named: new Map(), cuts: [], cache: {}} : undefined;
  byId('picture').hidden = !pictured;
  if (!pictured) return;
  const {changes, texts} = data;
  const decoded = (value) => (value < 0 ? texts[-1 - value] : String(value));
  const add = (lists, name, change) => (lists.get(name) ?? lists.set(name, []).get(name)).push(change);
  for (let i = 0, order = 0; i < changes.length; i += 4 + changes[i + 3]) {
    const change = {order: order += changes[i], row: changes[i + 1], values: changes.slice(i + 4, i + 4 + changes[i + 3]).map(decoded)};
    add(pictured.history[change.row] ??= new Map(), texts[changes[i + 2]], change);
    add(pictured.named, texts[changes[i + 2]], change);
  }
  pictured.cuts = data.blocked.map(([fault, ...ranges]) => ({
    order: run.faults[fault][4] + (fault + 1) / (run.faults.length + 1), ranges: ranges.map((place) => texts[place]),
  }));
  byId('picture-title').textContent = pictured.title;
  byId('picture-slider').max = Math.ceil(duration / 1e6);
}

// The last of a sorted list that is not after `order`.
function latestBy(list = [], order) {
  let [from, to] = [0, list.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if (list[middle].order <= order) from = middle + 1;
    else to = middle;
  }
  return list[from - 1];
}

// Splits a fact's value into `count` words and the rest, which may be a user's text.
function splitValue(value, count) {
  const words = value.split(' ');
  return [...words.slice(0, count), words.slice(count).join(' ')];
}

// linked(a, b) is true if messages pass both ways. lost(a) lists the other rows for which it is false.
function linksOf(cut) {
  const masks = (cut?.ranges ?? []).map((ranges) => {
    const mask = new Uint8Array(run.nodes);
    for (const [first, last = first] of ranges.split(' ').map((range) => range.split('-'))) mask.fill(1, first - 1, +last);
    return mask;
  });
  const blocks = (a, b) => masks.some((mask, i) => mask[a] && masks[i ^ 1][b]);
  const alike = new Map();
  const lost = (a) => {
    if (masks.length === 0) return [];
    const key = masks.map((mask) => mask[a]).join('');
    if (!alike.has(key)) alike.set(key, [...masks[0].keys()].filter((b) => blocks(a, b)));
    return blocks(a, a) ? alike.get(key).filter((b) => b !== a) : alike.get(key);
  };
  return {linked: (a, b) => a === b || !blocks(a, b), lost};
}

function isActive(trouble, {at, order}) {
  const hasEnded = !trouble.open && (at > trouble.to || (at === trouble.to && order > (trouble.endOrder ?? 0)));
  return (trouble.order ?? 0) <= order && !hasEnded;
}

// '' for a node that runs. A node that has restarted is down until its first step.
function conditionOf(row, moment) {
  const kinds = troublesOfRow[row].filter((trouble) => isActive(trouble, moment)).map(({kind}) => kind);
  const band = latestBy(bandsOfRow[row], moment.order);
  if (!band) return 'not started';
  return kinds.includes('down') || band.endOrder <= moment.order ? 'down' : kinds.includes('paused') ? 'paused' : '';
}

// The nodes after the step or fault `order`, or at the end of the instant `at`. `stretch` is missing if the page lacks
// their facts then; their conditions are always known.
function sceneAt({at, order}) {
  const isExact = order !== undefined;
  order ??= Math.max(steps.number[lowerBound(steps.at, at + 1) - 1] ?? 0, faults.findLast((fault) => fault.at <= at)?.order ?? 0);
  order = Math.min(order, Number.MAX_SAFE_INTEGER);
  const step = Math.min(Math.floor(order), run.stepsTotal);
  const needed = isExact || step === run.stepsTotal ? step : step + 1;
  const stretch = run.stepsTotal === 0 ? [0, 0] : (needed === step || placeOfNumber(needed) >= 0) &&
    run.picture.stretches.find(([first, last]) => first <= Math.max(step, 1) && needed <= last);
  const cut = latestBy(pictured.cuts, order);
  const {linked, lost} = cut ? cut.links ??= linksOf(cut) : linksOf();
  const traitors = new Set(faults.filter((fault) => ['traitor', 'twins'].includes(fault.kind) && fault.order <= order).flatMap((fault) => fault.nodes));
  const nodes = Array.from({length: run.nodes}, (_, row) => {
    const change = (name) => latestBy(pictured.history[row]?.get(name), order);
    const unreachable = lost(row);
    return {
      row, name: rowName(row), change, fact: (name) => change(name)?.values ?? [], condition: conditionOf(row, {at, order}),
      unreachable, isCutOff: unreachable.length > 0 && 2 * unreachable.length >= run.nodes, isTraitor: traitors.has(row),
    };
  });
  // Those of `others` that run and exchange messages with the node, itself included.
  const reached = (node, others = nodes) => others.filter((other) => !other.condition && linked(node.row, other.row));
  return {at, order, stretch, nodes, linked, reached};
}

const rowNames = (rows, most = 6) => rows.slice(0, most).map(rowName).join(' ') + (rows.length > most ? ` and ${count(rows.length - most)} more` : '');
const nodeNamesOf = (nodes) => rowNames(nodes.map(({row}) => row));
const tag = (words, kind = '') => element('span', {className: `tag ${kind}`}, words);
const nodeClass = (node) => (node.condition ? 'stopped' : node.isCutOff ? 'cut-off' : '');

// A node's name, with all that is wrong with it. Only a node that runs has a role.
function nodeLabel(node, role = '') {
  const links = node.unreachable.length ? tag(`${node.isCutOff ? 'cut off from' : 'no link to'} ${rowNames(node.unreachable, 2)}`, node.isCutOff ? 'bad' : '') : '';
  const roleTag = role && tag(role.replaceAll('_', ' '), chiefs.has(role) && !node.isCutOff ? 'chief' : '');
  return [element('strong', {}, node.name), ' ', ...(node.condition ? [tag(node.condition, 'bad')] : [roleTag, links]), node.isTraitor ? tag('traitor', 'bad') : ''];
}

// For a leader: a warning unless it reaches a majority of `members`.
function reachTag(scene, node, members = scene.nodes) {
  const reach = scene.reached(node, members).length;
  return node.condition || 2 * reach > members.length ? '' : tag(`reaches ${reach} of ${members.length}`, 'bad');
}

const legendOf = (...items) => element('p', {className: 'key note'}, ...items.map((item) => element('span', {}, ...[item].flat())));

function conditionsText(scene) {
  const parts = [...['not started', 'down', 'paused'].map((condition) => [condition, (node) => node.condition === condition]),
    ['cut off from half or more', (node) => !node.condition && node.isCutOff]]
    .map(([words, holds]) => [words, scene.nodes.filter(holds)]).filter(([, nodes]) => nodes.length)
    .map(([words, nodes]) => `${words}: ${nodeNamesOf(nodes)}`);
  const slow = troubles.find((trouble) => trouble.kind === 'slow' && trouble.fault && isActive(trouble, scene));
  if (slow) parts.push(`since ${clock(slow.from)}: ${slow.fault.text}`);
  return parts.join('; ');
}

// Keeps the picture's scroll position, its keyboard focus, and its height, so that the diagram below does not move.
function drawPicture() {
  if (!pictured?.moment) return;
  const scene = sceneAt(pictured.moment);
  const box = byId('picture-body');
  const [before, focused] = [box.querySelector('.board'), box.contains(document.activeElement) && document.activeElement.id];
  const scroll = before ? [before.scrollLeft, before.scrollTop] : [0, 0];
  if (pictured.followsEnd && (!before || before.scrollLeft + before.clientWidth >= before.scrollWidth - 2)) scroll[0] = 1e6;
  const isOld = scene.stretch && scene.nodes.some(({condition}) => condition === 'down' || condition === 'paused');
  byId('picture-note').textContent = `At ${exactly(scene.at)}${Number.isInteger(pictured.moment.order) ? `, after step ${count(scene.order)}` : ''}.` +
    (isOld ? ' A stopped node shows its last state.' : '');
  byId('picture-faults').textContent = conditionsText(scene);
  byId('picture-slider').value = scene.at / 1e6;
  if (document.activeElement !== byId('picture-at')) byId('picture-at').value = +(scene.at / 1e9).toFixed(6);
  box.replaceChildren(...(scene.stretch ? pictured.draw(scene) : [missingView(scene)]));
  box.querySelector('.board')?.scrollTo(...scroll);
  if (focused) byId(focused)?.focus({preventScroll: true});
  box.style.minHeight = box.offsetHeight + 'px';
}

function missingView({at}) {
  const places = run.picture.stretches.flat().map(placeOfNumber).filter((place) => place >= 0);
  const [nearest] = places.sort((a, b) => Math.abs(steps.at[a] - at) - Math.abs(steps.at[b] - at));
  return element('p', {className: 'missing'}, 'This page lacks the nodes’ states at this instant, because it holds only a part of the run. ',
    ...(nearest === undefined ? [] : ['The nearest picture is at ', element('button', {className: 'jump', onclick: () => choose(nearest, true)}, clock(steps.at[nearest])), '. ']),
    'Use lockstep debug to see any instant.');
}

function showPictureAt({at, order}) {
  if (!pictured) return;
  pictured.moment = {at, order};
  drawPicture();
}

// The end of the run, or the latest instant with a picture.
function showLastPicture() {
  const last = run.picture?.stretches.at(-1)?.[1] ?? run.stepsTotal;
  showPictureAt(last < run.stepsTotal && placeOfNumber(last) >= 0 ? momentOf(placeOfNumber(last)) : {at: run.duration, order: Infinity});
}

function watchPicture() {
  const goToTime = (at) => {
    choose(-1);
    view.show({at});
    showPictureAt({at});
  };
  byId('picture-slider').addEventListener('input', () => goToTime(Math.min(byId('picture-slider').value * 1e6, duration)));
  byId('picture-at').addEventListener('change', () => goToTime(Math.min(Math.max(0, Math.round(byId('picture-at').value * 1e9)), duration)));
  const go = (place) => place >= 0 && place < steps.count && choose(place, true);
  const order = () => sceneAt(pictured.moment).order;
  byId('picture-back').addEventListener('click', () => go(lowerBound(steps.number, order()) - 1));
  byId('picture-next').addEventListener('click', () => go(lowerBound(steps.number, Math.floor(order()) + 1)));
  chosen.listeners.push(() => chosen.step >= 0 && showPictureAt(momentOf(chosen.step)));
  let width = innerWidth;
  addEventListener('resize', () => {
    if (width === innerWidth) return;
    width = innerWidth;
    byId('picture-body').style.minHeight = '';
    drawPicture();
  });
}
