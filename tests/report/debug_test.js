// debug_test.js STORY ADDRESS FOLDER: uses the page of `lockstep debug`, which tests/python/debug_test.py has started in
// FOLDER. With PICTURE=FILE.png, it saves a screenshot at the end; docs/debug.png is that of the story staleRead.
'use strict';
const assert = require('assert/strict');
const fs = require('fs');
const {openBrowser, openPage, overflow} = require('../dashboard/browser.js');

const [story, address, folder] = process.argv.slice(2);
let page;

const idle = () => page.waitForSelector('body[aria-busy="false"]');
const position = async () => +await page.inputValue('#position');

async function click(name) {
  await page.getByRole('button', {name, exact: true}).first().click();
  await idle();
}

async function press(key) {
  await page.keyboard.press(key);
  await idle();
}

async function runUntil(event) {
  await page.selectOption('#until-event', event);
  await click('Run until');
  assert.match(await page.innerText('#where'), /stopped at the trigger/);
}

async function send(who, request) {
  await page.selectOption('#request-who', who);
  await page.selectOption('#request-name', request);
  await click('Send');
}

// Follows docs/tutorials/debug_a_run.md.
async function staleRead() {
  await click('Fire n1 timer election');
  await runUntil('becomes leader');
  assert.match(await page.innerText('.node'), /n1\s+leader/);
  await runUntil('client completes an operation');
  for (const name of ['n1', 'c1']) await page.getByRole('checkbox', {name, exact: true}).check();
  await click('Partition');
  await runUntil('becomes leader');
  assert.equal(await page.locator('.node .chief').count(), 2);
  await send('c2', 'put');
  await runUntil('client completes an operation');
  assert.equal(await page.innerText('#verdict'), 'no violation');
  await send('c1', 'get');
  await click('Run to violation');
  assert.match(await page.innerText('#broken'), /linearizability.*#3 c1 get k1 found "old"/s);
  assert.match(await page.innerText('#inspector'), /answer #3 /);
  await click('◀ Back');
  await click('Drop n1 → c1 completed');
  await click('Step ▶');
  assert.equal(await page.innerText('#verdict'), 'no violation');
  await click('Undo');
  await click('Play');
  await page.waitForSelector('#play:text-is("Play")');
  assert.equal(await page.innerText('#verdict'), 'violated');
  await click('Save scenario');
  console.log(await page.innerText('#saved'));
}

async function violationGone() {
  await page.waitForSelector('#outcome:has-text("Whole run: violates in order")');
  await page.locator('.node summary').first().click();
  await click('Step ▶');
  await click('Drop n1 → n2 pong');
  await click('End');
  assert.match(await page.innerText('.node'), /3: \[3 3 /, 'an unfolded field stays open');
  await page.waitForSelector('#outcome:has-text("Whole run: the expected violation of in order is gone")');
  assert.equal(await page.innerText('#verdict'), 'no violation');
  await click('Save scenario');
  assert.doesNotMatch(await page.innerText('body'), /violated/);
  console.log(await page.innerText('#saved'));
}

async function keyboardAndFailures() {
  assert.equal(await page.innerText('h1'), '<img src=x onerror=alert(1)></script>');
  await press('s');
  await press('s');
  assert.equal(await position(), 4);
  const focused = () => page.evaluate(() => document.activeElement.getAttribute('aria-label'));
  for (let tabs = 0; await focused() !== 'Delay n1 → n2 pong'; ++tabs) {
    assert.ok(tabs < 100, 'Tab reaches the message');
    await page.keyboard.press('Tab');
  }
  await press('Enter');
  assert.equal(await focused(), 'Delay n1 → n2 pong');
  const edit = 'after step 4: delay pong from n1 to n2 by 100 ms';
  assert.equal(await page.innerText('#edit-list'), edit);
  await press('v');
  assert.match(await page.innerText('#broken'), /in order/);
  await press('u');
  assert.deepEqual([await position(), await page.innerText('#edit-list')], [4, '']);
  await press('r');
  await press('b');

  await page.fill('#request-arguments', '{"value": 0}');
  await press('Enter');
  assert.match(await page.innerText('#broken'), /ZeroDivisionError/);
  await click('Undo');

  const source = fs.readFileSync(`${folder}/p.py`, 'utf8');
  fs.writeFileSync(`${folder}/p.py`, 'raise ValueError("<b>broken</b>")');
  await click('Step ▶');
  assert.match(await page.innerText('#problem'), /<b>broken<\/b>/);
  fs.writeFileSync(`${folder}/p.py`, source);
  await click('Try again');
  assert.equal(await page.isVisible('#problem'), false);
  await page.reload();
  await idle();
  assert.deepEqual([await position(), await page.innerText('#edit-list')], [5, edit]);
}

async function main() {
  const browser = await openBrowser();
  try {
    page = await openPage(browser, address, {viewport: {width: 1400, height: 1000}});
    await idle();
    await {staleRead, violationGone, keyboardAndFailures}[story]();
    assert.deepEqual(page.errors, []);
    assert.deepEqual([...page.asked], [new URL(address).host]);
    assert.equal(await page.evaluate(overflow), 0);
  } finally {
    if (process.env.PICTURE) await page?.screenshot({path: process.env.PICTURE});
    await browser.close();
  }
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
