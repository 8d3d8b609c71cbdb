package org.uitto.samples;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.kv.KeyedStore;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.terminal.LinePrinter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code kv}: reads the keyed store of a running cluster, or changes it. */
@Command(
        name = "kv",
        description = "Reads the keyed store of a running cluster (node --actor kv), or changes it.",
        synopsisSubcommandLabel = "(get | put | append | cas | delete | list)")
final class KvCommand {
    private static final String KEY = "The key, of 1 to " + KeyedStore.MAX_KEY_CHARACTERS + " characters.";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--config", paramLabel = "FILE", scope = ScopeType.INHERIT, description = ClusterAsk.CONFIG)
    private @Nullable Path config;

    @Option(
            names = "--timeout",
            defaultValue = "10",
            paramLabel = "SECONDS",
            scope = ScopeType.INHERIT,
            description = ClusterAsk.TIMEOUT)
    private double timeout = 10;

    @Command(
            name = "get",
            description =
                    "Prints the value of KEY, using a linearizable read, which includes every acknowledged write.")
    int get(@Parameters(paramLabel = "KEY", description = KEY) String key) {
        Optional<String> value = this.<KeyedStore.Found>ask(replyTo -> new KeyedStore.Get(key, replyTo))
                .value();
        value.ifPresentOrElse(this::print, () -> printNoSuchKey(key));
        return value.isPresent() ? ExitCode.OK : ExitCode.FAILED;
    }

    @Command(name = "put", description = "Sets KEY to VALUE. Returns once the write is durable on a majority.")
    int put(
            @Parameters(paramLabel = "KEY", description = KEY) String key,
            @Parameters(
                            paramLabel = "VALUE",
                            description = "The value, of up to " + KeyedStore.MAX_VALUE_CHARACTERS + " characters.")
                    String value) {
        checkSizes(key, value);
        this.<KeyedStore.Changed>ask(replyTo -> new KeyedStore.Put(key, value, replyTo));
        return ExitCode.OK;
    }

    @Command(
            name = "append",
            description = "Appends SUFFIX to the value of KEY, creating the key if it does not exist.")
    int append(
            @Parameters(paramLabel = "KEY", description = KEY) String key,
            @Parameters(paramLabel = "SUFFIX", description = "The text to append.") String suffix) {
        checkSizes(key, suffix);
        this.<KeyedStore.Changed>ask(replyTo -> new KeyedStore.Append(key, suffix, replyTo));
        return ExitCode.OK;
    }

    @Command(name = "cas", description = "Compare-and-set: sets KEY to VALUE if its current value is EXPECTED.")
    int compareAndSet(
            @Parameters(paramLabel = "KEY", description = KEY) String key,
            @Parameters(paramLabel = "EXPECTED", description = "The expected current value.") String expected,
            @Parameters(paramLabel = "VALUE", description = "The new value.") String value) {
        checkSizes(key, expected);
        checkSizes(key, value);
        boolean swapped = this.<KeyedStore.Swapped>ask(
                        replyTo -> new KeyedStore.CompareAndSet(key, expected, value, replyTo))
                .swapped();
        if (!swapped) {
            spec.commandLine()
                    .getErr()
                    .println("The value of " + key + " is not " + expected + "; it was not changed.");
        }
        return swapped ? ExitCode.OK : ExitCode.FAILED;
    }

    @Command(name = "delete", description = "Deletes KEY.")
    int delete(@Parameters(paramLabel = "KEY", description = KEY) String key) {
        boolean existed = this.<KeyedStore.Changed>ask(replyTo -> new KeyedStore.Delete(key, replyTo))
                .existed();
        if (!existed) {
            printNoSuchKey(key);
        }
        return existed ? ExitCode.OK : ExitCode.FAILED;
    }

    @Command(name = "list", description = "Prints the keys in order, one per line.")
    int list(
            @Option(
                            names = "--after",
                            defaultValue = "",
                            paramLabel = "KEY",
                            description = "List only the keys after this one.")
                    String after) {
        try (ClusterAsk cluster = ClusterAsk.open(spec, config, timeout)) {
            String last = after;
            KeyedStore.Keys page;
            do {
                String from = last;
                page = cluster.ask(
                        KeyedStore.Command.class, KeyedStore.NAME, replyTo -> new KeyedStore.ListKeys(from, replyTo));
                page.keys().forEach(this::print);
                LinePrinter.checkOpen(spec.commandLine().getOut());
                last = page.more() ? page.keys().getLast() : last;
            } while (page.more());
            return ExitCode.OK;
        }
    }

    /** Checks the size limits locally, to avoid sending a command that the store will reject. */
    private static void checkSizes(String key, String value) {
        try {
            KeyedStore.checkSizes(key, value);
        } catch (IllegalArgumentException e) {
            throw new ReplicationException.Rejected(String.valueOf(e.getMessage()));
        }
    }

    private void print(String text) {
        LinePrinter.value(spec.commandLine().getOut(), text);
    }

    private void printNoSuchKey(String key) {
        spec.commandLine().getErr().println("There is no key " + key + ".");
    }

    private <R> R ask(Function<ActorRef<R>, KeyedStore.Command> command) {
        try (ClusterAsk cluster = ClusterAsk.open(spec, config, timeout)) {
            return cluster.ask(KeyedStore.Command.class, KeyedStore.NAME, command);
        }
    }
}
