package org.uitto.laboratory.simulate.chain;

import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.events.EventsGoneException;
import org.uitto.events.HistoryDivergedException;
import org.uitto.laboratory.simulate.chain.HashChain.Event;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.node.ReplicaAddress;
import org.uitto.replicated.internal.events.EventPageSource;
import org.uitto.replicated.internal.events.LocalFirstEventPages;
import org.uitto.replicated.internal.events.LocalFirstEventPages.PagesSetup;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.cluster.SimulatedProcess;
import org.uitto.testkit.internal.world.World;

/**
 * Reads the events of a {@link HashChain} with a real stream, as a projection does: after an error it resumes from its stored offset, or from
 * where the error tells it to. Each event must directly follow the one before.
 */
final class LedgerReader {
    /** The entity that is read. It is in slice 0, which no split moves. */
    static final String ENTITY_ID = IntStream.iterate(0, number -> number + 1)
            .mapToObj(number -> "ledger" + number)
            .filter(id -> HashChain.KEY.sliceOf(id) == 0)
            .findFirst()
            .orElseThrow();

    private static final Duration RESTART_DELAY = Duration.ofMillis(500);

    private final World world;
    private final ActorSystem<?> system;
    private final EntityCluster cluster;
    private final LedgerChecker ledger;
    private final NodeId name;
    private final Events events;
    private String storedOffset = EventOffset.NONE.toString();

    /** The hash after each event that was read since the last gap, by log index. */
    private final NavigableMap<Long, Long> hashes =
            new TreeMap<>(Map.of(0L, HashChain.State.EMPTY.version().hash()));

    /** Starts to read from the first event. */
    LedgerReader(EntityCluster cluster, LedgerChecker ledger) {
        SimulatedProcess process = cluster.startClient(cluster.nodes()).process();
        this.world = cluster.world();
        this.system = process.system();
        this.cluster = cluster;
        this.ledger = ledger;
        this.name = process.id();
        this.events = new Events(system, group -> pages(cluster, process, new GroupId(group)));
        read();
    }

    /** Omits the nodes that are down. Waiting for them would make the reader slower than these small logs are compacted. */
    private static EventPageSource pages(EntityCluster cluster, SimulatedProcess process, GroupId group) {
        return new LocalFirstEventPages(new PagesSetup(
                process.system(),
                group,
                () -> cluster.nodes().stream()
                        .filter(node -> cluster.processOf(node).isPresent())
                        .map(SimulatedCluster::addressOf)
                        .toList(),
                contact -> process.remoting()
                        .select(process.settings()
                                .members()
                                .replicaPath(
                                        group, ReplicaAddress.parse(contact).orElseThrow())),
                _ -> {},
                Optional::empty,
                Optional.empty(),
                Duration.ofSeconds(10)));
    }

    /** Returns whether it has read {@code event}, or skipped it after an error. */
    boolean hasPassed(Event event) {
        return !hashes.isEmpty()
                && ledger.chainOf(hashes.lastEntry().getValue()).contains(event.hash());
    }

    /** Returns whether it was told that events are gone, and has read none since. */
    boolean isAfterGap() {
        return hashes.isEmpty();
    }

    private void read() {
        events.events(EntityEvent.class, GroupLayout.nameOf(HashChain.KEY, 0), EventOffset.parse(storedOffset))
                .runForeach(this::onEvent, system)
                .whenCompleteAsync(
                        (_, failure) -> {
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
                && happened.entityId().equals(ENTITY_ID)
                && happened.event() instanceof Event event) {
            cluster.require(
                    hashes.isEmpty()
                            || hashes.lastEntry().getValue() == event.previous().hash(),
                    "An event reader missed an event without an error",
                    name + " read offset " + envelope.offset() + ", which does not follow " + storedOffset);
            hashes.put(envelope.offset().index(), event.hash());
        }
        storedOffset = envelope.offset().toString();
    }

    private void onError(Throwable failure) {
        world.trace().add(name + " fails with " + failure.getClass().getSimpleName());
        if (failure instanceof EventsGoneException gone) {

            storedOffset = gone.oldest().toString();
            hashes.clear();
        } else if (failure instanceof HistoryDivergedException diverged) {
            EventOffset shared = diverged.lastShared().orElse(EventOffset.NONE);
            storedOffset = shared.toString();
            hashes.tailMap(shared.index(), false).clear();
            if (shared.index() == 0) {
                hashes.put(0L, HashChain.State.EMPTY.version().hash());
            }
        } else {
            cluster.require(
                    failure instanceof TimeoutException,
                    "An event stream failed with an undocumented error",
                    name + " got " + failure);
        }
    }
}
