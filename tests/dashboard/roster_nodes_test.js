// roster_nodes_test.js LOCKSTEPD FOLDER: a learner that is never started comes and goes, by the page of a real follower.
'use strict';
const {Nodes, adminToken, freePorts} = require('./nodes.js');
const {expect, becomes, openPage, giveToken, headline, rosterSays, seatSays, membersAre, typePlace, run} = require('./browser.js');

async function begins(page, claim) {
  const begun = await page.locator('#change').waitFor({state: 'hidden'}).then(() => true, () => false);
  expect(begun, `${claim}: ${await page.locator('#change-outcome').textContent()}`);
}

run(async (browser) => {
  const nodes = new Nodes(process.argv[2], process.argv[3]);
  process.on('exit', () => nodes.stop());
  await nodes.start();
  const page = await openPage(browser, nodes.address(await nodes.leader() % 3 + 1) + '#/store');
  const settled = () => document.getElementById('roster-source').textContent.includes('level 7') && document.getElementById('roster-headline').dataset.tone === 'good';
  await becomes(page, 'the log names the members', settled);
  await becomes(page, 'the redundancy shows', () => document.getElementById('roster-health').textContent === 'Healthy: 1 more member may fail.');
  const [peer, api] = (await freePorts(2, nodes.host)).map((port) => `${nodes.host}:${port}`);
  await page.click('#add-learner');
  await typePlace(page, {id: 9, peer, api});
  await page.click('#change-go');
  await giveToken(page, adminToken);
  await begins(page, 'a learner is added');
  await becomes(page, 'its command shows', () => /^lockstepd --id 9 .*--join_key [0-9a-f]+/.test(document.querySelector('#joins code')?.textContent));
  await becomes(page, 'it shows everywhere', membersAre, [1, 2, 3, 9]);
  await becomes(page, 'as a learner', rosterSays, '3 voters and 1 learner');
  await becomes(page, 'that is silent', seatSays, [9, 'silent to the leader']);
  await becomes(page, 'the change is committed', settled);
  await page.getByRole('button', {name: 'Remove: node 9'}).click();
  await page.click('#change-go');
  await begins(page, 'it is removed');
  await becomes(page, 'and gone', membersAre, [1, 2, 3]);
  await becomes(page, 'the others agree', headline, 'All 3 members answer and agree');
  expect(page.errors.length === 0, `the script met no error ${page.errors}`);
});
