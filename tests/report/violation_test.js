// violation_test.js REGISTER.html PAXOS.html NESTED.html PROGRAM.html: reads four reports by clicking.
// tests/python/report_test.py makes them.
'use strict';
const assert = require('assert/strict');
const fs = require('fs');
const {openBrowser, openPage} = require('../dashboard/browser.js');

const listedSteps = async (page) => (await page.locator('#step-list td:first-child .jump').allInnerTexts()).map(Number);

async function readRegister(page) {
  assert.equal(await page.innerText('#verdict'), 'violation reproduced');
  assert.match(await page.innerText('#inspector'), /step 25 of.*The check rejects this result/s);
  assert.equal(await page.evaluate('marksInView().length'), 3);
  assert.match(await page.innerText('#status'), /evenly spaced/);
  assert.match(await page.innerText('#requests'), /#r1 put.*no reply.*#r3 get.*found\{value=none\}/s);
  assert.doesNotMatch(await page.innerText('#faults'), /tell|put/);

  // Step 20 is n1's, after its reply, and nothing that n1 sends later reaches n3.
  const all = await listedSteps(page);
  await page.selectOption('#filter', 'causes');
  assert.deepEqual(await listedSteps(page), all.filter((number) => number !== 20));
  await page.selectOption('#filter', 'chain');
  assert.deepEqual(await listedSteps(page), [4, 14, 17, 19, 21, 24, 25]);
  assert.match(await page.innerText('#step-list'), /after 1 hidden step of n\d\s+requested #r1 put/);

  const [download] = await Promise.all([page.waitForEvent('download'), page.click('#save-svg')]);
  const figure = fs.readFileSync(await download.path(), 'utf8');
  assert.match(figure, /^<svg .*A \(inferred\): put.*\(7 of 25\)/s);
  assert.doesNotMatch(figure, /NaN|undefined|>stored</);

  await page.waitForFunction(() => location.hash.includes('chain'));
  await page.reload();
  assert.equal((await listedSteps(page)).length, 7);
  await page.click('#step-list td:first-child .jump:text-is("17")');
  await page.selectOption('#filter', 'selected');
  assert.deepEqual(await listedSteps(page), [...all.slice(0, 14), 17]);
  await page.selectOption('#spacing', 'time');
  assert.equal(await page.evaluate('axis.even'), false);
}

async function readPaxos(page) {
  assert.equal(await page.innerText('#verdict'), 'violated');
  assert.match(await page.innerText('#faults'), /not yet confirmed.*promised: \[1 1\] → \[0 0\]/s);
  await page.click('#broken p .jump');
  assert.ok((await page.locator('#inspector .changed').allInnerTexts()).includes('decision: None → 1'));
  await page.selectOption('#notice-choice', 'decided');
  assert.equal(await page.locator('#notices tbody tr').count(), 4);
  await page.selectOption('#filter', 'chain');
  assert.match(await page.innerText('#step-list'), /persist \[prepare\{ballot=\[1 1\].*crashed/s);
  // Another page fills the diagram repeatedly.
  await page.evaluate("showRun(JSON.parse(byId('data').textContent)); showLatest(); drawAll()");
  assert.equal(await page.locator('#kinds label').count(), 4);
}

async function readNestedState(page) {
  assert.doesNotMatch(await page.innerText('#broken'), /inferred/i);
  const open = () => page.locator('#inspector details[open] > summary').allInnerTexts();
  assert.deepEqual(await open(), ['book: Book', 'slots: 12 items → 13 items, 8 shown', '11: Slot']);
  assert.deepEqual(await page.locator('#inspector .changed').allInnerTexts(),
    ['votes: {1:[1 11] 2:[1 11]} → {1:[1 11] 2:[1 11] 3:[2 11]}', "12: Slot(command={'op':'get'}, votes={})"]);
  await page.click('#inspector summary:has-text("10: Slot")');
  assert.match(await page.innerText('#inspector'), /command: \{'op':'put' 'key':'k10, <b>'\}/);
  await page.click('#inspector summary:has-text("book: Book")');
  assert.doesNotMatch(await page.innerText('#inspector'), /slots: /);

  const entries = (text) => page.evaluate((one) => parseCollection(one)?.entries.map(({key, value}) => `${key}→${value}`) ?? null, text);
  assert.deepEqual(await entries('vote{wait=5 ms by=[1 2] text="a=b c" ... 20 items}'), ['wait→5 ms', 'by→[1 2]', 'text→"a=b c"']);
  assert.deepEqual(await entries("{(1, 2): <Role.A: 1>, 'k': 'it\\'s'}"), ['(1, 2)→<Role.A: 1>', "'k'→'it\\'s'"]);
  assert.deepEqual(await entries('{"a":{"b":1},"c":[]}'), ['"a"→{"b":1}', '"c"→[]']);
  for (const leaf of ["Put(key='cut...)", '[1 2] [3]', '[9 items]', 'Slot(...)', '{a=1 a=2}']) assert.equal(await entries(leaf), null);
  assert.deepEqual(await page.evaluate("pairEntries(parseCollection('[a b c]'), parseCollection('[b c]'))"), [['0', 'a', ''], ['0', 'b', 'b'], ['1', 'c', 'c']]);
}

// Runs in the page. Draws a crowded lane at many scales, and returns the labels and those that overlap.
function labelsOfCrowdedLane() {
  const items = programs.lanes[0].flatMap((lane) => lane.items).sort((a, b) => a.from - b.from);
  const [labels, overlaps] = [new Set(), []];
  const context = document.createElement('canvas').getContext('2d');
  for (let margin = 1e6; margin < 1e10; margin *= 1.3) {
    const boxes = [];
    context.fillText = (words, x) => {
      const {width} = context.measureText(words);
      const left = x - {left: 0, center: width / 2, right: width}[context.textAlign];
      if (boxes.some((box) => left < box.right && left + width > box.left)) overlaps.push(words);
      boxes.push({left, right: left + width});
      labels.add(words);
    };
    Object.assign(view, {from: explained.moments[2].at - margin, to: explained.moments[2].at + margin});
    drawAll();
    drawLane(context, {items, name: 'disk'}, 0);
  }
  return {labels: labels.size, overlaps};
}

async function readProgram(page) {
  assert.equal(await page.evaluate('momentsShown().length'), 5);
  assert.deepEqual(await page.evaluate('programs.lanes.map((own) => own.map(({name}) => name))'), [['disk', 'log'], ['TCP']]);
  const marked = await page.locator('#events tr:has(.letter)').allInnerTexts();
  assert.match(marked.join('\n'), /A\s+c1\s+operation\s+#2 put k b: ok.*B\s+n1\s+fault.*C\s+n1\s+disk\s+loses log/s);

  await page.click('#broken p:has(.letter:text-is("C")) .jump');
  const position = await page.evaluate("({x: layout.x(explained.moments[2].at) - 20, y: layout.y(0) + programs.lanes[0][0].offset})");
  await page.hover('#space-time', {position});
  assert.match(await page.innerText('#tooltip'), /n1 at 0.300 s\nloses log/);

  await page.fill('#event-search', 'BOLD');
  assert.equal(await page.locator('#events code').first().innerText(), 'red </script><b>bold</b> \\xff \\x1b]0;title\\x07');
  assert.equal(await page.locator('#events b').count(), 0);
  await page.fill('#event-search', 'long');
  assert.ok((await page.locator('#events td.wide:has(details)').first().innerText()).length < 210);

  const crowded = await page.evaluate(labelsOfCrowdedLane);
  assert.ok(crowded.labels > 5);
  assert.deepEqual(crowded.overlaps, []);

  assert.equal(await page.evaluate('view.all(), drawAll(), shown.messages'), 0);
  await page.click('#kinds button:text-is("all")');
  assert.ok(await page.evaluate('drawAll(), shown.messages') > 10);
  assert.doesNotMatch(await page.evaluate('figureText()'), /NaN|undefined|<b>/);
}

(async () => {
  const browser = await openBrowser();
  try {
    for (const [i, read] of [readRegister, readPaxos, readNestedState, readProgram].entries()) {
      const page = await openPage(browser, 'file://' + process.argv[2 + i]);
      await read(page);
      assert.deepEqual([...page.errors, ...page.complaints], []);
    }
  } finally {
    await browser.close();
  }
})();
