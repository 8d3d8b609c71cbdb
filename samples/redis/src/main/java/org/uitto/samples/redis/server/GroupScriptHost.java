package org.uitto.samples.redis.server;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.commands.SortCommands;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.scripting.RunningScripts;
import org.uitto.samples.redis.scripting.ScriptHost;
import org.uitto.samples.redis.scripting.ScriptLimits;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.server.ServiceSettings;

/** Gives the scripts of one group access to those parts of the server that any thread may read. */
record GroupScriptHost(RedisServer server, RedisSettings settings, int group) implements ScriptHost {
    /** A request times out after 6 s, see {@code redis-node.conf}. */
    private static final Duration MAX_TIME_LIMIT = Duration.ofSeconds(5);

    private static final long MIB = 1024 * 1024;

    /** @throws SettingsRefused if a limit is out of range */
    static ScriptLimits readLimits(ServiceSettings all) {
        long memoryBytes = all.bytes("scripts.memory-limit", MIB, 1024 * MIB);
        return new ScriptLimits(
                timeLimit(all), Math.min(memoryBytes, Runtime.getRuntime().maxMemory() / 10));
    }

    private static Duration timeLimit(ServiceSettings all) {
        String path = all.path("scripts.time-limit");
        Duration limit = all.settings().getDuration(path);
        if (limit.toMillis() < 1 || limit.compareTo(MAX_TIME_LIMIT) > 0) {
            throw new SettingsRefused(
                    all.location(path) + "it must be from 1 ms to " + MAX_TIME_LIMIT.toSeconds() + " s.");
        }
        return limit;
    }

    @Override
    public CommandTable commands() {
        return server.commands();
    }

    @Override
    public ScriptLimits limits() {
        return settings.scripts();
    }

    @Override
    public RunningScripts running() {
        return server.runningScripts();
    }

    @Override
    public boolean isCluster() {
        return server.cluster().isCluster();
    }

    @Override
    public boolean ownsKeys(Command command, List<Bytes> arguments) {
        Slots slots = settings.slots();
        if (slots.groups() == 1) {
            return true;
        }
        SortCommands.checkNamesAllKeys(command, arguments);
        return !ScatterGather.COMMANDS.contains(command.name())
                && command.keys(arguments).stream().allMatch(key -> slots.groupOf(Slots.of(key)) == group);
    }

    @Override
    public @Nullable Bytes sourceInOtherGroups(Bytes digest) {
        return IntStream.range(0, settings.slots().groups())
                .filter(other -> other != group)
                .mapToObj(other -> server.store().latest(other).scripts().source(digest))
                .filter(Objects::nonNull)
                .findAny()
                .orElse(null);
    }

    @Override
    public Reply time() {
        return server.clock().time();
    }
}
