// Answers the queries of the theme's search box, in place of the theme's own worker. That worker cannot start in a page
// that is opened as a file, builds an index for seconds on every page, and ranks one rare word above a section that
// has all words of a question. This search scans the sections for each query, and ranks them with BM25 and by
// how much of the query stands in one paragraph or table row.
'use strict';
(() => {
  const FILLERS = new Set(('a an and are as at be by can did do does for from get happen happens has have how i if ' +
                           'in into is it make me mean means must my need of on or our out should so that the there ' +
                           'this to use want way we what when where which who why will with you').split(' '));
  // Readers and the manual often have different words for one thing. A synonym counts less than the word itself.
  const SYNONYMS = ['packet message', 'node member machine server replica', 'dead die failed crashed broken',
    'kill crash', 'code status', 'gone lost', 'restart reboot', 'upgrade update', 'partition netsplit isolate',
    'disk drive volume', 'leader master primary', 'quorum majority', 'stop shutdown', 'slow straggler',
    'region datacenter datacentre site zone', 'plot graph figure chart', 'bug finding violation failure',
    'ignore suppress skip exclude', 'reproduce repeat replay rerun', 'shrink minimise minimize reduce', 'core cpu job',
    'memory ram', 'token password credential secret', 'renew rotate', 'remove delete', 'tls https ssl encrypt',
    'loss lose drop', 'latency delay', 'skew drift', 'downgrade rollback', 'byzantine malicious traitor',
    'check invariant assertion property', 'setting configuration config option parameter', 'largest maximum max',
    'disable off', 'folder directory', 'address ip', 'licence license', 'encrypt encryption',
    'analyse analyze', 'cpu processor', 'colour color'].map((group) => group.split(' '));
  const SYNONYM_WEIGHT = 0.6;
  const escaped = (text) => text.replace(/[&<>]/g, (sign) => `&#${sign.charCodeAt(0)};`);
  const wordsOf = (text) => text.toLowerCase().match(/[a-z\d_]+/g) || [];
  const spaced = (text) => ` ${wordsOf(text).join(' ')} `;

  // A regular expression for the forms of a word. The last word of a query may be incomplete.
  function formsOf(word, isLast) {
    const stem = word.length < 5 ? word : word.replace(/(?<=[a-z]{3})(ing|ed|e?s|e|y|ies)$/, '');
    return stem + (isLast && word.length > 2 ? '\\w*' : `(?:${stem.at(-1)}?(?:ing|ed)|[eds]|es|y|ies|ures?|ments?)?`);
  }

  // The forms of a word and of its synonyms, as regular expressions.
  function termOf(word, isLast) {
    const own = formsOf(word, isLast), isForm = (other) => new RegExp(`^${formsOf(other, false)}$`).test(word);
    const others = SYNONYMS.filter((group) => group.some(isForm)).flat().filter((other) => !isForm(other));
    const synonyms = others.map((other) => formsOf(other, false));
    return {own, any: [own, ...synonyms].join('|')};
  }

  // A function that counts a term in a text of `spaced`.
  function counterOf({own, any}) {
    const patterns = [own, any].map((forms) => new RegExp(` (?:${forms})(?= )`, 'g'));
    return (text) => {
      const all = text.match(patterns[1])?.length ?? 0;
      const exact = all && (text.match(patterns[0])?.length ?? 0);
      return exact ? exact + SYNONYM_WEIGHT * (all - exact) : SYNONYM_WEIGHT * Math.sign(all);
    };
  }

  // The paragraph or table row that, with its headings, has the largest share of the query.
  function bestLine(section, terms) {
    const shares = section.lineWords.map((line) => terms.reduce((sum, {count, share}) => sum + share *
      Math.min(1, Math.max(count(line), 0.8 * Math.min(1, count(section.headingWords + section.titleWords)))), 0));
    const share = Math.max(...shares);
    return {share, line: section.text.split('\n')[shares.indexOf(share)]};
  }

  // The share of a heading's words that the query has. A heading that says nothing else is likely the answer.
  function headingShare(section, terms) {
    const words = wordsOf(section.heading).filter((word) => word.length > 1 && !FILLERS.has(word));
    return words.filter((word) => terms.some(({count}) => count(` ${word} `))).length / Math.max(words.length, 3);
  }

  function rank(sections, words, query) {
    const phrase = spaced(query), name = /^[\w./-]*[_./-]\w+$/.exec(query.trim())?.[0];
    const meanLength = sections.reduce((sum, section) => sum + section.words.length, 0) / sections.length;
    const ranked = sections.map((section) => ({section, score: 0}));
    const terms = words.map(counterOf).map((count) => {
      const counts = sections.map((section) => count(section.words));
      const rarity = Math.log(1 + sections.length / (1 + counts.filter((number) => number >= 1).length));
      ranked.forEach((one, index) => {
        const {words: text, headingWords, titleWords} = one.section;
        const inText = 2.2 * counts[index] / (counts[index] + 0.9 + 0.3 * text.length / meanLength);
        one.score += rarity * (inText + 1.5 * Math.min(1, count(headingWords)) + 0.8 * Math.min(1, count(titleWords)));
      });
      return {count, rarity};
    });
    const total = terms.reduce((sum, {rarity}) => sum + rarity, 0);
    for (const term of terms) term.share = term.rarity / total;
    const best = (some, number) => some.sort((a, b) => b.score - a.score).slice(0, number);
    const candidates = best(ranked.filter((one) => one.score > 0), 300);
    for (const one of candidates) {
      const {weight, page, text} = one.section, {share, line} = bestLine(one.section, terms);
      one.line = line;
      one.score *= weight * share ** 2 * (1 + headingShare(one.section, terms) ** 2);
      if (one.section.words.includes(phrase)) one.score *= 1.6;
      // Somebody who types only a flag or a key wants that spelling, and most likely its definition.
      if (name && text.includes(name)) one.score *= page.includes('/reference/') ? 5 : 2;
    }
    return best(candidates, 60);
  }

  // The passage of the text that has the most different words of the query.
  function passage(text, pattern) {
    const hits = [...text.matchAll(pattern)];
    const variety = hits.map(({index}, first) => new Set(hits.slice(first, first + 12)
      .filter((hit) => hit.index < index + 110).map((hit) => hit[0].toLowerCase())).size);
    const best = hits[variety.indexOf(Math.max(...variety))]?.index ?? 0;
    const start = best < 60 ? 0 : text.indexOf(' ', best - 30) + 1;
    return (start ? '… ' : '') + text.slice(start, start + 220);
  }

  // The theme expects a list for each page: the page itself, and its sections that match.
  function search(sections, query) {
    // A name such as --stop-at or network.latency stays one term.
    const all = query.split(/\s+/).map((term) => wordsOf(term).join(' ')).filter(Boolean);
    const telling = all.filter((word) => !FILLERS.has(word));
    const words = (telling.length ? telling : all).map((word) => termOf(word, word === all.at(-1)));
    if (!words.length) return [];
    const pattern = new RegExp(`\\b(${words.map(({any}) => any).join('|').replaceAll(' ', '\\W+')})\\b`, 'gi');
    const marked = (text) => text.split(pattern)
      .map((part, index) => index % 2 ? `<mark data-md-highlight>${part}</mark>` : escaped(part)).join('');
    const pages = new Map();
    for (const {section, score, line} of rank(sections, words, query)) {
      const {page, title, anchor, heading} = section;
      // The theme folds away the sections that score less than their page.
      if (!pages.has(page)) pages.set(page, [{location: page, title: marked(title), text: '', score: 0.8 * score}]);
      pages.get(page).push({location: `${page}#${anchor}`, title: marked(heading), text: marked(passage(line, pattern)),
                            score});
    }
    return [...pages.values()].map((results) => results.map((result) => ({...result, terms: {}})));
  }

  // A page that is a file cannot fetch JSON, so the sections are a script. The first query loads it.
  const src = new URL('../search/sections.js', document.currentScript.src);
  let loaded;
  const load = () => loaded ??= new Promise((onload, onerror) => {
    document.head.append(Object.assign(document.createElement('script'), {src, onload, onerror}));
  }).then(() => window.manualSections.map((section) => ({
    ...section, words: spaced(`${section.heading} ${section.text}`), headingWords: spaced(section.heading),
    titleWords: spaced(section.title), lineWords: section.text.split('\n').map(spaced),
  })));

  const [SETUP, READY, QUERY, RESULT] = [0, 1, 2, 3];
  window.Worker = class extends EventTarget {
    async postMessage({type, data}) {
      const sections = await (type === QUERY && data ? load() : []);
      const answer = type === SETUP ? {type: READY} : {type: RESULT, data: {items: search(sections, data)}};
      this.dispatchEvent(new MessageEvent('message', {data: answer}));
    }
  };
  window.__search = {index: Promise.resolve({config: {lang: []}, docs: []}), transform: (query) => query};
})();
