package org.uitto.samples.redis.server;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.commands.CommandInvocation;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;

/** The commands that a node handles locally: those about the connection, the node and the cluster. */
final class LocalCommands {
    /** The implementation of a local command. */
    @FunctionalInterface
    interface Body {
        /** Returns the reply; null if it is sent later. */
        @Nullable
        Reply run(Client client, List<Bytes> arguments);
    }

    private final CommandTable all;
    private final Map<String, Body> bodies = new HashMap<>();

    /** @param all the command table to which local commands are also added */
    LocalCommands(CommandTable all) {
        this.all = all;
    }

    void add(String name, int arity, String flags, Body body) {
        add(name, arity, flags, false, body);
    }

    /** @param hasKeys whether all its arguments are keys */
    void add(String name, int arity, String flags, boolean hasKeys, Body body) {
        all.add(name, arity, flags, hasKeys ? 1 : 0, hasKeys ? -1 : 0, hasKeys ? 1 : 0, LocalCommands::failOnKeyspace);
        bodies.put(name, body);
    }

    private static Reply failOnKeyspace(CommandInvocation call) {
        throw new IllegalStateException(
                call.arg(0) + " is handled by the local server and cannot be run against the replicated keyspace");
    }

    /** See {@link CommandTable#addContainer}. */
    void addContainer(String name, String flags) {
        Body help = (_, _) -> all.help(name);
        add(name, -2, flags, help);
        addSubcommand(name, "help", 2, help);
    }

    void addSubcommand(String container, String name, int arity, Body body) {
        all.addSubcommand(container, name, arity, LocalCommands::failOnKeyspace);
        bodies.put(container + "|" + name, body);
    }

    @Nullable
    Body find(Command command) {
        return bodies.get(command.name());
    }
}
