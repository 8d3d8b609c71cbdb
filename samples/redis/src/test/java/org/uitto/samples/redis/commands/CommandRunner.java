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
import org.uitto.samples.redis.replica.Waiters;
import org.uitto.samples.redis.server.ScatterGather;
import org.uitto.samples.redis.types.Keyspace;
import org.uitto.samples.redis.types.Value;

/**
 * Runs commands without a cluster, as the leader does. What has changed is run again on a second keyspace, as a follower does, and both
 * must come out equal; so must what a snapshot holds.
 */
public final class CommandRunner {
    /** A client whose command may wait. */
    final class Client {
        private Optional<Reply> reply = Optional.empty();

        /** What it was answered last; empty while it waits. */
        Optional<Reply> reply() {
            return reply;
        }

        Client ask(String... command) {
            return ask(bytes(command));
        }

        Client ask(List<Bytes> command) {
            reply = Optional.empty();
            ExecutionContext turn = begin();
            Reply answer = turn.run(command);
            checkNamesItsKeys(command, answer);
            if (answer instanceof Reply.Waiting question) {
                waiters.add(this, question);
            } else {
                reply = Optional.of(answer);
            }
            end(turn);
            return this;
        }
    }

    private final CommandTable commands = CommandTable.ofKeyspace();
    private final Waiters<Client> waiters = new Waiters<>();
    private Keyspace state = Keyspace.EMPTY;
    private Keyspace follower = Keyspace.EMPTY;
    private long timeMillis = 1_700_000_000_000L;
    private long seed = 1;

    private static List<Bytes> bytes(String... command) {
        return Arrays.stream(command).map(Bytes::of).toList();
    }

    private ExecutionContext begin() {
        return new ExecutionContext(commands, state, timeMillis, seed++);
    }

    /** A command goes to the group of the keys that it names: so it must come to the same without any other. */
    private void checkNamesItsKeys(List<Bytes> arguments, Reply answer) {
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
        for (Map.Entry<Bytes, Keyspace.Entry> each : state.entries()) {
            few = keys.contains(each.getKey()) ? few : few.without(each.getKey());
        }
        ExecutionContext alone = new ExecutionContext(commands, few, timeMillis, seed - 1);
        assertEquals(answer, alone.run(arguments), () -> arguments + " needs other keys than " + keys);
        assertTrue(keys.containsAll(alone.takeTouched()), () -> arguments + " changes other keys than " + keys);
    }

    private void end(ExecutionContext turn) {
        waiters.serve(turn, (client, reply) -> client.reply = Optional.of(reply));
        if (turn.changes().isEmpty()) {
            return;
        }
        ExecutionContext again = new ExecutionContext(commands, follower, timeMillis, seed - 1);
        turn.changes().forEach(again::replay);
        follower = again.state();
        state = turn.state();
        assertEquals(state, follower);
    }

    /** The answer of one command; one that would wait gets what it would at its end. */
    public Reply run(String... command) {
        return run(bytes(command));
    }

    public Reply run(List<Bytes> command) {
        Client client = new Client().ask(command);
        return client.reply.orElseGet(
                () -> requireNonNull(waiters.remove(client)).otherwise());
    }

    /** The same as text, as {@code redis-cli} shows it without a terminal. */
    public String show(String... command) {
        return show(run(command));
    }

    /** What {@code command}, whose words have blanks between them, is answered, in one line. */
    public String lines(String command) {
        return show(command.split(" ")).replace('\n', ' ');
    }

    public static String show(Reply reply) {
        List<String> lines = new ArrayList<>();
        show(reply, lines);
        return String.join("\n", lines);
    }

    private static void show(Reply reply, List<String> lines) {
        if (reply instanceof Reply.Simple simple) {
            lines.add(simple.text());
        } else if (reply instanceof Reply.Error error) {
            lines.add(error.text());
        } else if (reply instanceof Reply.Number number) {
            lines.add(Long.toString(number.value()));
        } else if (reply instanceof Reply.Bulk bulk) {
            lines.add(bulk.value().toString());
        } else if (reply instanceof Reply.Null) {
            lines.add("");
        } else if (reply instanceof Reply.Real real) {
            lines.add(Numbers.text(real.value()));
        } else if (reply instanceof Reply.Verbatim verbatim) {
            lines.add(verbatim.text());
        } else if (reply instanceof Reply.Array array) {
            array.elements().forEach(each -> show(each, lines));
        } else if (reply instanceof Reply.Map map) {
            map.elements().forEach(each -> show(each, lines));
        } else if (reply instanceof Reply.Pairs pairs) {
            pairs.elements().forEach(each -> show(each, lines));
        } else if (reply instanceof Reply.Set set) {
            set.elements().forEach(each -> show(each, lines));
        } else {
            throw new AssertionError("Never sent: " + reply);
        }
    }

    /** Another client, which may wait while others go on. */
    Client client() {
        return new Client();
    }

    CommandRunner advance(long millis) {
        timeMillis += millis;
        return this;
    }

    /** Writes each value as a snapshot does, and reads it back. */
    public void checkSnapshot() {
        state.entries().forEach(each -> {
            Value value = each.getValue().value();
            Output output = new Output(64, -1);
            value.kind().write(output, value);
            Input input = new Input(output.toBytes());
            assertEquals(value, value.kind().read(input));
            assertTrue(input.end(), () -> "There is more of " + each.getKey());
        });
    }
}
