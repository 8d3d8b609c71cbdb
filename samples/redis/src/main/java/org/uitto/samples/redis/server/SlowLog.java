package org.uitto.samples.redis.server;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;

/**
 * The {@code SLOWLOG} of this node's clients. As in Redis, it measures the execution of a command, during which all others wait, and not
 * replication or blocking. Confined to the {@link RedisServer}'s thread.
 */
final class SlowLog {
    private static final int MAX_ARGUMENTS = 32;
    private static final int MAX_ARGUMENT_BYTES = 128;
    private static final int DEFAULT_COUNT = 10;
    private static final Reply REDACTED = Reply.of("(redacted)");

    /** The parameter {@code slowlog-log-slower-than}; negative to log nothing. */
    long thresholdMicros = 10_000;

    /** The parameter {@code slowlog-max-len}. */
    long maxEntries = 128;

    /** The newest entry is first. */
    private final Deque<Reply> entries = new ArrayDeque<>();

    private long nextId;

    void addTo(LocalCommands all) {
        all.addContainer("slowlog", "admin loading stale");
        all.addSubcommand("slowlog", "get", -2, (_, arguments) -> get(arguments));
        all.addSubcommand("slowlog", "len", 2, (_, _) -> Reply.of(entries.size()));
        all.addSubcommand("slowlog", "reset", 2, (_, _) -> {
            entries.clear();
            return Reply.OK;
        });
    }

    private Reply get(List<Bytes> arguments) {
        if (arguments.size() > 3) {
            throw RedisError.subcommandSyntax(arguments.get(0), arguments.get(1));
        }
        long count = arguments.size() == 2
                ? DEFAULT_COUNT
                : Numbers.isInteger(arguments.get(2)) ? Numbers.integer(arguments.get(2)) : -2;
        if (count < -1) {
            throw new RedisError("ERR count should be greater than or equal to -1");
        }
        return Reply.array(
                entries.stream().limit(count == -1 ? entries.size() : count).toList());
    }

    void record(Client client, Command command, List<Bytes> arguments, long micros) {
        if (thresholdMicros < 0 || micros < thresholdMicros) {
            return;
        }
        entries.addFirst(Reply.array(
                Reply.of(nextId++),
                Reply.of(System.currentTimeMillis() / 1000),
                Reply.of(micros),
                abbreviate(command, arguments),
                Reply.of(client.address),
                Reply.of(client.name)));
        while (entries.size() > maxEntries) {
            entries.removeLast();
        }
    }

    private static Reply abbreviate(Command command, List<Bytes> arguments) {
        boolean hasPassword = command.name().equals("auth") || command.name().equals("hello");
        int shown = arguments.size() > MAX_ARGUMENTS ? MAX_ARGUMENTS - 1 : arguments.size();
        List<Reply> words = new ArrayList<>();
        for (Bytes word : arguments.subList(0, shown)) {
            int more = word.length() - MAX_ARGUMENT_BYTES;
            words.add(
                    hasPassword && !words.isEmpty()
                            ? REDACTED
                            : Reply.of(
                                    more > 0
                                            ? word.slice(0, MAX_ARGUMENT_BYTES)
                                                    .plus(Bytes.of("... (" + more + " more bytes)"))
                                            : word));
        }
        if (shown < arguments.size()) {
            words.add(Reply.of("... (" + (arguments.size() - shown) + " more arguments)"));
        }
        return Reply.array(words);
    }
}
