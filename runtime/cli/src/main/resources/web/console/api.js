// Requests to the console's process.

const SECRET = 'uitto-console-secret';

/** Moves the secret from the link into the storage of this origin, so that other tabs have it and URLs do not. */
function takeSecret() {
  const secret = new URLSearchParams(location.hash.slice(1)).get('secret');
  if (secret) {
    localStorage.setItem(SECRET, secret);
    history.replaceState(null, '', location.pathname + location.search);
  }
  return secret;
}

takeSecret();
addEventListener('hashchange', () => takeSecret() && location.reload());

export const parameters = new URLSearchParams(location.search);

/** Returns a URL with a query. An array repeats its parameter, and null omits it. */
export function url(path, values) {
  const pairs = Object.entries(values).flatMap(([name, value]) => [value ?? []].flat().map(each => [name, each]));
  return `${path}?${new URLSearchParams(pairs)}`;
}

/** With `keepalive`, the request outlasts its page. */
export async function get(name, values = {}, keepalive = false) {
  const headers = {Authorization: `Bearer ${encodeURIComponent(localStorage.getItem(SECRET))}`};
  const response = await fetch(url(`/api/${name}`, values), {headers, keepalive}).catch(() => {
    throw new Error('The console does not respond. Run "uitto console" again, and open its new link.');
  });
  const body = await response.json();
  if (!response.ok) throw new Error(body.error);
  return body;
}
