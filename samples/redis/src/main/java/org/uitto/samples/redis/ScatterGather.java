package org.uitto.samples.redis;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The commands about all keys, where these are in several groups: each group is asked, and the replies are put together. Clients of a
 * cluster send those that read to every master, so a node answers for the groups that it is the master of.
 *
 * <p>Belongs to the {@link RedisServer}.
 */
final class ScatterGather {
    static final Set<String> COMMANDS =
            Set.of("dbsize", "keys", "scan", "randomkey", "flushall", "flushdb", StoreCommands.CONFIG_SET);

    /** A cursor within a group is a hash of so many bits; above them is the group. */
    private static final int CURSOR_BITS = 32;

    private final Slots slots;
    private final ClusterView cluster;
    private final PendingRequests questions;

    ScatterGather(Slots slots, ClusterView cluster, PendingRequests questions) {
        this.slots = slots;
        this.cluster = cluster;
        this.questions = questions;
    }

    boolean isFor(Command command) {
        return slots.groups() > 1 && COMMANDS.contains(command.name());
    }

    /** @param arguments what each group is to run */
    void ask(Client client, Command command, List<Bytes> arguments) {
        switch (command.name()) {
            case "dbsize" -> gather(client, cluster.localGroups(), arguments, true, ScatterGather::sum);
            case "keys" -> gather(client, cluster.localGroups(), arguments, true, ScatterGather::join);
            case "randomkey" -> gather(client, cluster.localGroups(), arguments, true, ScatterGather::any);
            case "scan" -> scan(client, arguments);
            default ->
                gather(client, IntStream.range(0, slots.groups()).boxed().toList(), arguments, false, all -> Reply.OK);
        }
    }

    /** @param whole makes the reply of those of the groups, unless one is an error: then that is it */
    private void gather(
            Client client,
            List<Integer> groups,
            List<Bytes> arguments,
            boolean isReading,
            Function<List<Bytes>, Reply> whole) {
        List<PendingRequest> parts = new ArrayList<>();
        for (int group : groups) {
            PendingRequest part =
                    questions.send(client, group, Request.Kind.COMMAND, List.of(arguments), List.of(), isReading);
            part.isSilent = true;
            parts.add(part);
        }
        PendingRequest question = new PendingRequest(client);
        question.whenFirst = () -> {
            List<Bytes> replies = parts.stream()
                    .map(part -> Objects.requireNonNull(part.reply))
                    .toList();
            question.reply = replies.stream()
                    .filter(EncodedReplies::isError)
                    .findFirst()
                    .orElseGet(() -> ReplyWriter.write(whole.apply(replies), client.isResp3));
        };
        client.pending.add(question);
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

    /** One group after another. One that another node has come to lead meanwhile is still scanned to its end. */
    private void scan(Client client, List<Bytes> arguments) {
        long cursor = Scan.cursor(arguments.get(1));
        long group = cursor == 0 ? cluster.localGroups().get(0) : cursor >>> CURSOR_BITS;
        if (group >= slots.groups()) {
            throw new RedisError("ERR invalid cursor");
        }
        List<Bytes> within = new ArrayList<>(arguments);
        within.set(1, Bytes.of(Integer.toUnsignedLong((int) cursor)));
        gather(client, List.of((int) group), within, true, replies -> {
            Bytes cursorAndKeys = EncodedReplies.rest(EncodedReplies.rest(replies.get(0)));
            long next = Scan.cursor(EncodedReplies.line(cursorAndKeys));
            return Reply.array(
                    Reply.of(Bytes.of(next == 0 ? cursorBehind(group) : group << CURSOR_BITS | next)),
                    new Reply.Encoded(EncodedReplies.rest(cursorAndKeys)));
        });
    }

    private long cursorBehind(long group) {
        return cluster.localGroups().stream()
                .filter(other -> other > group)
                .mapToLong(other -> (long) other << CURSOR_BITS)
                .findFirst()
                .orElse(0);
    }
}
