// views_nodes_test.js LOCKSTEPD FOLDER: the overview and the five views of four real nodes, directly and through a load balancer.
// With PICTURES, a folder, it leaves a picture of each view there.
'use strict';
const fs = require('fs');
const net = require('net');
const path = require('path');
const {Nodes, adminToken, freePorts} = require('./nodes.js');
const {expect, becomes, until, openPage, openView, giveToken, headline, overflow, run} = require('./browser.js');

const [program, folder] = process.argv.slice(2);
const picture = (page, name) => process.env.PICTURES && page.screenshot({path: path.join(process.env.PICTURES, `${name}.png`)});
// What a browser leaves of a screen of 1366 by 768 pixels.
const laptop = {viewport: {width: 1366, height: 650}};
const phone = {viewport: {width: 360, height: 740}, isMobile: true, hasTouch: true};
const panels = {Overview: '#overview', Store: '#members', Calendar: '#calendar', Election: '#election', Messages: '#messages', Files: '#files'};
const tileSays = ([key, text]) => document.querySelector(`#tiles [data-key=${key}]`)?.textContent.includes(text);
const allGood = () => document.querySelectorAll('#tiles [data-tone=good]').length === 6;
const fitsTheScreen = () => document.documentElement.scrollHeight <= innerHeight && document.documentElement.scrollWidth <= innerWidth;
const showsOnly = ([all, name]) => Object.entries(all).every(([view, panel]) => document.querySelector(panel).checkVisibility() === (view === name))
  && document.querySelector('#views [aria-current]').textContent === name;
// Every such button is on the screen, and nothing covers it.
const canPress = (selector) => [...document.querySelectorAll(selector)].map((button) => {
  const {x, y, width, height} = button.getBoundingClientRect();
  return document.elementFromPoint(x + width / 2, y + height / 2) === button;
}).reduce((all, one) => (all ?? true) && one, null);

async function startNodes(name, more = []) {
  const calendars = await freePorts(4, '127.0.0.1');
  fs.mkdirSync(path.join(folder, name));
  const nodes = new Nodes(program, path.join(folder, name), {election: true, messages: true, files: true,
    flags: (id) => ['--groups.count', 2, '--listen.agenda', `127.0.0.1:${calendars[id - 1]}`, '--election.predicts', 'false', ...more]});
  process.on('exit', () => nodes.stop());
  await nodes.start();
  await nodes.leader();
  return nodes;
}

async function hasAddresses(page, address) {
  for (const name of Object.keys(panels).reverse()) {
    await openView(page, name);
    await becomes(page, `${name} shows alone`, showsOnly, [panels, name]);
    await picture(page, name);
    await page.evaluate(() => scrollTo(0, 1e6));
    await becomes(page, `the faults are in reach at the end of ${name}`, canPress, '#fault-controls button');
    expect(await page.evaluate(overflow) <= 0, 'nothing to scroll sideways');
  }
  await page.goBack();
  await becomes(page, 'the back button returns to the last view', showsOnly, [panels, 'Store']);
  await page.goBack();
  expect(page.url() === `${address}#/calendar`, `a view has its address: ${page.url()}`);
  await page.reload();
  await becomes(page, 'which a reload keeps', showsOnly, [panels, 'Calendar']);
  await page.locator('#skip').press('Enter');
  expect(page.url() === `${address}#/calendar` && await page.evaluate(() => document.activeElement.id === 'view'), 'and so does the skip link');
  await page.goto(`${address}#/constructor`);
  await becomes(page, 'an unknown address shows the overview', showsOnly, [panels, 'Overview']);
  await page.getByRole('link', {name: 'File search'}).click();
  await becomes(page, 'a tile leads to its view', showsOnly, [panels, 'Files']);
}

async function worksInAPhone(browser, address) {
  const page = await openPage(browser, address, phone);
  for (const name of Object.keys(panels)) {
    await openView(page, name);
    await becomes(page, `${name} shows on a phone`, showsOnly, [panels, name]);
    expect(await page.evaluate(overflow) <= 0, 'nothing to scroll sideways at 360 pixels');
    await becomes(page, 'the faults are one tap away', canPress, '#faults-toggle');
    if (name === 'Messages') await becomes(page, 'a message has room', () => document.querySelector('#message-rows td:nth-child(2)')?.offsetWidth > 180);
    await picture(page, `phone-${name}`);
  }
  await page.getByRole('button', {name: 'Cut and pause nodes'}).tap();
  await becomes(page, 'which shows them all', canPress, '#fault-controls button');
  await picture(page, 'phone-faults');
  await page.getByRole('button', {name: 'Heal every link'}).tap();
  await giveToken(page, adminToken);
  await becomes(page, 'and they work', () => document.getElementById('command-outcome').innerText === 'Every link is healed.');
  await page.context().close();
}

async function showsAllSystems(browser) {
  const nodes = await startNodes('direct');
  const page = await openPage(browser, nodes.address(1), laptop);
  await becomes(page, 'all systems are well', allGood);
  await until(async () => (await fetch(`${nodes.address(2)}v1/messages`, {method: 'POST', headers: {'Idempotency-Key': '7.1'}, body: `<b>${'long '.repeat(200)}`})).ok);
  await becomes(page, 'a tile has the latest message, as text', tileSays, ['messages', '1 message, the latest “<b>long']);
  await becomes(page, 'the overview fits a laptop', fitsTheScreen);
  await hasAddresses(page, nodes.address(1));
  await page.getByRole('button', {name: 'Cut off: node 2'}).click();
  await giveToken(page, adminToken);
  await becomes(page, 'a node is cut off from the view of the files', headline, 'Cut: 1–2, 2–3, 2–4');
  await becomes(page, 'the calendar names it', tileSays, ['calendar', 'Nodes 1, 3 and 4 serve the calendar; node 2 does not']);
  expect(await page.evaluate(() => eventWords.messages_stands_aside({text: 'messages_stands_aside{reason=no_majority}'}) + '. ' + plainWords('log_truncated{from=7}'))
    === 'cannot lead the messages: no majority answers. log truncated: from 7', 'events are in words');
  await page.getByRole('button', {name: 'Heal: node 2'}).click();
  await openView(page, 'Overview');
  await becomes(page, 'and healed', allGood);
  expect(page.errors.length === 0, `the script met no error ${page.errors}`);
  await page.getByRole('link', {name: 'Open the calendar'}).click();
  await becomes(page, 'the link opens the calendar', () => document.querySelector('input[name=password]')?.checkVisibility());
  await page.context().close();
  await worksInAPhone(browser, nodes.address(1));
  nodes.stop();
}

async function saysHowToSwitchOn(browser) {
  fs.mkdirSync(path.join(folder, 'bare'));
  const nodes = new Nodes(program, path.join(folder, 'bare'));
  process.on('exit', () => nodes.stop());
  await nodes.start();
  await nodes.leader();
  const page = await openPage(browser, nodes.address(1), laptop);
  for (const [view, setting] of [['calendar', '--listen.agenda'], ['election', '--election.quorum'], ['messages', '--messages.mode'], ['files', '--files.mode']]) {
    await openView(page, 'Overview');
    await becomes(page, `${view} is switched off`, tileSays, [view, 'Switched off']);
    await picture(page, 'off');
    await page.locator(`#tiles [data-key=${view}]`).getByRole('link', {name: 'How to switch it on'}).click();
    await becomes(page, `its view names ${setting}`, (text) => document.getElementById('view').innerText.includes(text), setting);
    await picture(page, `off-${view}`);
  }
  expect(await page.locator('.calendar-link[href]').count() === 0, 'no link leads to a calendar that is off');
  await page.context().close();
  nodes.stop();
}

// Connects each client to the next member that accepts.
function balance(port, targets) {
  let turn = 0;
  const connect = (client, attempts) => {
    const far = net.connect(targets[turn++ % targets.length], '127.0.0.1', () => { attempts = 0; client.pipe(far).pipe(client); });
    far.on('error', () => attempts > 1 ? connect(client, attempts - 1) : client.destroy());
    client.on('close', () => far.destroy());
  };
  net.createServer((client) => connect(client.on('error', () => client.destroy()), targets.length)).listen(port, '127.0.0.1');
}

async function worksBehindABalancer(browser) {
  const [port] = await freePorts(1, '127.0.0.1');
  const nodes = await startNodes('balanced', ['--advertise', `http://localhost:${port}`]);
  balance(port, nodes.ports);
  const page = await openPage(browser, `http://localhost:${port}/`, laptop);
  await becomes(page, 'through a balancer, all members answer', () => members.size === 4 && inOrder().every((m) => m.fresh(Date.now()) && m.status.id === m.id));
  await becomes(page, 'and all systems are well', allGood);
  await becomes(page, 'events show', () => document.getElementById('events').textContent.includes('became leader'));
  expect((await page.locator('#tiles .calendar-link').getAttribute('href')).startsWith('http://localhost:'), 'the calendar is at the balancer’s host');
  const home = await page.evaluate(() => home.id);
  const other = home % 4 + 1;
  nodes.share(other, 'notes.txt', 'tea');
  await fetch(`${nodes.address(other)}v1/files/index`, {method: 'POST'});
  await openView(page, 'Files');
  await becomes(page, 'the file is listed', () => document.getElementById('file-rows').textContent.includes('notes.txt'));
  await page.click('#find-button');
  await page.getByRole('button', {name: 'Fetch notes.txt'}).click();
  await becomes(page, 'a file is fetched to the page’s node', (id) => document.getElementById('transfers').textContent.includes(`node ${id}: notes.txtcame in`), home);
  await page.getByRole('button', {name: `Cut off: node ${other}`}).click();
  await giveToken(page, adminToken);
  expect(await until(async () => (await nodes.json(other, 'v1/status')).members.filter((one) => one.faults?.out?.cut).length === 3), 'an order reaches its member');
  await page.getByRole('button', {name: 'Heal every link'}).click();
  await becomes(page, 'and so do all', () => document.getElementById('command-outcome').textContent === 'Every link is healed.');
  nodes.kill(home);
  await becomes(page, 'the page outlives its node', headline, `Node ${home} does not answer`);
  expect([...page.asked].join() === `localhost:${port}`, `it asks nobody but the balancer: ${[...page.asked]}`);
  expect(page.errors.length === 0, `the script met no error ${page.errors}`);
}

run(async (browser) => {
  for (const story of [showsAllSystems, saysHowToSwitchOn, worksBehindABalancer]) await story(browser);
});
