// Polls the results twice a second and shows them.
const POLL_MILLIS = 500;
const FULL_HEIGHT = 4; // As a multiple of the opening balance.

const element = id => document.getElementById(id);
const formatNumber = number => number.toLocaleString('en');

/** Sets the summary. Unchanged text is left alone, or a screen reader would announce it again. */
function showSummary(state, text) {
  const summary = element('summary');
  summary.dataset.state = state;
  if (summary.textContent !== text) summary.textContent = text;
}

function showAccounts({ balances, paidIn }) {
  const bars = element('accounts');
  while (bars.children.length < balances.length) bars.append(document.createElement('div'));
  const opening = paidIn / balances.length;
  balances.forEach((balance, index) => {
    const bar = bars.children[index];
    bar.style.height = `${Math.min(100, 100 * balance / opening / FULL_HEIGHT)}%`;
    bar.title = `account-${index + 1}: ${formatNumber(balance)}`;
  });
}

function showEvents(lines) {
  const list = element('events');
  if (list.firstChild?.textContent === lines[0]) return;
  list.replaceChildren(...lines.map(line => Object.assign(document.createElement('li'), { textContent: line })));
}

function show(results) {
  Object.assign(element('cluster'), { href: results.clusterPage, hidden: false });
  showEvents(results.news);
  if (results.counts === 0) return showSummary('waiting', 'The nodes are starting.');
  for (const figure of ['money', 'transfers', 'kills', 'moves', 'counts']) {
    element(figure).textContent = formatNumber(results[figure]);
  }
  showAccounts(results);
  if (results.violation) showSummary('violated', `Invariant violated: ${results.violation}.`);
  else showSummary('good', `Every audit matched the ${formatNumber(results.paidIn)} deposited: no money was lost or created.`);
}

async function poll() {
  try {
    show(await (await fetch('books', { cache: 'no-store' })).json());
  } catch {
    showSummary('ended', 'The run has ended, and these are its last results. The verdict is in the terminal.');
  }
  setTimeout(poll, POLL_MILLIS);
}

poll();
