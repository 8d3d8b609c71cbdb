package org.uitto.testkit.internal.operator;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.uitto.entity.EntityEvent;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.events.EventsGoneException;
import org.uitto.events.HistoryDivergedException;
import org.uitto.log.NodeId;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.operator.Ledger.Appended;

/**
 * Reads the events of the {@link Ledger} with a real stream, as a projection does: after an error it resumes from its stored offset, or from
 * where the error tells it to. Each event must directly follow the one before.
 */
final class LedgerReader {
    private static final Duration RESTART_DELAY = Duration.ofMillis(500);

    private final World world;
    private final ActorSystem<?> system;
    private final OperatorInvariants invariants;
    private final NodeId name;
    private final Events events;
    private final SharedKillSwitch stopped = KillSwitches.shared("reader");
    private String storedOffset = EventOffset.NONE.toString();

    /** The hash after each event that was read since the last gap, by log index. */
    private final NavigableMap<Long, Long> hashes = new TreeMap<>(Map.of(0L, Ledger.EMPTY));

    private Optional<String> gap = Optional.empty();

    /** Starts to read from the first event. */
    LedgerReader(OperatorSimulationCluster nodes, OperatorInvariants invariants, NodeId name, List<NodeId> contacts) {
        this.world = nodes.world();
        this.system = nodes.system();
        this.invariants = invariants;
        this.name = name;
        // Waiting for the machines that are down would make a reader slower than these small logs are compacted.
        this.events = new Events(
                system,
                group -> nodes.pages(
                        name, () -> contacts.stream().filter(nodes::isUp).toList()));
        read();
    }

    /** Returns whether it has read {@code event}, or skipped it after an error. */
    boolean hasPassed(Appended event) {
        return !hashes.isEmpty()
                && invariants.chainOf(hashes.lastEntry().getValue()).contains(event.hash());
    }

    /** Returns the message of the first error which reported that events are no longer stored. */
    Optional<String> gap() {
        return gap;
    }

    void stop() {
        stopped.shutdown();
    }

    private void read() {
        events.events(EntityEvent.class, SimulatedCluster.GROUP.value(), EventOffset.parse(storedOffset))
                .via(stopped.flow())
                .runForeach(this::onEvent, system)
                .whenCompleteAsync(
                        (done, failure) -> {
                            if (failure != null) {
                                onError(failure);
                                // After a delay, these small logs would be compacted beyond the new offset again.
                                world.after(
                                        failure instanceof EventsGoneException ? Duration.ZERO : RESTART_DELAY,
                                        this::read);
                            }
                        },
                        system.executionContext());
    }

    private void onEvent(EventEnvelope<EntityEvent> envelope) {
        if (envelope.event() instanceof EntityEvent.Happened happened
                && happened.entityId().equals(Ledger.ID)
                && happened.event() instanceof Appended event) {
            invariants.require(
                    hashes.isEmpty() || hashes.lastEntry().getValue() == event.previous(),
                    "An event reader missed an event without an error",
                    () -> name + " read offset " + envelope.offset() + ", which does not follow " + storedOffset);
            hashes.put(envelope.offset().index(), event.hash());
        }
        storedOffset = envelope.offset().toString();
    }

    private void onError(Throwable failure) {
        world.trace().add(name + " fails with " + failure.getClass().getSimpleName());
        if (failure instanceof EventsGoneException gone) {
            gap = gap.or(() -> Optional.of(String.valueOf(gone.getMessage())));
            storedOffset = gone.oldest().toString();
            hashes.clear();
        } else if (failure instanceof HistoryDivergedException diverged) {
            EventOffset shared = diverged.lastShared().orElse(EventOffset.NONE);
            storedOffset = shared.toString();
            hashes.tailMap(shared.index(), false).clear();
            if (shared.index() == 0) {
                hashes.put(0L, Ledger.EMPTY);
            }
        } else {
            invariants.require(
                    failure instanceof TimeoutException,
                    "An event stream failed with an undocumented error",
                    () -> name + " got " + failure);
        }
    }
}
