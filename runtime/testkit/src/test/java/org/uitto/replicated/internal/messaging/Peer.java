package org.uitto.replicated.internal.messaging;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.ReplicatedBehavior;

/** Records what it sends and receives. Its address is "A/id" or "B/id" as an entity, or else the name of a single actor. */
final class Peer extends ReplicatedBehavior<Peer.Command, Peer.Line, Peer.Lines> {
    static final Config REGISTRATIONS = ConfigFactory.parseString("""
        uitto.kryo.registrations {
          "org.uitto.replicated.internal.messaging.Peer$Command" { Emit = 1300, Note = 1301, Get = 1302, Control = 1303 }
          "org.uitto.replicated.internal.messaging.Peer$Line" = 1304
          "org.uitto.replicated.internal.messaging.Peer$Lines" = 1305
        }
        """);

    sealed interface Command extends KryoSerializable {}

    /** Sends each text to the first address of {@code path}, which forwards it along the rest. */
    record Emit(List<String> path, List<String> texts, ActorRef<Integer> replyTo) implements Command {}

    /** A text that starts with "quiet" is forwarded without an event, "twice" is forwarded twice, and "unhandled" is unhandled. */
    record Note(String from, List<String> path, String text) implements Command {}

    record Get(ActorRef<Lines> replyTo) implements Command {}

    /** "close" makes it stash notes until "open"; "stop" stops it. */
    record Control(String action, ActorRef<Integer> replyTo) implements Command {}

    record Line(String kind, String peer, String text) implements KryoSerializable {}

    record Lines(List<Line> all, boolean isClosed) implements KryoSerializable {
        List<String> texts(String kind, String peer) {
            return all.stream()
                    .filter(line -> line.kind.equals(kind) && line.peer.equals(peer))
                    .map(Line::text)
                    .toList();
        }
    }

    private final String address;
    private final Predicate<Note> fails;

    Peer(String address, Predicate<Note> fails) {
        this.address = address;
        this.fails = fails;
    }

    static EntityTypeKey<Command> keyOf(String address) {
        return EntityTypeKey.create(Command.class, address.substring(0, 1));
    }

    /** Returns the same behavior as a port from Pekko has it. */
    ReplicatedBehavior<Command, Line, Lines> ported() {
        return new EventSourcedBehavior<Command, Line, Lines>(PersistenceId.ofUniqueId(address)) {
            @Override
            public Lines emptyState() {
                return Peer.this.emptyState();
            }

            @Override
            public CommandHandler<Command, Line, Lines> commandHandler() {
                return (state, command) -> handle(state, command).thenRun((Lines _) -> {});
            }

            @Override
            public EventHandler<Lines, Line> eventHandler() {
                return Peer.this.eventHandler();
            }
        };
    }

    @Override
    protected Lines emptyState() {
        return new Lines(List.of(), false);
    }

    @Override
    protected CommandHandler<Command, Line, Lines> commandHandler() {
        return this::handle;
    }

    private Effect<Line, Lines> handle(Lines state, Command command) {
        if (command instanceof Emit emit) {
            return forward(List.of(), emit.path, emit.texts).thenReply(emit.replyTo, after -> after.all.size());
        } else if (command instanceof Get get) {
            return Effect().none().thenReply(get.replyTo, after -> after);
        } else if (command instanceof Control control) {
            Effect<Line, Lines> effect =
                    Effect().persist(new Line(control.action, "", "")).thenReply(control.replyTo, _ -> 0);
            return control.action.equals("stop") ? effect.thenStop() : effect.thenUnstashAll();
        }
        Note note = (Note) command;
        if (state.isClosed) {
            return Effect().stash();
        } else if (fails.test(note)) {
            throw new IllegalStateException("Out of order");
        }
        return note.text.equals("unhandled")
                ? Effect().unhandled()
                : forward(
                        List.of(new Line("received", note.from, note.text.stripTrailing())),
                        note.path,
                        Collections.nCopies(note.text.equals("twice") ? 2 : 1, note.text));
    }

    private Effect<Line, Lines> forward(List<Line> first, List<String> path, List<String> texts) {
        if (path.isEmpty()) {
            return Effect().persist(first);
        }
        String to = path.getFirst();
        List<Line> lines = new ArrayList<>(first);
        texts.forEach(text -> lines.add(new Line("sent", to, text)));
        lines.removeIf(line -> line.text.startsWith("quiet"));
        Effect<Line, Lines> effect = Effect().persist(lines);
        for (String text : texts) {
            Note note = new Note(address, List.copyOf(path.subList(1, path.size())), text);
            effect = to.contains("/")
                    ? effect.thenSend(keyOf(to), to.substring(2), note)
                    : effect.thenSend(Command.class, to, note);
        }
        return effect;
    }

    @Override
    protected EventHandler<Lines, Line> eventHandler() {
        return (state, line) -> new Lines(
                Stream.concat(state.all.stream(), Stream.of(line)).toList(),
                line.kind.equals("close") || (state.isClosed && !line.kind.equals("open")));
    }
}
