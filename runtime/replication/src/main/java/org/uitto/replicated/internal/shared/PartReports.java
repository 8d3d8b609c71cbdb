package org.uitto.replicated.internal.shared;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.Inside;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.machine.Parts;
import org.uitto.replicated.internal.machine.StateMachine.Checksum;
import org.uitto.replicated.internal.machine.StateMachine.Constraints;
import org.uitto.replicated.internal.machine.StateMachine.TimerSchedule;
import org.uitto.replicated.internal.machine.UnreadableValues;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.PartChecksums;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.StateChecksum;
import org.uitto.replicated.internal.shared.Catalog.Row;
import scala.jdk.javaapi.CollectionConverters;

/** Reports on the parts of a shared log to the replica, for each part or combined. Used on the replica's thread. */
final class PartReports implements Parts<SharedState> {
    private final PartRunners runners;

    PartReports(PartRunners runners) {
        this.runners = runners;
    }

    @Override
    public boolean isRunning(String part) {
        return runners.running(part) != null;
    }

    @Override
    public void forEachChanged(@Nullable SharedState earlier, SharedState state, BiConsumer<String, Object> action) {
        state.forEachChangedSince(earlier == null ? SharedState.EMPTY : earlier, row -> {
            Object own = state.stateOf(row);
            if (own != null) {
                action.accept(row.name(), own);
            }
        });
    }

    @Override
    public Map<String, Long> unreadIndexes(SharedState state) {
        Map<String, Long> indexes = new TreeMap<>();
        for (Row row : state.catalog.rows()) {
            long index = runners.snapshots.firstCarriedIndex(state, row);
            if (index > 0) {
                indexes.put(row.name(), index);
            }
        }
        return indexes;
    }

    @Override
    public void onSnapshotStored(SnapshotBytes snapshot, long stateOffset) {
        runners.snapshots.onStored(snapshot, stateOffset);
    }

    @Override
    public Map<String, Long> takeResumedIndexes() {
        Map<String, Long> indexes = new TreeMap<>(runners.resumedIndexes);
        runners.resumedIndexes.clear();
        return indexes;
    }

    @Override
    public Object stateOf(SharedState state, String part) {
        return Objects.requireNonNull(runners.running(part)).stateIn(state);
    }

    @Override
    public Timers<Object> timersOf(String part, Object own) {
        Timers<Object> plain = Objects.requireNonNull(runners.running(part))
                .machine
                .timers(own)
                .next();
        Timers<Object> all = Timers.none();
        for (var each : Inside.byKey(plain).entrySet()) {
            Object key = new InPart(part, each.getKey());
            var timer = each.getValue();
            Object command = new InPart(part, timer.command());
            all = timer.at().isPresent()
                    ? all.at(key, timer.at().get(), command)
                    : all.every(key, timer.interval(), command);
        }
        return all;
    }

    @Override
    public List<PartStatus> statuses(SharedState state) {
        return runners.statuses(state);
    }

    @Override
    public Map<String, @Nullable Object> states(SharedState state) {
        Map<String, @Nullable Object> states = new LinkedHashMap<>();
        runners.forEach(state, (runner, own) -> states.put(runner.row.name(), own));
        return states;
    }

    /** Covers the parts that run and have no failed entity. Only replicas with the same such parts are compared. */
    Checksum checksum(SharedState state) {
        Map<String, Checksum> byPart = new TreeMap<>();
        runners.forEach(
                state,
                (runner, own) ->
                        runner.machine.checksum(own).ifPresent(checksum -> byPart.put(runner.row.name(), checksum)));
        return sessions -> {
            CRC32C states = new CRC32C();
            CRC32C code = new CRC32C();
            states.update(sessions);
            SortedMap<String, String> parts = new TreeMap<>();
            for (Map.Entry<String, Checksum> part : byPart.entrySet()) {
                StateChecksum own = part.getValue().compute(BytesByPart.NONE);
                parts.put(part.getKey(), own.checksum());
                code.update((part.getKey() + " " + own.schema()).getBytes(StandardCharsets.UTF_8));
            }
            return new StateChecksum(
                    PartChecksums.join(Long.toHexString(states.getValue()), parts), Long.toHexString(code.getValue()));
        };
    }

    /** The replica runs the timers of each part separately; see {@link #timersOf}. */
    TimerSchedule<Object> timers(SharedState state) {
        return new TimerSchedule<>(Timers.none(), () -> {
            List<scala.collection.Iterator<Optional<Object>>> all = new ArrayList<>();
            runners.forEach(
                    state,
                    (runner, own) -> all.add(CollectionConverters.asScala(
                                    runner.machine.timers(own).corrections().get())
                            .map(next -> next.map(command -> new InPart(runner.row.name(), command)))));
            return CollectionConverters.asJava(
                    CollectionConverters.asScala(all.iterator()).flatMap(commands -> commands));
        });
    }

    FailedEntities failures(SharedState state) {
        List<FailedEntities.Failure> named = new ArrayList<>();
        AtomicInteger count = new AtomicInteger();
        runners.forEach(state, (runner, own) -> {
            FailedEntities failed = runner.machine.failures(own);
            count.addAndGet(failed.count());
            failed.named()
                    .forEach(each -> named.add(new FailedEntities.Failure(
                            InPart.keyOf(runner.row.name(), each.entityId()), each.event(), each.error())));
        });
        return new FailedEntities(
                count.get(), named.stream().limit(FailedEntities.MAX_NAMED).toList());
    }

    Constraints constraints(SharedState state) {
        List<Constraints> all = new ArrayList<>();
        runners.forEach(state, (runner, own) -> all.add(runner.machine.constraints(own)));
        return new Constraints(
                all.stream().flatMap(own -> own.statuses().stream()).toList(),
                all.stream().map(Constraints::unenforceable).reduce(UnreadableValues.NONE, UnreadableValues::plus),
                all.stream().anyMatch(Constraints::isChecking)
                        || state.catalog.names().stream().anyMatch(runners::isStarting));
    }
}
