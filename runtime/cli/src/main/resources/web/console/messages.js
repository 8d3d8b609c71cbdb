// The durable messages and the due scheduled calls that have not taken effect yet.
import {get} from './api.js';
import {command} from './commands.js';
import {badge, card, className, duration, element, empty, entityLink, error, heading, later, muted, number, stored, table} from './elements.js';
import {fieldsOf, tree} from './json.js';

export function messagesPage() {
  return [heading('Messages'), later(get('messages'), ({groups, limit}) => {
    const unknown = groups.filter(group => group.error);
    const pending = groups.filter(group => group.outbox + group.inbox + group.gaps > 0);
    return [
      unknown.map(group => error(`The messages of ${group.group} are unknown: ${group.error}`)),
      unknown.length + pending.length === 0 && card(null, empty('No durable message is delayed or parked.')),
      pending.length > 0 && card('Backlog', table(['Group', '#Outbox', '#Inbox', '#Parked', '#Oldest'],
        pending.map(group => [group.group, number(group.outbox), number(group.inbox), number(group.parked), duration(group.oldest_ms)]))),
      pending.filter(group => group.problems.length > 0).map(({group, problems, parked}) => card(group,
        parked > 1 && command('Retry all parked', ['messages', 'retry', group]),
        problems.map(each => message(group, each)),
        problems.length >= limit && command(`List more than ${limit}`, ['messages', 'list', group], ['--limit', '1000']))),
    ];
  })];
}

/** Shows a sender or a receiver: an entity, or a single actor. */
function party(address) {
  const [, type, id] = /^entities-([^/]+)\/(.+)$/s.exec(address) ?? [];
  return type ? [`${type} `, entityLink(type, id)] : stored(address);
}

function content({json, text}) {
  const value = json && fieldsOf(json).value;
  return value ? tree(value, 2) : element('div.tree', stored(text));
}

function message(group, {id, kind, sender, receiver, class: name, error: reason}) {
  const isCall = id.startsWith('call:');
  const parties = isCall ? [muted(' scheduled as '), stored(receiver)] : [muted(' from '), party(sender), muted(' to '), party(receiver)];
  return element('article.stack.message',
    element('p', badge(kind === 'parked' || kind === 'gap' ? 'problem' : 'warning', kind), ' ',
      kind !== 'gap' && [element('strong', className(name)), ...parties]),
    element('p.error', reason),
    kind !== 'gap' && !isCall && later(get('message', {group, id}), content),
    (isCall || id.startsWith('in-')) && command('Retry', ['messages', 'retry', group, id]),
    command('Discard (add --yes)', ['messages', 'discard', group, id]));
}
