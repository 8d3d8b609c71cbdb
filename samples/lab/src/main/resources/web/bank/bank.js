// Asks for the books twice a second, and shows them.
const ASK_EVERY_MS = 500;
const FULL_HEIGHT = 4; // Times the opening balance.

const element = id => document.getElementById(id);
const inDigits = number => number.toLocaleString('en');

/** Changes nothing if it is said already: a screen reader would say it again. */
function tell(state, text) {
  const story = element('story');
  story.dataset.state = state;
  if (story.textContent !== text) story.textContent = text;
}

function showAccounts({ balances, paidIn }) {
  const bars = element('accounts');
  while (bars.children.length < balances.length) bars.append(document.createElement('div'));
  const opening = paidIn / balances.length;
  balances.forEach((balance, place) => {
    const bar = bars.children[place];
    bar.style.height = `${Math.min(100, 100 * balance / opening / FULL_HEIGHT)}%`;
    bar.title = `account-${place + 1}: ${inDigits(balance)}`;
  });
}

function showNews(lines) {
  const list = element('news');
  if (list.firstChild?.textContent === lines[0]) return;
  list.replaceChildren(...lines.map(line => Object.assign(document.createElement('li'), { textContent: line })));
}

function show(books) {
  Object.assign(element('cluster'), { href: books.clusterPage, hidden: false });
  showNews(books.news);
  if (books.counts === 0) return tell('waiting', 'The nodes are starting.');
  for (const figure of ['money', 'transfers', 'kills', 'moves', 'counts']) {
    element(figure).textContent = inDigits(books[figure]);
  }
  showAccounts(books);
  if (books.violation) tell('violated', `This should not be: ${books.violation}.`);
  else tell('good', `${inDigits(books.paidIn)} were paid in, and every count has come to that: no money was lost, and none was made.`);
}

async function ask() {
  try {
    show(await (await fetch('books', { cache: 'no-store' })).json());
  } catch {
    tell('ended', 'The bank has closed; this is how it last stood. Its verdict is in the terminal.');
  }
  setTimeout(ask, ASK_EVERY_MS);
}

ask();
