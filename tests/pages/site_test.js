// site_test.js ADDRESS: reads the manual's site from its files, on a wide screen and on a phone.
'use strict';
const assert = require('assert/strict');
const {openBrowser, openPage, overflow} = require('../dashboard/browser.js');

// The pages of the first three results.
async function search(page, query) {
  await page.fill('.md-search__input', query);
  await page.evaluate(() => document.querySelector('.md-search-result__list').replaceChildren());
  await page.keyboard.press('End');
  await page.waitForSelector('.md-search-result__item mark');
  const links = page.locator('.md-search-result__item > a:first-child');
  return (await links.evaluateAll((all) => all.map((link) => link.href))).slice(0, 3).join(' ');
}

async function read(page) {
  await page.click('.md-search__input');
  assert.match(await search(page, 'How do I renew a certificate?'), /deploy\/index\.html/);
  assert.match(await search(page, 'lockstepctl: no server answers'), /troubleshooting\.html/);
  assert.match(await search(page, '--stop-at'), /commands\.html/);
  assert.match(await search(page, 'replace failed node'), /change_members\.html/, 'synonyms count');
  assert.match(await search(page, 'ratio of reads to writes'), /^\S*tasks\.html/, 'a table row is found');
  assert.match(await search(page, 'before upgrading'), /upgrade\.html/);
  await page.locator('.md-search-result__item a[href*="upgrade.html#before"]').click();
  await page.waitForURL(/upgrade\.html#before-you-upgrade/);
}

async function readOnPhone(page, start) {
  for (const name of ['index', 'troubleshooting', 'tutorials/first_experiment', 'reference/scenarios']) {
    await page.goto(new URL(`${name}.html`, start).href);
    assert.equal(await page.evaluate(overflow), 0, `${name} fits a phone`);
    assert.ok(await page.evaluate(() => [...document.images].every((image) => image.naturalWidth > 0)));
  }
  await page.goto(new URL('reference/configuration.html', start).href);
  assert.ok(await page.evaluate(() => [...document.querySelectorAll('td')].every((cell) =>
    cell.getBoundingClientRect().right <= innerWidth)), 'the tables of keys need no scrolling');
  await page.click('.md-header__button[for=__search]');
  assert.match(await search(page, 'disk is full'), /deploy\/index\.html/);
}

(async () => {
  const start = process.argv[2];
  const browser = await openBrowser();
  try {
    const wide = await openPage(browser, start);
    await read(wide);
    const phone = await openPage(browser, start, {viewport: {width: 360, height: 740}});
    await readOnPhone(phone, start);
    for (const page of [wide, phone]) {
      assert.deepEqual([...page.errors, ...page.complaints], []);
      assert.deepEqual([...page.asked], [''], 'every request is for a file');
    }
  } finally {
    await browser.close();
  }
  console.log('the site works without a network');
})();
