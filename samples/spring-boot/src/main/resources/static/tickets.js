const $ = id => document.getElementById(id);
const euros = new Intl.NumberFormat(undefined, { style: 'currency', currency: 'EUR' });
const RETRY_MILLIS = 1000;

/** Returns a function that follows a live query, in place of the one before. `view` is dimmed while it is disconnected. */
function follower(view, onResult, onError = () => {}) {
  let source, retry;
  return function follow(url) {
    source?.close();
    clearTimeout(retry);
    view.classList.add('stale');
    source = new EventSource(url);
    source.onmessage = event => {
      view.classList.remove('stale');
      onResult(JSON.parse(event.data));
    };
    source.onerror = () => { // EventSource gives up after an error status, such as 503.
      source.close();
      view.classList.add('stale');
      onError();
      retry = setTimeout(() => follow(url), RETRY_MILLIS);
    };
  };
}

/** Sends a request until its outcome is known. Each one takes effect once, by its key or by its nature. */
async function send(method, url) {
  const headers = { 'Idempotency-Key': crypto.getRandomValues(new Uint32Array(4)).join('-') };
  for (;;) {
    const response = await fetch(url, { method, headers }).catch(() => null);
    const text = await response?.text().catch(() => undefined);
    if (text !== undefined && ![502, 503, 504].includes(response.status)) {
      const body = response.headers.get('Content-Type')?.includes('json') ? JSON.parse(text) : {};
      $('problem').textContent = response.ok ? '' : body.detail ?? `The request has failed with status ${response.status}.`;
      return response.ok ? body : null;
    }
    $('problem').textContent = 'The service is unavailable. Trying again …';
    await new Promise(resolve => setTimeout(resolve, RETRY_MILLIS));
  }
}

// Shows

const followShows = follower($('offers'), ({ offers, next }) => {
  // Rows stay in place, so that an update takes neither the focus nor a click.
  const rows = new Map([...$('shows').rows].map(row => [row.dataset.show, row]));
  rows.forEach((row, show) => offers.some(offer => offer.show === show) || row.remove());
  offers.forEach((offer, index) => {
    const row = rows.get(offer.show) ?? $('shows').insertBefore($('row').content.firstChild.cloneNode(true), $('shows').rows[index] ?? null);
    row.dataset.show = offer.show;
    [offer.show, euros.format(offer.priceCents / 100), offer.free].forEach((text, column) => { row.cells[column].textContent = text; });
    row.querySelector('button').onclick = () => reserve(offer.show);
  });
  $('status').textContent = offers.length > 0 ? '' : 'No show has free seats here.';
  $('next').hidden = !next;
  $('next').onclick = () => showCity(next);
}, () => { $('status').textContent = 'Reconnecting …'; });

function showCity(cursor) {
  $('first').hidden = !cursor;
  followShows(`shows/live?${new URLSearchParams({ city: $('city').value, ...cursor && { cursor } })}`);
}
$('city').oninput = $('first').onclick = () => showCity();
showCity();

// The reservation. Its id is in the address, and so survives a reload.

let isReserving = false;

async function reserve(show) {
  if (isReserving) {
    $('problem').textContent = 'Buy or cancel your reservation first.';
  } else if ($('order').reportValidity()) {
    isReserving = true;
    const order = new URLSearchParams({ customer: $('customer').value, seats: $('seats').value });
    const reserved = await send('POST', `shows/${encodeURIComponent(show)}/reservations?${order}`);
    if (reserved) location.hash = reserved.id;
    else isReserving = false;
  }
}

const path = () => `reservations/${encodeURIComponent(location.hash.slice(1))}`;

const followReservation = follower($('reservation'), held => {
  isReserving = Boolean(held) && !held.isBought;
  const seats = held && `${held.seats} ${held.seats === 1 ? 'seat' : 'seats'} for ${held.show}`;
  $('state').textContent = !held ? 'Your reservation has ended.'
    : held.isBought ? `You have bought ${seats}.`
      : `You have reserved ${seats} until ${new Date(held.until).toLocaleTimeString()}.`;
  $('actions').hidden = !isReserving;
  $('reservation').hidden = false;
});

$('buy').onclick = () => send('PUT', `${path()}/booking`);
$('cancel').onclick = () => send('DELETE', path());
onhashchange = () => location.hash && followReservation(`${path()}/live`);
onhashchange();
