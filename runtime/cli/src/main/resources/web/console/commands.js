// The commands that pages offer for copying.
import {get} from './api.js';
import {INVISIBLE, element, muted} from './elements.js';

let session;

export async function loadSession() {
  session = await get('session');
  return session;
}

/** Quotes a word for a POSIX shell. Invisible characters become escapes, because a terminal would interpret them. */
function quote(word) {
  if (/^[\w./:@-][\w./:@=+-]*$/.test(word)) return word;
  const escape = text => [...new TextEncoder().encode(text)].map(byte => `\\x${byte.toString(16).padStart(2, '0')}`).join('');
  return `'${word.replaceAll("'", "'\\''").replace(INVISIBLE, each => `'$'${escape(each)}''`)}'`;
}

/** Shows the command `name`. An operand that looks like an option is put after "--". */
export function command(label, [name, ...operands], options = []) {
  if ([...operands, ...options].some(word => word.includes('\0'))) {
    return muted(`${label}: a shell cannot pass the character U+0000.`);
  }
  const all = [...options, ...session.options];
  const rest = operands.some(word => word.startsWith('-')) ? [...all, '--', ...operands] : [...operands, ...all];
  const code = element('code', [...session.program, name, ...rest].map(quote).join(' '));
  const button = element('button.button', {
    title: `Copy the command: ${label}`,
    'aria-live': 'polite',
    blur: () => button.textContent = 'Copy',
    click: () => navigator.clipboard.writeText(code.textContent)
      .then(() => button.textContent = 'Copied', () => getSelection().selectAllChildren(code)),
  }, 'Copy');
  return element('div.command', muted(label), code, button);
}
