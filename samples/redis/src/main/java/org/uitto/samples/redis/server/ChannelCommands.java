package org.uitto.samples.redis.server;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.commands.Glob;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.ReplyWriter;
import org.uitto.samples.redis.types.PubSubBacklog;

/**
 * The pub/sub commands. Subscriptions are local to the client's node; published messages arrive with the replicated
 * state.
 */
final class ChannelCommands {
    private final Map<Bytes, Set<Client>> byChannel = new HashMap<>();
    private final Map<Bytes, Set<Client>> byPattern = new HashMap<>();

    void addTo(LocalCommands all) {
        String flags = "pubsub noscript loading stale";
        all.add("subscribe", -2, flags, (client, names) -> subscribe(client, names, client.channels, byChannel));
        all.add("psubscribe", -2, flags, (client, names) -> subscribe(client, names, client.patterns, byPattern));
        all.add("unsubscribe", -1, flags, (client, names) -> unsubscribe(client, names, client.channels, byChannel));
        all.add("punsubscribe", -1, flags, (client, names) -> unsubscribe(client, names, client.patterns, byPattern));
        all.addContainer("pubsub", "pubsub loading stale");
        all.addSubcommand("pubsub", "channels", -2, (client, arguments) -> {
            Glob pattern = new Glob(arguments.size() > 2 ? arguments.get(2) : Bytes.of("*"));
            return Reply.bulks(
                    byChannel.keySet().stream().filter(pattern::matches).toList());
        });
        all.addSubcommand("pubsub", "numpat", 2, (client, arguments) -> Reply.of(byPattern.size()));
        all.addSubcommand("pubsub", "numsub", -2, (client, names) -> count(names, byChannel));
        all.addSubcommand("pubsub", "shardchannels", -2, (client, arguments) -> Reply.EMPTY_ARRAY);
        all.addSubcommand("pubsub", "shardnumsub", -2, (client, names) -> count(names, Map.of()));
    }

    /** Returns whether the command subscribes or unsubscribes. */
    static boolean isSubscribing(Command command) {
        return command.name().endsWith("subscribe");
    }

    private static Reply subscribe(Client client, List<Bytes> arguments, Set<Bytes> own, Map<Bytes, Set<Client>> all) {
        List<Reply> replies = new ArrayList<>();
        for (Bytes name : arguments.subList(1, arguments.size())) {
            own.add(name);
            all.computeIfAbsent(name, n -> new LinkedHashSet<>()).add(client);
            replies.add(confirmation(client, arguments.get(0), Reply.of(name)));
        }
        return concatenate(client, replies);
    }

    private static Reply unsubscribe(
            Client client, List<Bytes> arguments, Set<Bytes> own, Map<Bytes, Set<Client>> all) {
        List<Bytes> names = arguments.size() > 1 ? arguments.subList(1, arguments.size()) : List.copyOf(own);
        List<Reply> replies = new ArrayList<>();
        for (Bytes name : names) {
            own.remove(name);
            remove(client, name, all);
            replies.add(confirmation(client, arguments.get(0), Reply.of(name)));
        }
        return concatenate(
                client, replies.isEmpty() ? List.of(confirmation(client, arguments.get(0), Reply.NULL)) : replies);
    }

    private static void remove(Client client, Bytes name, Map<Bytes, Set<Client>> all) {
        all.computeIfPresent(name, (n, clients) -> clients.remove(client) && clients.isEmpty() ? null : clients);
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

    /** Returns the number of this node's subscriptions that match {@code channel}. */
    long receivers(Bytes channel) {
        long receivers = byChannel.getOrDefault(channel, Set.of()).size();
        for (Map.Entry<Bytes, Set<Client>> each : byPattern.entrySet()) {
            receivers +=
                    new Glob(each.getKey()).matches(channel) ? each.getValue().size() : 0;
        }
        return receivers;
    }

    /** Delivers a message and returns its recipients. */
    Collection<Client> deliver(PubSubBacklog.Message message) {
        Set<Client> receivers = new LinkedHashSet<>();
        Reply channel = Reply.of(message.channel());
        Reply content = Reply.of(message.content());
        for (Client client : byChannel.getOrDefault(message.channel(), Set.of())) {
            client.push(new Reply.Push(List.of(Reply.of("message"), channel, content)));
            receivers.add(client);
        }
        for (Map.Entry<Bytes, Set<Client>> each : byPattern.entrySet()) {
            if (new Glob(each.getKey()).matches(message.channel())) {
                Reply pattern = Reply.of(each.getKey());
                for (Client client : each.getValue()) {
                    client.push(new Reply.Push(List.of(Reply.of("pmessage"), pattern, channel, content)));
                    receivers.add(client);
                }
            }
        }
        return receivers;
    }

    private static Reply count(List<Bytes> arguments, Map<Bytes, Set<Client>> all) {
        List<Reply> counts = new ArrayList<>();
        for (Bytes name : arguments.subList(2, arguments.size())) {
            counts.add(Reply.of(name));
            counts.add(Reply.of(all.getOrDefault(name, Set.of()).size()));
        }
        return Reply.array(counts);
    }

    int patterns() {
        return byPattern.size();
    }

    int channels() {
        return byChannel.size();
    }
}
