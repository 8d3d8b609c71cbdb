package org.uitto.replicated.internal.proxy;

import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.protocol.ProxyInput.StreamedCommands;

/** The destinations of a {@link CommandRouter}'s commands, by the index of a command. Immutable. */
final class Routes {
    private final List<ActorRef<Object>> actors;
    private final ToIntFunction<Object> indexOf;
    private final BitSet held;

    /** The destination of all commands; null if there are several, or some are held. */
    private final @Nullable ActorRef<Object> only;

    /**
     * @param indexOf returns a command's index in {@code actors}, or -1 if it always goes to the first
     * @param held the indexes whose commands must wait; not modified afterwards
     */
    Routes(List<ActorRef<Object>> actors, ToIntFunction<Object> indexOf, BitSet held) {
        this.actors = actors;
        this.indexOf = indexOf;
        this.held = held;
        this.only = held.isEmpty() && actors.stream().allMatch(actors.getFirst()::equals) ? actors.getFirst() : null;
    }

    List<ActorRef<Object>> actors() {
        return actors;
    }

    boolean isRoutable(Object command) {
        return indexOf.applyAsInt(command) >= 0;
    }

    /** Returns routes to {@code next} that also hold the indexes whose destination differs from that in {@code earlier}. */
    Routes changedTo(List<ActorRef<Object>> next, Routes earlier) {
        BitSet more = (BitSet) held.clone();
        for (int index = 0; index < next.size(); index++) {
            if (!next.get(index).equals(earlier.actors.get(index))) {
                more.set(index);
            }
        }
        return new Routes(next, indexOf, more);
    }

    /** Returns the destinations in these routes that lose an index in {@code next}. */
    List<ActorRef<Object>> losersTo(List<ActorRef<Object>> next) {
        return IntStream.range(0, actors.size())
                .filter(index -> !next.get(index).equals(actors.get(index)))
                .mapToObj(actors::get)
                .distinct()
                .toList();
    }

    Routes released() {
        return new Routes(actors, indexOf, new BitSet());
    }

    /** Passes {@code message}, or each part of a stream's commands, with its destination; null if it must wait. */
    void route(Object message, BiConsumer<@Nullable ActorRef<Object>, Object> sender) {
        if (only != null) {
            sender.accept(only, message);
        } else if (message instanceof StreamedCommands run) {
            routeParts(run, sender);
        } else {
            sender.accept(destinationOf(message), message);
        }
    }

    private @Nullable ActorRef<Object> destinationOf(Object command) {
        int index = indexOf.applyAsInt(command);
        return index >= 0 && held.get(index) ? null : actors.get(Math.max(index, 0));
    }

    private void routeParts(StreamedCommands run, BiConsumer<@Nullable ActorRef<Object>, Object> sender) {
        List<Object> commands = run.commands();
        int first = 0;
        while (first < commands.size()) {
            ActorRef<Object> destination = destinationOf(commands.get(first));
            int end = first + 1;
            while (end < commands.size() && Objects.equals(destinationOf(commands.get(end)), destination)) {
                end++;
            }
            sender.accept(
                    destination,
                    new StreamedCommands(commands.subList(first, end), run.firstTicket() + first, run.stream()));
            first = end;
        }
    }
}
