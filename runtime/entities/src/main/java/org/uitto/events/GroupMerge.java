package org.uitto.events;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.Graph;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.SlicesMoved;
import org.uitto.entity.internal.layout.Split;

/**
 * One materialization of a stream over the groups of a slice range. It enters a new group when it has passed the cut in the parent, and leaves a
 * parent that has none of the slices left.
 *
 * <p>Reading a group and looking up the layout are <i>tasks</i>: sources that are merged as they are added. They run in the
 * stream's actor, so the fields need no locks.
 *
 * <p>A stream that resumes with a waiting group searches the parent's log for the next cut, and so reads that backlog
 * twice.
 */
final class GroupMerge {
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /** An element of a task. */
    private sealed interface Step {}

    private record Read(int place, long indexBase, EventEnvelope<EntityEvent> envelope) implements Step {}

    private record Action(Runnable body) implements Step {}

    private final EntityGroups groups;
    private final boolean isLive;
    private final GroupPositions latest;

    /** The positions that errors refer to, because the events that were emitted since the start may not have been processed. */
    private final GroupPositions start;

    /** The streams of waiting groups, by place. They are created early, so that they end with the events that are committed at the start. */
    private final Map<Integer, Source<EventEnvelope<EntityEvent>, NotUsed>> prepared = new HashMap<>();

    private final Map<Integer, SharedKillSwitch> readers = new HashMap<>();

    /** The positions, by place, at which groups were entered in the middle, and that may therefore follow a cut. */
    private final Map<Integer, EventOffset> unchecked = new HashMap<>();

    private @Nullable BoundedSourceQueue<Source<Step, NotUsed>> tasks;
    private int taskCount;

    GroupMerge(EntityGroups groups, GroupPositions start, boolean isLive) {
        this.groups = groups;
        this.isLive = isLive;
        this.start = start;
        this.latest = new GroupPositions(start);
    }

    /** Streams all events of the groups, including those of other slices and of the host. */
    Source<EventEnvelope<EntityEvent>, NotUsed> source() {
        return Source.<Source<Step, NotUsed>>queue(Integer.MAX_VALUE)
                .mapMaterializedValue(queue -> {
                    tasks = queue;
                    run(Source.single(new Action(this::start)));
                    return NotUsed.getInstance();
                })
                .flatMapMerge(Integer.MAX_VALUE, task -> task)
                .mapConcat(this::handle);
    }

    /** Emits nothing, and fails like {@link #source} if a position is not in its group's history. */
    Source<EventEnvelope<EntityEvent>, NotUsed> checkHistories() {
        return Source.range(0, start.size() - 1)
                .filter(place -> !start.isWaiting(place) && !start.isFinished(place))
                .flatMapConcat(place -> eventsOf(place, start.at(place), false).take(1))
                .filter(_ -> false);
    }

    private void run(Source<Step, NotUsed> task) {
        BoundedSourceQueue<Source<Step, NotUsed>> queue = Objects.requireNonNull(tasks);
        taskCount++;
        queue.offer(task.concat(Source.single(new Action(() -> {
            if (--taskCount == 0) {
                queue.complete();
            }
        }))));
    }

    private List<EventEnvelope<EntityEvent>> handle(Step step) {
        if (!(step instanceof Read read)) {
            ((Action) step).body().run();
            return List.of();
        }
        EventEnvelope<EntityEvent> envelope = read.envelope();
        latest.set(read.place(), envelope.offset());
        if (envelope.event() instanceof SlicesMoved cut && latest.isAffectedBy(cut)) {
            onCut(read.place(), cut.group());
        }
        return List.of(new EventEnvelope<>(
                latest.offset(read.place(), read.indexBase()), envelope.timestamp(), envelope.event()));
    }

    private void start() {
        List<Graph<SourceShape<Step>, ?>> entered = new ArrayList<>();
        for (int place = 0; place < latest.size(); place++) {
            if (!latest.isWaiting(place) && !latest.isFinished(place)) {
                entered.add(enter(place));
            } else if (latest.isWaiting(place) && !isLive) {
                prepared.put(place, eventsOf(place, latest.at(place), false));
            }
        }
        // One stage serves these groups strictly in turn, which separate tasks do only if the consumer is slow.
        run(Source.<Step>empty().mergeAll(entered, false));
        checkForSkippedCuts(Duration.ZERO);
    }

    /** Returns the task that reads a group. */
    private Source<Step, NotUsed> enter(int place) {
        EventOffset after = latest.at(place);
        if (after.compareTo(GroupPositions.FIRST_ENTRY) > 0) {
            unchecked.put(place, after);
        }
        Source<EventEnvelope<EntityEvent>, NotUsed> events = prepared.remove(place);
        SharedKillSwitch reader = KillSwitches.shared(groups.nameOf(latest.numberAt(place)));
        readers.put(place, reader);
        long indexBase = latest.indexBase(place);
        return (events != null ? events : eventsOf(place, after, isLive))
                .via(reader.flow())
                .map(envelope -> new Read(place, indexBase, envelope));
    }

    private void onCut(int place, int number) {
        if (latest.contains(number)) {
            passCuts(place, number);
            return;
        }
        run(withLatestLayout(() -> {
            if (!latest.contains(number)) {
                throw new IllegalStateException("Cannot follow the split of " + groups.nameOf(latest.numberAt(place))
                        + ": the layout in " + groups.nameOf(0) + " has no group " + groups.nameOf(number)
                        + ". Restore all groups of the entity type from one backup.");
            }
            passCuts(place, number);
        }));
    }

    private Source<Step, NotUsed> withLatestLayout(Runnable then) {
        return groups.latestLayout()
                .map(layout -> new Action(() -> {
                    latest.update(layout);
                    start.update(layout);
                    then.run();
                }));
    }

    private void passCuts(int place, int lastNumber) {
        latest.passCuts(place, lastNumber).forEach(child -> run(enter(child)));
        if (latest.isFinished(place)) {
            Objects.requireNonNull(readers.get(place)).shutdown();
        }
        checkForSkippedCuts(Duration.ZERO);
    }

    /**
     * Enters the waiting groups whose cuts precede the position at which their parent was entered, for example because the cuts have expired.
     * The groups are read meanwhile, so a live stream needs no leader.
     */
    private void checkForSkippedCuts(Duration delay) {
        if (unchecked.isEmpty()) {
            return;
        }
        Map<Integer, EventOffset> checked = Map.copyOf(unchecked);
        unchecked.clear();
        Source<Step, NotUsed> lookup = withLatestLayout(() -> checked.forEach(this::findNextCut));
        run(retriedIfLive(delay.isZero() ? lookup : lookup.initialDelay(delay), checked));
    }

    /** The layout has no log indexes, so this searches the log: all cuts before the first one that follows {@code after} were skipped. */
    private void findNextCut(int place, EventOffset after) {
        List<Split> ahead = latest.cutsAhead(place);
        if (ahead.isEmpty()) {
            return;
        }
        Split last = ahead.getLast();
        Action ifNone = new Action(() -> {
            boolean mayFollow = last.phase() == Split.Phase.CUTTING;
            skipCuts(place, mayFollow ? last.number() - 1 : last.number());
            if (mayFollow) {
                checkAgain(Map.of(place, after));
            }
        });
        Source<Step, NotUsed> search = eventsOf(place, after, false)
                .map(EventEnvelope::event)
                .collectType(SlicesMoved.class)
                .take(1)
                .<Step>map(next -> new Action(() -> skipCuts(place, next.group() - 1)))
                .orElse(Source.single(ifNone));
        run(retriedIfLive(search, Map.of(place, after)));
    }

    private void skipCuts(int place, int lastNumber) {
        if (!start.isWaiting(place)) {
            start.passCuts(place, lastNumber);
        }
        passCuts(place, lastNumber);
    }

    /** A lasting failure also fails the group's reader. */
    private Source<Step, NotUsed> retriedIfLive(Source<Step, NotUsed> check, Map<Integer, EventOffset> checked) {
        return isLive
                ? check.recover(new PFBuilder<Throwable, Step>()
                        .matchAny(_ -> new Action(() -> checkAgain(checked)))
                        .build())
                : check;
    }

    private void checkAgain(Map<Integer, EventOffset> checked) {
        unchecked.putAll(checked);
        checkForSkippedCuts(RETRY_DELAY);
    }

    /** Streams one group, with offsets of all groups in its errors. */
    private Source<EventEnvelope<EntityEvent>, NotUsed> eventsOf(int place, EventOffset after, boolean live) {
        return groups.events(latest.numberAt(place), after, live)
                .mapError(
                        EventsGoneException.class,
                        gone -> start.size() == 1
                                ? gone
                                : new EventsGoneException(
                                        groups.nameOf(start.numberAt(place)),
                                        start.at(place),
                                        start.offsetWith(place, gone.oldest())))
                .mapError(
                        HistoryDivergedException.class,
                        diverged -> diverged.lastShared()
                                .map(shared -> diverged.withLastShared(start.offsetWith(place, shared)))
                                .orElse(diverged));
    }
}
