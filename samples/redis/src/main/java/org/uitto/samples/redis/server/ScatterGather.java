package org.uitto.samples.redis.server;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.commands.InternalCommands;
import org.uitto.samples.redis.commands.Scan;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.EncodedReplies;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.ReplyWriter;
import org.uitto.samples.redis.replica.Request;

/**
 * Executes keyspace-wide commands when there are several groups, by querying each group and merging the replies.
 * Cluster clients send such reads to every master, so a node covers only the groups that it is the master of.
 *
 * <p>Confined to the {@link RedisServer}'s thread.
 */
public final class ScatterGather {
    public static final Set<String> COMMANDS = Set.of(
            "dbsize",
            "keys",
            "scan",
            "randomkey",
            "flushall",
            "flushdb",
            "script|load",
            "script|flush",
            InternalCommands.CONFIG_SET);

    /** The low bits of a cursor are the hash within a group; the high bits are the group. */
    private static final int CURSOR_BITS = 32;

    private final Slots slots;
    private final ClusterView cluster;
    private final PendingRequests requests;

    ScatterGather(Slots slots, ClusterView cluster, PendingRequests requests) {
        this.slots = slots;
        this.cluster = cluster;
        this.requests = requests;
    }

    boolean handles(Command command) {
        return slots.groups() > 1 && COMMANDS.contains(command.name());
    }

    /** @param arguments the command that each group runs */
    void execute(Client client, Command command, List<Bytes> arguments) {
        switch (command.name()) {
            case "dbsize" -> gather(client, cluster.localGroups(), arguments, true, ScatterGather::sum);
            case "keys" -> gather(client, cluster.localGroups(), arguments, true, ScatterGather::join);
            case "randomkey" -> gather(client, cluster.localGroups(), arguments, true, ScatterGather::any);
            case "scan" -> scan(client, arguments);
            default ->
                gather(
                        client,
                        IntStream.range(0, slots.groups()).boxed().toList(),
                        arguments,
                        false,
                        all -> new Reply.Encoded(all.getFirst()));
        }
    }

    /** @param merge combines the groups' replies; if one is an error, that error is the reply instead */
    private void gather(
            Client client,
            List<Integer> groups,
            List<Bytes> arguments,
            boolean isReading,
            Function<List<Bytes>, Reply> merge) {
        List<PendingRequest> parts = new ArrayList<>();
        for (int group : groups) {
            PendingRequest part =
                    requests.send(client, group, Request.Kind.COMMAND, List.of(arguments), List.of(), isReading);
            part.isSilent = true;
            parts.add(part);
        }
        PendingRequest merged = client.add(null);
        merged.whenFirst = () -> {
            List<Bytes> replies = parts.stream()
                    .map(part -> ReplyWriter.write(Objects.requireNonNull(part.reply), part.isResp3))
                    .toList();
            merged.reply = replies.stream()
                    .filter(EncodedReplies::isError)
                    .findFirst()
                    .<Reply>map(Reply.Encoded::new)
                    .orElseGet(() -> merge.apply(replies));
        };
    }

    private static Reply sum(List<Bytes> numbers) {
        return Reply.of(numbers.stream().mapToLong(EncodedReplies::number).sum());
    }

    private static Reply join(List<Bytes> arrays) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        long count = arrays.stream().mapToLong(EncodedReplies::number).sum();
        all.writeBytes(Bytes.of("*" + count + "\r\n").shared());
        arrays.forEach(array -> all.writeBytes(EncodedReplies.rest(array).shared()));
        return new Reply.Encoded(Bytes.wrap(all.toByteArray()));
    }

    private static Reply any(List<Bytes> keys) {
        List<Bytes> found =
                keys.stream().filter(key -> !EncodedReplies.rest(key).isEmpty()).toList();
        return found.isEmpty()
                ? Reply.NULL
                : new Reply.Encoded(found.get(ThreadLocalRandom.current().nextInt(found.size())));
    }

    /** Scans the groups in order. A group whose leader changes during the scan is still scanned to its end. */
    private void scan(Client client, List<Bytes> arguments) {
        long cursor = Scan.cursor(arguments.get(1));
        long group = cursor == 0 ? cluster.localGroups().getFirst() : cursor >>> CURSOR_BITS;
        if (group >= slots.groups()) {
            throw new RedisError("ERR invalid cursor");
        }
        List<Bytes> within = new ArrayList<>(arguments);
        within.set(1, Bytes.of(Integer.toUnsignedLong((int) cursor)));
        gather(client, List.of((int) group), within, true, replies -> {
            Bytes cursorAndKeys = EncodedReplies.rest(EncodedReplies.rest(replies.getFirst()));
            long next = Scan.cursor(EncodedReplies.line(cursorAndKeys));
            return Reply.array(
                    Reply.of(Bytes.of(next == 0 ? nextGroupCursor(group) : group << CURSOR_BITS | next)),
                    new Reply.Encoded(EncodedReplies.rest(cursorAndKeys)));
        });
    }

    private long nextGroupCursor(long group) {
        return cluster.localGroups().stream()
                .filter(other -> other > group)
                .mapToLong(other -> (long) other << CURSOR_BITS)
                .findFirst()
                .orElse(0);
    }
}
