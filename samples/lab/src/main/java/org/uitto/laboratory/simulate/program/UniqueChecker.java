package org.uitto.laboratory.simulate.program;

import static org.uitto.laboratory.simulate.program.HistoryChecker.require;
import static org.uitto.laboratory.simulate.program.HistoryChecker.requireEqual;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.cluster.EntityProcess;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.Values.Entry;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.State;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.world.World;

/**
 * The unique constraints of a {@link Cart}, and their reference model. An {@code ADD} takes one of a few <em>seats</em> until its entity's next event, so
 * commands compete. The key of the second constraint changes with every event and repair. Releases change the keys of the first, with or without a new version, and add or remove the second.
 */
final class UniqueChecker {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int SEATS = 7;
    private static final Pattern REMEDY = Pattern.compile("--allow-removal (\\w+)");
    private static final Unique<State> LATEST =
            Unique.of(Cart.KEY, "latest", 1, state -> Optional.of(keyOf(state.last(), state.sum())));

    /** The time for which an entity has a seat. It ends between the two bounds. */
    private static final class Tenure {
        final Request cause;
        long earliestEndNanos = Long.MAX_VALUE;
        long latestEndNanos = Long.MAX_VALUE;

        Tenure(Request cause) {
            this.cause = cause;
        }
    }

    private record Lookup(long seat, Optional<String> owner, long sentNanos, long endedNanos) {}

    private final Program program;
    private final EntityCluster cluster;
    private final World world;
    private final SeededRandom random;

    /** Whether each release has other keys for the seats, under the same version. */
    private final boolean forgetsVersions;

    private final List<Lookup> lookups = new ArrayList<>();

    // The model after the last check.
    private final List<Tenure> tenures = new ArrayList<>();
    private final Map<String, Entry> lastEntries = new TreeMap<>();

    UniqueChecker(Program program, EntityCluster cluster) {
        this.program = program;
        this.cluster = cluster;
        this.world = cluster.world();
        this.random = world.random("lookups");
        this.forgetsVersions = program.has(Operation.UPDATE)
                && world.random("unversioned keys").chance(0.4);
        if (program.has(Feature.UNIQUE) && program.has(Operation.UPDATE)) {
            world.after(Duration.ofSeconds(2), this::followStatus);
        }
    }

    private static Key keyOf(Entry last, long sum) {
        return Key.of(last.kind(), last.id(), sum);
    }

    private static long seatOf(Request request) {
        return request.action.id() % SEATS;
    }

    private static int versionOf(Release release) {
        return release.has(Edit.WIDEN_TO_LONG) ? 2 : 1;
    }

    private Key keyOfSeat(Release release, long seat) {
        return Key.of(
                forgetsVersions ? Stream.of(Edit.values()).filter(release::has).count() : versionOf(release), seat);
    }

    List<Unique<State>> constraintsOf(Release release) {
        Unique<State> seat = Unique.of(
                Cart.KEY,
                "seat",
                versionOf(release),
                state -> Optional.of(state.last())
                        .filter(last -> last.kind() == Kind.ADD)
                        .map(last -> keyOfSeat(release, last.id() % SEATS)));
        boolean hasLatest = release.has(Edit.FILL_FIELD) == release.has(Edit.CLASS_TO_RECORD);
        return !program.has(Feature.UNIQUE) ? List.of() : hasLatest ? List.of(seat, LATEST) : List.of(seat);
    }

    private List<Unique<State>> constraintsOf(EntityProcess process) {
        return constraintsOf(Release.of(process.process().system()));
    }

    /** Returns whether a request was refused because its sender declares a constraint that no node has. */
    boolean isRefusedAsUndeclared(EntityProcess sender, Request request) {
        return request.failures.stream().anyMatch(ReplicationException.UniqueUnavailable.class::isInstance)
                && constraintsOf(sender).contains(LATEST)
                && cluster.nodes().stream()
                        .noneMatch(node -> constraintsOf(
                                        Release.of(cluster.systemOf(node).system()))
                                .contains(LATEST));
    }

    /** Allows a removal only once a node's status asks for it, so that leaders without the declaration occur. */
    private void followStatus() {
        EntityProcess operator = cluster.commands().process();
        world.node(operator.process().id())
                .execute(() -> cluster.nodes()
                        .forEach(node -> operator.operations()
                                .status(cluster.groupOf(0), SimulatedCluster.addressOf(node), TIMEOUT)
                                .thenAccept(status -> REMEDY.matcher(
                                                status.views().toString())
                                        .results()
                                        .forEach(remedy -> {
                                            cluster.count("UNIQUE: REMOVAL");
                                            operator.entities().constraints().allowRemoval(remedy.group(1), TIMEOUT);
                                        }))));
        world.after(Duration.ofSeconds(2), this::followStatus);
    }

    private CompletionStage<Optional<String>> lookUp(EntityProcess process, long seat) {
        Unique<State> constraint = constraintsOf(process).getFirst();
        return process.entities()
                .constraints()
                .lookup(constraint, keyOfSeat(Release.of(process.process().system()), seat), TIMEOUT);
    }

    /** May send a lookup. */
    void send(EntityProcess process) {
        if (!program.has(Feature.UNIQUE) || random.chance(0.6)) {
            return;
        }
        long seat = random.below(SEATS);
        long sentNanos = world.nowNanos();
        lookUp(process, seat).whenComplete((owner, failure) -> {
            if (failure == null) {
                lookups.add(new Lookup(seat, owner, sentNanos, world.nowNanos()));
            } else {
                boolean mayFail = !cluster.isFailureFree() && !(failure instanceof ReplicationException.DuplicateKey);
                cluster.require(mayFail, "A lookup failed", failure);
            }
        });
    }

    /**
     * Requires that no seat was taken twice, and that each rejection and lookup had a reason.
     *
     * @param stream in the order of the only log
     * @param validFromNanos before this time, the stream may lack events that were erased or undone
     */
    void check(List<EntityEvent> stream, HistoryChecker history, List<Request> requests, long validFromNanos) {
        if (!program.has(Feature.UNIQUE)) {
            return;
        }
        replay(stream, history);
        for (Request request : requests) {
            if (request.sentNanos > validFromNanos
                    && (request.hasLostRejection
                            || request.failures.stream()
                                    .anyMatch(ReplicationException.DuplicateKey.class::isInstance))) {
                cluster.count("UNIQUE: DUPLICATE");
                require(
                        possibleOwners(seatOf(request), request.sentNanos, request.failedNanos)
                                .anyMatch(id -> !id.equals(request.entityId)),
                        "A free key was refused",
                        request);
            }
        }
        lookups.stream().filter(lookup -> lookup.sentNanos > validFromNanos).forEach(this::checkLookup);
        lookups.clear();
    }

    private void checkLookup(Lookup lookup) {
        // Without a new version, the index may have the keys of another release than the sender has.
        boolean isRight = lookup.owner.isPresent()
                ? possibleOwners(lookup.seat, lookup.sentNanos, lookup.endedNanos)
                        .anyMatch(lookup.owner.get()::equals)
                : forgetsVersions
                        || tenures.stream()
                                .noneMatch(each -> seatOf(each.cause) == lookup.seat
                                        && each.cause.committedByNanos() < lookup.sentNanos
                                        && each.earliestEndNanos > lookup.endedNanos);
        require(isRight, "A lookup is stale or wrong", lookup);
    }

    private Stream<String> possibleOwners(long seat, long fromNanos, long toNanos) {
        return tenures.stream()
                .filter(each -> seatOf(each.cause) == seat
                        && each.cause.sentNanos <= toNanos
                        && each.latestEndNanos >= fromNanos)
                .map(each -> each.cause.entityId);
    }

    private void replay(List<EntityEvent> stream, HistoryChecker history) {
        tenures.clear();
        lastEntries.clear();
        Map<String, Tenure> current = new TreeMap<>();
        for (EntityEvent event : stream) {
            Entry entry = event instanceof EntityEvent.Happened happened
                    ? HistoryChecker.entryOf(happened.event())
                    : Entry.NONE;
            Request cause = entry.equals(Entry.NONE) || entry.kind() == Kind.RING
                    ? null
                    : history.requestOf(entry.id(), entry.digest());
            lastEntries.put(event.entityId(), entry);
            Tenure ended = current.remove(event.entityId());
            if (ended != null) {
                boolean isOwn = cause != null && cause.action.kind() == entry.kind();
                ended.earliestEndNanos = cause == null ? 0 : cause.sentNanos;
                ended.latestEndNanos = (cause != null && isOwn) ? cause.committedByNanos() : Long.MAX_VALUE;
            }
            if (cause != null && entry.kind() == Kind.ADD) {
                // An import is checked after each batch of two events.
                boolean isInBatch = cause.sender.isEmpty() && ((EntityEvent.Happened) event).sequenceNr() % 2 == 1;
                require(
                        isInBatch || current.values().stream().noneMatch(other -> seatOf(other.cause) == seatOf(cause)),
                        "Two entities have the same key",
                        cause);
                Tenure started = new Tenure(cause);
                tenures.add(started);
                current.put(event.entityId(), started);
            }
        }
    }

    /** Requires that exactly the keys of the final states are taken. */
    void checkFinalStates(Map<String, View> states) {
        // An operator may have deleted an entity since the replay.
        lastEntries
                .keySet()
                .removeIf(id -> states.containsKey(id) && states.get(id).sum() == 0);
        EntityProcess operator = cluster.commands().process();
        LongStream.range(0, program.has(Feature.UNIQUE) ? SEATS : 0).forEach(seat -> {
            Optional<String> expected = lastEntries.entrySet().stream()
                    .filter(last -> last.getValue().kind() == Kind.ADD
                            && last.getValue().id() % SEATS == seat)
                    .map(Map.Entry::getKey)
                    .findFirst();
            requireEqual(
                    "A key has the wrong owner",
                    expected,
                    cluster.retry("A lookup keeps failing", () -> lookUp(operator, seat)),
                    seat);
        });
        if (constraintsOf(operator).contains(LATEST)) {
            states.forEach((id, state) -> {
                Key key = keyOf(lastEntries.getOrDefault(id, Entry.NONE), state.sum());
                requireEqual(
                        "A key has the wrong owner",
                        state.sum() == 0 ? Optional.empty() : Optional.of(id),
                        cluster.retry(
                                "A lookup keeps failing",
                                () -> operator.entities().constraints().lookup(LATEST, key, TIMEOUT)),
                        key);
            });
        }
    }
}
