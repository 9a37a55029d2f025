// The candidates' scores, the leader's lease, bans and predictions, from the facts of picture.cpp.
{
  const factorNames = ['id', 'health', 'uptime', 'load', 'latency', 'reliability', 'resources', 'CPU penalty', 'memory penalty', 'critical boost'];
  const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);
  const factorsOf = (node) => node.fact('factors').map(Number);
  const scoreOf = (node) => sum(factorsOf(node));
  const points = (thousandths) => String(Math.trunc(thousandths / 1000) || +(thousandths / 1000).toFixed(1));
  const percent = (permille) => `${permille / 10} %`;
  const epochOf = (node) => +node.fact('role')[1];
  const isLeader = (node) => node.fact('role')[0] === 'coordinator';
  const bannersOf = (scene, node) => scene.nodes.filter((other) => other.fact('bans').includes(String(node.row + 1)));
  const offencesOf = (scene, node) => [...new Set(scene.nodes.flatMap((other) => other.fact(`caught ${node.row + 1}`).slice(1)))].map((name) => name.replaceAll('_', ' '));
  const line = (title, ...content) => element('p', {}, element('strong', {}, title + ' '), ...content);

  function leaseLine(scene, node) {
    const end = node.fact('lease')[0] * 1e6;
    const holds = end > scene.at;
    if (node.condition) return line('Lease:', `${node.name} led epoch ${epochOf(node)} and is ${node.condition}.` + (holds ? ` Its lease runs out at ${clock(end)}.` : ''));
    const renewed = steps.at[placeOfNumber(node.change('lease')?.order)] ?? scene.at;
    return line('Lease:', holds ? element('meter', {max: end - renewed, value: end - scene.at, 'aria-hidden': 'true'}) : '',
      ` ${node.name} leads epoch ${epochOf(node)}` + (holds ? ` and may act until ${clock(end)}, for ${inWords(end - scene.at)} more. `
        : end ? `, but may not act: its lease ran out at ${clock(end)}. ` : ', but may not act until a quorum grants its lease. '),
      reachTag(scene, node));
  }

  // Each follower judges the heartbeats of its leader.
  function predictionLine(scene, leader) {
    const judges = scene.nodes.filter((node) => !node.condition && node !== leader && +node.fact('role')[2] === leader.row + 1);
    const [worst] = judges.sort((a, b) => b.fact('risk')[0] - a.fact('risk')[0]);
    if (!worst) return line('Prediction:', `no running node follows ${leader.name}.`);
    const [risk, rising] = worst.fact('risk');
    if (+risk === 0) return line('Prediction:', `no follower has predicted a failure of ${leader.name}.`);
    return line('Prediction:', `${worst.name} puts the risk that ${leader.name} fails at ${percent(risk)}${rising === 'none' ? '' : ` (rising: ${rising})`}.`);
  }

  // `then` is the scene in which `winner` won with `score`.
  function whyNotElected(then, winner, score, rival) {
    const earlier = reigns.findLast((reign) => reign.step < then.order);
    const [resignedIn, resignedAt] = rival.fact('resigned').map(Number);
    if (rival.condition) return `was ${rival.condition}`;
    if (!then.linked(rival.row, winner.row)) return `had no link to ${winner.name}`;
    if (bannersOf(then, rival).includes(winner)) return 'was banned';
    if (rival.fact('bad_disk')[0] === '1') return 'had a full or stalled disk';
    if (earlier?.row === rival.row && resignedIn === earlier.term) {
      const alarms = then.nodes.map((node) => node.fact('foresaw').map(Number)).filter(([epoch, id]) => epoch === resignedIn && id === rival.row + 1).map(([, , risk]) => risk);
      return `had resigned at ${clock(resignedAt)}` + (alarms.length ? `, after its failure was predicted with ${percent(Math.max(...alarms))}` : '');
    }
    if (scoreOf(rival) === score && rival.row < winner.row) return 'had the same score then, and a lower ID';
    if (scoreOf(rival) < score) return `had only ${points(scoreOf(rival))} then`;
    const offences = offencesOf(then, rival);
    return offences.length ? `had been caught (${offences.join(', ')})` : 'was running and linked; the trace does not say why it lost';
  }

  function winnerLine(scene, leader) {
    const reign = reigns.findLast(({row, step}) => row === leader.row && step <= scene.order);
    const then = reign && sceneAt({at: reign.from, order: reign.step});
    if (!then?.stretch) return line('Election:', `this page lacks the scores at the time when ${leader.name} won.`);
    const winner = then.nodes[leader.row];
    const score = +(winner.fact('won')[2] ?? scoreOf(winner));
    const rivals = then.nodes.filter((node) => node !== winner && (scoreOf(node) > score || scoreOf(scene.nodes[node.row]) > scoreOf(leader)));
    const won = `${leader.name} won at ${clock(reign.from)} with ${points(score)} points`;
    if (rivals.length === 0) return line('Election:', `${won}, the best score.`);
    const best = (node) => Math.max(scoreOf(node), scoreOf(scene.nodes[node.row]));
    const reasons = rivals.sort((a, b) => best(b) - best(a)).slice(0, 5).map((rival) => `${rival.name} (${points(best(rival))}) ${whyNotElected(then, winner, score, rival)}`);
    return line('Why a lower score won:', `${won}. ${reasons.join('; ')}${rivals.length > 5 ? `; and ${rivals.length - 5} more` : ''}.`);
  }

  // What is taken off lies to the left of the zero line.
  function scoreBar(factors, least, most) {
    const width = (part) => `width: ${(100 * Math.abs(part)) / (most - least || 1)}%`;
    const parts = (sign) => factors.flatMap((part, i) => (Math.sign(part) === sign ? [element('i', {className: `factor${i}`, style: width(part), title: `${factorNames[i]}: ${points(part)}`})] : []));
    return element('div', {className: 'score'}, element('i', {style: width(sum(factors.filter((part) => part < 0)) - least)}), ...parts(-1), element('b'), ...parts(1));
  }

  function scoreTable(scene) {
    const nodes = scene.nodes.toSorted((a, b) => scoreOf(b) - scoreOf(a));
    const used = [...factorNames.keys()].filter((i) => nodes.some((node) => factorsOf(node)[i]));
    const [least, most] = [Math.min, Math.max].map((pick) => pick(...nodes.map((node) => sum(factorsOf(node).map((part) => pick(part, 0))))));
    const rows = nodes.map((node) => {
      const [factors, banners, offences] = [factorsOf(node), bannersOf(scene, node), offencesOf(scene, node)];
      return element('tr', {className: nodeClass(node)},
        element('th', {scope: 'row'}, ...nodeLabel(node, node.fact('role')[0]), banners.length ? tag(`banned by ${banners.length}`, 'bad') : '',
          node.fact('bad_disk')[0] === '1' ? tag('bad disk', 'bad') : '', element('small', {}, offences.length ? `caught: ${offences.join(', ')}` : '')),
        element('td', {className: 'number'}, element('strong', {}, factors.length ? points(scoreOf(node)) : '')),
        element('td', {}, scoreBar(factors, least, most)), ...used.map((i) => element('td', {className: 'number'}, factors.length ? points(factors[i]) : '')));
    });
    return element('div', {className: 'board', tabindex: '0'}, element('table', {},
      element('tr', {}, element('th'), element('th', {className: 'number'}, 'score'), element('th', {}, 'by factor'),
        ...used.map((i) => element('th', {className: 'number legend-cell'}, element('i', {className: `factor${i}`}), factorNames[i]))), ...rows));
  }

  pictures.advanced_bully = {
    title: 'Scores and lease',
    draw(scene) {
      const newest = Math.max(0, ...scene.nodes.map((node) => epochOf(node) || 0));
      const leaders = scene.nodes.filter((node) => isLeader(node) && (!node.condition || epochOf(node) === newest)).sort((a, b) => epochOf(b) - epochOf(a));
      const leader = leaders.find((node) => !node.condition);
      return [
        scoreTable(scene), ...leaders.map((node) => leaseLine(scene, node)),
        ...(leader ? [predictionLine(scene, leader), winnerLine(scene, leader)] : [element('p', {}, tag('no running leader', 'bad'))]),
      ];
    },
  };
}
