package org.uitto.samples.redis.scripting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.commands.Environment;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.ReplyWriter;
import org.uitto.samples.redis.types.Keyspace;

/** Runs scripts as the leader does, and checks that a follower without an interpreter reaches the same state. */
final class ScriptRunner implements ScriptHost, Environment {
    static final ScriptLimits GENEROUS = new ScriptLimits(Duration.ofSeconds(60), 64 << 20);

    boolean isVersion3 = true;
    boolean isFull;
    boolean isResp3;

    private final ScriptLimits limits;
    private final RunningScripts running = new RunningScripts();
    private final CommandTable followerCommands = CommandTable.ofKeyspace();
    private final CommandTable leaderCommands = CommandTable.ofKeyspace();
    private final CommandTable serverCommands = CommandTable.ofKeyspace();
    private Keyspace state = Keyspace.EMPTY;
    private long seed;

    ScriptRunner(ScriptLimits limits) {
        this.limits = limits;
        ScriptCommands.addTo(leaderCommands, this);
        ScriptCommands.addTo(serverCommands, this);
        List.of("ping", "echo", "time").forEach(name -> serverCommands.add(name, -1, "fast", 0, 0, 0, _ -> Reply.NULL));
    }

    String eval(String script) {
        return run("EVAL", script, "0");
    }

    /** Returns the encoded reply, with a space for each line break and other unprintable bytes in hexadecimal. */
    String run(String... command) {
        return runBatch(List.of(List.of(command))).getFirst();
    }

    /** Returns a context whose changes are not kept. */
    ExecutionContext newBatch() {
        return new ExecutionContext(leaderCommands, state, 1_700_000_000_000L, ++seed, this);
    }

    List<String> runBatch(List<List<String>> commands) {
        ExecutionContext leader = newBatch();
        leader.useResp3(isResp3);
        List<String> replies = new ArrayList<>();
        for (List<String> command : commands) {
            replies.add(show(
                    ReplyWriter.write(leader.run(command.stream().map(Bytes::of).toList()), isResp3)));
        }
        ExecutionContext follower = new ExecutionContext(followerCommands, state, leader.nowMillis(), seed, this);
        leader.changes().forEach(follower::replay);
        assertEquals(leader.state(), follower.state());
        state = follower.state();
        return replies;
    }

    private static String show(Bytes reply) {
        StringBuilder text = new StringBuilder();
        for (char each :
                LuaStrings.text(LuaStrings.of(reply)).replace("\r\n", " ").toCharArray()) {
            text.append(each >= ' ' && each < 127 ? String.valueOf(each) : "\\x%02x".formatted((int) each));
        }
        return text.toString().stripTrailing().replaceAll(" script: [0-9a-f]{40},", ",");
    }

    Keyspace state() {
        return state;
    }

    @Override
    public CommandTable commands() {
        return serverCommands;
    }

    @Override
    public ScriptLimits limits() {
        return limits;
    }

    @Override
    public RunningScripts running() {
        return running;
    }

    @Override
    public boolean isCluster() {
        return false;
    }

    @Override
    public boolean ownsKeys(Command command, List<Bytes> arguments) {
        return true;
    }

    @Override
    public @Nullable Bytes sourceInOtherGroups(Bytes digest) {
        return null;
    }

    @Override
    public boolean isVersion3() {
        return isVersion3;
    }

    @Override
    public boolean isFull(Keyspace current) {
        return isFull;
    }

    @Override
    public Reply time() {
        return Reply.bulks(List.of(Bytes.of(1_700_000_000), Bytes.of(0)));
    }
}
