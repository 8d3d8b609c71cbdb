package org.uitto.samples.redis;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commands that a node answers by itself: about the connection, the node and the cluster, not about keys. */
final class LocalCommands {
    /** What such a command does. */
    @FunctionalInterface
    interface Body {
        /** Gives the reply; null if it comes later. */
        @Nullable
        Reply run(Client client, List<Bytes> arguments);
    }

    private final CommandTable all;
    private final Map<String, Body> bodies = new HashMap<>();

    /** @param all get these too */
    LocalCommands(CommandTable all) {
        this.all = all;
    }

    void add(String name, int arity, String flags, Body body) {
        add(name, arity, flags, false, body);
    }

    /** @param hasKeys whether all its arguments are keys */
    void add(String name, int arity, String flags, boolean hasKeys, Body body) {
        all.add(name, arity, flags, hasKeys ? 1 : 0, hasKeys ? -1 : 0, hasKeys ? 1 : 0, LocalCommands::runElsewhere);
        bodies.put(name, body);
    }

    private static Reply runElsewhere(Call call) {
        throw new IllegalStateException(call.arg(0) + " does not run on keys");
    }

    /** See {@link CommandTable#addContainer}. */
    void addContainer(String name, String flags) {
        Body help = (client, arguments) -> all.help(name);
        add(name, -2, flags, help);
        addSubcommand(name, "help", 2, help);
    }

    void addSubcommand(String container, String name, int arity, Body body) {
        all.addSubcommand(container, name, arity, LocalCommands::runElsewhere);
        bodies.put(container + "|" + name, body);
    }

    @Nullable
    Body find(Command command) {
        return bodies.get(command.name());
    }
}
