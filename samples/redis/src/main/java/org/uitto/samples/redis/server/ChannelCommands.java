package org.uitto.samples.redis.server;

import com.google.common.collect.Maps;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.commands.Glob;
import org.uitto.samples.redis.commands.SubscriberCounts;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.ReplyWriter;
import org.uitto.samples.redis.types.PubSubBacklog;

/**
 * The pub/sub commands. Subscriptions are local to the client's node; published messages arrive with the replicated
 * state.
 */
final class ChannelCommands {
    static final Set<String> QUERIES = Set.of("pubsub|channels", "pubsub|numpat", "pubsub|numsub");

    private final Map<Bytes, Set<Client>> byChannel = new HashMap<>();
    private final Map<Bytes, Set<Client>> byPattern = new HashMap<>();
    private final SubscriberCounts counts = new SubscriberCounts(
            Maps.transformValues(byChannel, Set::size), Maps.transformValues(byPattern, Set::size));
    private final SubscriptionReporter reporter;

    ChannelCommands(SubscriptionReporter reporter) {
        this.reporter = reporter;
    }

    void addTo(LocalCommands all) {
        String flags = "pubsub noscript loading stale";
        all.add("subscribe", -2, flags, (client, names) -> subscribe(client, names, client.channels, byChannel));
        all.add("psubscribe", -2, flags, (client, names) -> subscribe(client, names, client.patterns, byPattern));
        all.add("unsubscribe", -1, flags, (client, names) -> unsubscribe(client, names, client.channels, byChannel));
        all.add("punsubscribe", -1, flags, (client, names) -> unsubscribe(client, names, client.patterns, byPattern));
        all.addContainer("pubsub", "pubsub loading stale");
        LocalCommands.Body query = (_, arguments) -> SubscriberCounts.query(List.of(counts), arguments, Glob::new);
        all.addSubcommand("pubsub", "channels", -2, query);
        all.addSubcommand("pubsub", "numpat", 2, query);
        all.addSubcommand("pubsub", "numsub", -2, query);
        all.addSubcommand("pubsub", "shardchannels", -2, (_, _) -> Reply.EMPTY_ARRAY);
        all.addSubcommand(
                "pubsub", "shardnumsub", -2, (_, names) -> SubscriberCounts.query(List.of(), names, Glob::new));
    }

    /** Returns whether the command subscribes or unsubscribes. */
    static boolean isSubscribing(Command command) {
        return command.name().endsWith("subscribe");
    }

    private Reply subscribe(Client client, List<Bytes> arguments, Set<Bytes> own, Map<Bytes, Set<Client>> all) {
        List<Reply> replies = new ArrayList<>();
        for (Bytes name : arguments.subList(1, arguments.size())) {
            own.add(name);
            reporter.onChanged(name);
            all.computeIfAbsent(name, _ -> new LinkedHashSet<>()).add(client);
            replies.add(confirmation(client, arguments.getFirst(), Reply.of(name)));
        }
        return concatenate(client, replies);
    }

    private Reply unsubscribe(Client client, List<Bytes> arguments, Set<Bytes> own, Map<Bytes, Set<Client>> all) {
        List<Bytes> names = arguments.size() > 1 ? arguments.subList(1, arguments.size()) : List.copyOf(own);
        List<Reply> replies = new ArrayList<>();
        for (Bytes name : names) {
            own.remove(name);
            remove(client, name, all);
            replies.add(confirmation(client, arguments.getFirst(), Reply.of(name)));
        }
        return concatenate(
                client, replies.isEmpty() ? List.of(confirmation(client, arguments.getFirst(), Reply.NULL)) : replies);
    }

    private void remove(Client client, Bytes name, Map<Bytes, Set<Client>> all) {
        reporter.onChanged(name);
        all.computeIfPresent(name, (_, clients) -> clients.remove(client) && clients.isEmpty() ? null : clients);
    }

    private static Reply confirmation(Client client, Bytes command, Reply name) {
        return new Reply.Push(
                List.of(Reply.of(command.toString().toLowerCase(Locale.ROOT)), name, Reply.of(client.subscriptions())));
    }

    /** Concatenates the replies, one per channel or pattern. */
    private static Reply concatenate(Client client, List<Reply> replies) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        replies.forEach(
                reply -> all.writeBytes(ReplyWriter.write(reply, client.isResp3).shared()));
        return new Reply.Encoded(Bytes.wrap(all.toByteArray()));
    }

    /** Removes all subscriptions of a client. */
    void unsubscribeAll(Client client) {
        client.channels.forEach(name -> remove(client, name, byChannel));
        client.patterns.forEach(name -> remove(client, name, byPattern));
        client.channels.clear();
        client.patterns.clear();
    }

    /** Returns a live view of this node's subscriptions. */
    SubscriberCounts counts() {
        return counts;
    }

    /** Queues a message, and adds its recipients to {@code receivers}. */
    void deliver(PubSubBacklog.Message message, Set<Client> receivers) {
        Reply channel = Reply.of(message.channel());
        Reply content = Reply.of(message.content());
        Set<Client> subscribers = byChannel.getOrDefault(message.channel(), Set.of());
        push(List.of(Reply.of("message"), channel, content), subscribers, receivers);
        byPattern.forEach((pattern, clients) -> {
            try {
                if (new Glob(pattern).matches(message.channel())) {
                    push(List.of(Reply.of("pmessage"), Reply.of(pattern), channel, content), clients, receivers);
                }
            } catch (RedisError tooSlow) {
                clients.forEach(client -> client.closeWith(tooSlow.reply()));
                receivers.addAll(clients);
            }
        });
    }

    /** The clients of each protocol version share one copy of the message. */
    private static void push(List<Reply> message, Set<Client> clients, Set<Client> receivers) {
        Map<Boolean, Reply> encoded = new HashMap<>();
        for (Client client : clients) {
            client.push(encoded.computeIfAbsent(
                    client.isResp3, isResp3 -> new Reply.Encoded(ReplyWriter.write(new Reply.Push(message), isResp3))));
            receivers.add(client);
        }
    }
}
