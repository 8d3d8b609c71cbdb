package org.uitto.samples.redis.commands;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;

/** A table of commands, by name. */
public final class CommandTable {
    private static final int SHOWN_BYTES = 128;

    private final NavigableMap<String, Command> byName = new TreeMap<>();

    /** The commands that have subcommands. */
    private final Set<String> containers = new HashSet<>();

    private final Map<Bytes, Command> spellings = new HashMap<>();

    /** Returns the table of all commands that run on the {@code Keyspace}. */
    public static CommandTable ofKeyspace() {
        CommandTable all = new CommandTable();
        InternalCommands.addTo(all);
        BitCommands.addTo(all);
        KeyCommands.addTo(all);
        DumpCommands.addTo(all);
        StringCommands.addTo(all);
        StreamCommands.addTo(all);
        HashCommands.addTo(all);
        SetCommands.addTo(all);
        SortedSetCommands.addTo(all);
        ListCommands.addTo(all);
        SortCommands.addTo(all);
        return all;
    }

    /** Adds a command whose first argument is its only key. */
    void add(String name, int arity, String flags, Command.Body body) {
        add(name, arity, flags, 1, 1, 1, body);
    }

    /** Adds a command that has no key at a fixed position. */
    public void addUnkeyed(String name, int arity, String flags, Command.Body body) {
        add(name, arity, flags, 0, 0, 0, body);
    }

    public void add(String name, int arity, String flags, int firstKey, int lastKey, int step, Command.Body body) {
        Command command = Command.of(name, arity, flags, firstKey, lastKey, step, body);
        byName.put(name, command);
        spellings.put(Bytes.of(name), command);
        spellings.put(Bytes.of(name.toUpperCase(Locale.ROOT)), command);
    }

    /** Adds a container command, initially with only its {@code HELP} subcommand. */
    public void addContainer(String name, String flags, int key) {
        Command.Body help = _ -> help(name);
        add(name, -2, flags, key, key, key == 0 ? 0 : 1, help);
        addSubcommand(name, "help", 2, help);
    }

    /** Adds the subcommand {@code name} of {@code container}. */
    public void addSubcommand(String container, String name, int arity, Command.Body body) {
        Command whole = Objects.requireNonNull(byName.get(container), container);
        String full = container + "|" + name;
        byName.put(
                full, new Command(full, arity, whole.flags(), whole.firstKey(), whole.lastKey(), whole.step(), body));
        containers.add(container);
    }

    /** Returns the top-level commands that are visible to clients. */
    public Collection<Command> all() {
        return byName.values().stream()
                .filter(each -> !each.isSubcommand() && !each.name().startsWith(InternalCommands.PREFIX))
                .toList();
    }

    /** Returns the subcommands of {@code container}, named {@code container|name}; empty if it has none. */
    public Collection<Command> subcommands(String container) {
        return byName.subMap(container + "|", container + "}").values();
    }

    public Reply help(String container) {
        List<Reply> lines = new ArrayList<>();
        lines.add(new Reply.Simple(
                container.toUpperCase(Locale.ROOT) + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:"));
        for (Command each : subcommands(container)) {
            lines.add(new Reply.Simple(
                    each.name().substring(container.length() + 1).toUpperCase(Locale.ROOT)));
        }
        return Reply.array(lines);
    }

    public @Nullable Command find(Bytes name) {
        Command command = spellings.get(name);
        return command == null && name.length() < 64
                ? byName.get(name.toString().toLowerCase(Locale.ROOT))
                : command;
    }

    /**
     * Returns the command that {@code arguments} name.
     *
     * @throws RedisError with Redis' error text, for an unknown command or a wrong number of arguments
     */
    public Command of(List<Bytes> arguments) {
        Command command = named(arguments);
        if (!command.accepts(arguments.size())) {
            throw new RedisError("ERR wrong number of arguments for '" + command.name() + "' command");
        }
        return command;
    }

    /** Like {@link #of}, but accepts any number of arguments. */
    public Command named(List<Bytes> arguments) {
        Command command = find(arguments.get(0));
        if (command == null || command.isSubcommand()) {
            throw unknown(arguments);
        } else if (arguments.size() > 1 && containers.contains(command.name())) {
            command = subcommand(command.name(), arguments.get(1));
        }
        return command;
    }

    private Command subcommand(String container, Bytes name) {
        Command command = byName.get(container + "|" + shown(name).toLowerCase(Locale.ROOT));
        if (command == null) {
            throw new RedisError("ERR unknown subcommand '" + shown(name) + "'. Try "
                    + container.toUpperCase(Locale.ROOT) + " HELP.");
        }
        return command;
    }

    private static RedisError unknown(List<Bytes> arguments) {
        StringBuilder beginning = new StringBuilder();
        for (int i = 1; i < arguments.size() && beginning.length() < SHOWN_BYTES; i++) {
            beginning.append('\'').append(shown(arguments.get(i))).append("' ");
        }
        return new RedisError(
                "ERR unknown command '" + shown(arguments.getFirst()) + "', with args beginning with: " + beginning);
    }

    private static String shown(Bytes argument) {
        return argument.slice(0, Math.min(argument.length(), SHOWN_BYTES)).toString();
    }
}
