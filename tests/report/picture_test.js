// picture_test.js reports FOLDER | debugger ADDRESS: reads the pictures of the pages that tests/python/picture_test.py
// has prepared.
'use strict';
const assert = require('assert/strict');
const {openBrowser, openPage, overflow} = require('../dashboard/browser.js');

const [story, where] = process.argv.slice(2);
const markup = '</script><img src=x>';
let page;

const wordsOf = async (selector) => (await page.locator(selector).allInnerTexts()).map((words) => words.replace(/\s+/g, ' ').trim());
const picture = async () => (await wordsOf('#picture')).join();
const count = (selector) => page.locator(`#picture ${selector}`).count();

async function at(seconds) {
  await page.fill('#picture-at', String(seconds));
  await page.press('#picture-at', 'Tab');
  return picture();
}

const reports = {
  async store() {
    assert.match(await picture(), /n1 down term 1.* n2 leader term 2/);
    assert.match(await at(5.1), /n2 leader ?cut off from n1 n3 ?reaches 1 of 3/);
    assert.equal(await count('.tag.chief'), 0);
    assert.match(await at(8.5), /down: n1 n2 n3.*no running leader/);
    assert.equal(await count('tr.stopped'), 3);
    await at(14);
    const logs = await page.locator('#picture tr:has(td)').evaluateAll((rows) => rows.map((row) => [...row.querySelectorAll('.entry')].map((entry) => entry.textContent).join('')));
    assert.match(logs[0], /^1+2+3+4+$/);
    assert.deepEqual([logs[1], logs[2], await count('td.commit'), await count('td .open')], [logs[0], logs[0], 3, 0]);
    await page.click('#picture-back');
    assert.equal((await wordsOf('#picture-note'))[0].match(/step (.*)\./)[1], (await wordsOf('#inspector .note'))[0].match(/step (.*) of/)[1]);
  },
  async short() {
    assert.match(await at(8.5), /down: n1 n2 n3.*lacks the nodes’ states at this instant/);
    assert.equal(await count('table'), 0);
    await page.click('#picture .missing button');
    assert.match(await picture(), /after step 500\b.*n1 leader/);
  },
  async messages() {
    assert.match(await at(1.1), /n1 Iowa .* n2 Belgium .* n3 Taiwan .* 10\.n1 .* 10\.n2 .* 10\.n3 /);
    assert.deepEqual([await count('td .open'), await count('td .entry')], [7, 7]);
    assert.match(await at(2), /10\.n2( 2\. we need a surgeon){3}/);
  },
  async markup() {
    assert.ok((await at(2)).includes(`1. ${markup}`));
  },
  async election() {
    assert.match(await at(1), /n2 leads epoch \d+ and may act until .*n2 won at .* the best score/);
    assert.match(await at(4.5), /n2 led epoch \d+ and is down.*no running leader/);
    assert.match(await at(6), /traitor ?banned by \d.*Why a lower score won: n3 won .* n2 \(\d+\) was down/);
  },
  async prediction() {
    assert.match(await at(1.5), /no follower has predicted a failure of n4/);
    assert.match(await at(3.216), /CPU penalty.* n4 coordinator .* -450 .*n1 puts the risk that n4 fails at 100 %/);
  },
  async split() {
    assert.match(await at(2.1), /coordinator ?cut off from .*reaches 1 of 4/);
  },
  async calendar() {
    await at(2);
    assert.deepEqual(await wordsOf('.group-card h3'), ['map', 'events_a_m', 'events_n_z', 'groups', 'users']);
    assert.match(await picture(), /events_n_z led by n\d, term \d.* "events\/n" … "groups\/".*Without replicas: ?n4 ?n5/);
    assert.equal(await count('.leaderless'), 0);
    assert.doesNotMatch(await at(3.01), /led by n1/);
    assert.ok(await count('.leaderless') > 0);
    assert.match((await wordsOf('#timeline'))[0], /n\d is leader of group users/);
  },
  async dead_groups() {
    assert.ok((await at(0.9)).includes(`"${markup}" … end`));
    for (const seconds of [1.01, 2.5]) {
      await at(seconds);
      assert.deepEqual([await count('.group-card'), await count('.leaderless'), await count('.tag.chief')], [3, 3, 0]);
    }
  },
  async files() {
    assert.match(await at(0.5), /No query has begun/);
    assert.match(await at(1.04), /reached 4 of 99 peers with 4 messages/);
    // The timeline counts the same search independently.
    const [, queries, peers, hops] = (await wordsOf('#timeline'))[0].match(/at n90 n91; (\d+) queries have reached (\d+) of 99 peers \((.*?) by hop/);
    assert.match(await at(3), new RegExp(`reached ${peers} of 99 peers with ${queries} messages. Hits sent: 2, by liars: 0`));
    assert.deepEqual((await wordsOf('#picture td:first-of-type')).slice(0, -1), hops.split(' + '));
    await page.selectOption('#picture-query', {index: 2});
    assert.match(await picture(), /TTL 2, at 1\.000 s\. It has reached 14 /);
  },
  async crowd() {
    assert.match(await at(1.8), /asks for “<img src=x>”.*by liars: [1-9]/);
    assert.deepEqual([await count('[data-peer]'), await count('[data-peer] .liar'), await count('[data-peer] .owner')], [1000, 20, 3]);
    await at(2.8);
    assert.deepEqual([await count('[data-peer] .cross'), await count('[data-peer] .owner'), await count('[data-peer] .cut-ring')], [100, 2, 0]);
    await at(3.8);
    assert.deepEqual([await count('[data-peer] .cut-ring') >= 200, await count('[data-peer] .owner.filled')], [true, 0]);
  },
};

async function debug() {
  const click = async (name) => {
    await page.getByRole('button', {name, exact: true}).click();
    await page.waitForSelector('body[aria-busy="false"]');
  };
  await page.waitForSelector('body[aria-busy="false"]');
  assert.match(await picture(), /Raft logs.*no running leader/);
  await page.selectOption('#until-event', 'becomes leader');
  await click('Run until');
  const [, leader] = (await picture()).match(/(n\d) leader term 1/);
  await click(`Crash ${leader}`);
  assert.match(await picture(), new RegExp(`${leader} down term 1.*no running leader`));
}

async function check(browser, address, test) {
  page = await openPage(browser, address);
  await test();
  assert.deepEqual([page.errors, page.complaints, await count('img')], [[], [], 0]);
  await page.setViewportSize({width: 375, height: 740});
  await page.evaluate(() => new Promise(requestAnimationFrame));
  assert.equal(await page.evaluate(overflow), 0, address);
  await page.context().close();
}

async function main() {
  const browser = await openBrowser();
  try {
    if (story === 'debugger') await check(browser, where, debug);
    else for (const [name, test] of Object.entries(reports)) await check(browser, `file://${where}/${name}.html`, test);
  } finally {
    await browser.close();
  }
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
