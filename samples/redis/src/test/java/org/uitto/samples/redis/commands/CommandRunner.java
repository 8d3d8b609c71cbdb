package org.uitto.samples.redis.commands;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.replica.BlockedRequestQueue;
import org.uitto.samples.redis.server.ScatterGather;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.Value;

/**
 * Runs commands without a cluster, as the leader does. Changes are replayed on a second keyspace, as on a follower, and
 * the two must be equal. {@link #checkSnapshot} checks the same for snapshots.
 */
public final class CommandRunner {
    /** A client whose command may block. */
    final class Client {
        private Optional<Reply> reply = Optional.empty();

        /** Returns the last reply, or empty while the client is blocked. */
        Optional<Reply> reply() {
            return reply;
        }

        Client ask(String... command) {
            return ask(bytes(command));
        }

        Client ask(List<Bytes> command) {
            reply = Optional.empty();
            ExecutionContext context = begin();
            Reply answer = context.run(command);
            checkDeclaresItsKeys(command, answer);
            if (answer instanceof Reply.Waiting blocked) {
                waiters.add(this, blocked);
            } else {
                reply = Optional.of(answer);
            }
            database = context.database();
            end(context);
            return this;
        }
    }

    private final CommandTable commands = CommandTable.ofKeyspace();
    private final BlockedRequestQueue<Client> waiters = new BlockedRequestQueue<>();
    private Keyspace state = Keyspace.EMPTY;
    private Keyspace follower = Keyspace.EMPTY;
    private long timeMillis = 1_700_000_000_000L;
    private long seed = 1;
    private int database;

    private static List<Bytes> bytes(String... command) {
        return Arrays.stream(command).map(Bytes::of).toList();
    }

    private ExecutionContext begin() {
        ExecutionContext context = new ExecutionContext(commands, state, timeMillis, seed++);
        context.select(database);
        return context;
    }

    /** A command is routed by the keys that it declares, so it must give the same result without any other key. */
    private void checkDeclaresItsKeys(List<Bytes> arguments, Reply answer) {
        List<Bytes> keys;
        try {
            Command command = commands.of(arguments);
            SortCommands.checkNamesAllKeys(command, arguments);
            if (ScatterGather.COMMANDS.contains(command.name())
                    || command.name().startsWith(InternalCommands.PREFIX)) {
                return;
            }
            keys = command.keys(arguments);
        } catch (RedisError refused) {
            return;
        }
        Keyspace few = state;
        for (Map.Entry<Bytes, Keyspace.Entry> each : state.database(database).entries()) {
            few = keys.contains(each.getKey()) ? few : few.without(database, each.getKey());
        }
        ExecutionContext alone = new ExecutionContext(commands, few, timeMillis, seed - 1);
        alone.select(database);
        assertEquals(answer, alone.run(arguments), () -> arguments + " needs other keys than " + keys);
        assertTrue(
                alone.takeTouched().stream().allMatch(each -> keys.contains(each.key())),
                () -> arguments + " changes other keys than " + keys);
    }

    private void end(ExecutionContext context) {
        waiters.serve(context, (client, reply) -> client.reply = Optional.of(reply));
        if (context.changes().isEmpty()) {
            return;
        }
        ExecutionContext again = new ExecutionContext(commands, follower, timeMillis, seed - 1);
        context.changes().forEach(again::replay);
        follower = again.state();
        state = context.state();
        assertEquals(state, follower);
    }

    /** Runs one command. A command that would block returns its timeout reply. */
    public Reply run(String... command) {
        return run(bytes(command));
    }

    public Reply run(List<Bytes> command) {
        Client client = new Client().ask(command);
        return client.reply.orElseGet(
                () -> requireNonNull(waiters.remove(client)).otherwise());
    }

    /** Runs one command and formats the reply as {@code redis-cli} does without a terminal. */
    public String show(String... command) {
        return show(run(command));
    }

    /** Runs a space-separated command and returns its reply on one line. */
    public String lines(String command) {
        return show(command.split(" ")).replace('\n', ' ');
    }

    public static String show(Reply reply) {
        List<String> lines = new ArrayList<>();
        show(reply, lines);
        return String.join("\n", lines);
    }

    private static void show(Reply reply, List<String> lines) {
        switch (reply) {
            case Reply.Simple simple -> lines.add(simple.text());
            case Reply.Error error -> lines.add(error.text());
            case Reply.Number number -> lines.add(Long.toString(number.value()));
            case Reply.Bulk bulk -> lines.add(bulk.value().toString());
            case Reply.Null _ -> lines.add("");
            case Reply.Real real -> lines.add(Numbers.text(real.value()));
            case Reply.Verbatim verbatim -> lines.add(verbatim.text());
            case Reply.Array array -> array.elements().forEach(each -> show(each, lines));
            case Reply.Map map -> map.elements().forEach(each -> show(each, lines));
            case Reply.Pairs pairs -> pairs.elements().forEach(each -> show(each, lines));
            case Reply.Set set -> set.elements().forEach(each -> show(each, lines));
            default -> throw new AssertionError("Never sent: " + reply);
        }
    }

    /** Returns another client, which may block while others continue. */
    Client client() {
        return new Client();
    }

    Keyspace state() {
        return state;
    }

    CommandRunner advance(long millis) {
        timeMillis += millis;
        return this;
    }

    /** Checks that each value survives a round trip through the snapshot format. */
    public void checkSnapshot() {
        state.database(database).entries().forEach(each -> {
            Value value = each.getValue().value();
            Output output = new Output(64, -1);
            value.kind().write(output, value);
            Input input = new Input(output.toBytes());
            assertEquals(value, value.kind().read(input));
            assertTrue(input.end(), () -> "Unread bytes after the value of " + each.getKey());
        });
    }
}
