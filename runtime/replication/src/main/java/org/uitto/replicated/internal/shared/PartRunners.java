package org.uitto.replicated.internal.shared;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.memory.GroupMemoryLimit;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.UnreadEvent;
import org.uitto.replicated.internal.shared.Catalog.Row;
import org.uitto.store.internal.StoreException;
import org.uitto.text.internal.Sentences;

/**
 * Starts, tracks and stops the {@link PartRunner}s of one replica, as its committed state and the application's types
 * require. A part that cannot start stays suspended, and does not affect the others. Used on the replica's thread,
 * unless a method says otherwise.
 */
@SuppressWarnings("ReferenceEquality") // An unchanged catalog is identical.
final class PartRunners {
    private static final Logger LOG = LoggerFactory.getLogger(PartRunners.class);

    /** Receives the changes of the runners. */
    interface Listener {
        /** Called before a part opens its stored state. */
        void onStarting(PartRunner runner);

        /** Called when a part starts to run with {@code state}. */
        void onRunning(PartRunner runner, Object state);

        void onFailed(String part);

        /** Returns whether the replica leads, so that its other parts must not wait for one that is starting. */
        boolean isLeading();
    }

    final PartSnapshots snapshots;

    /** The views that the restored snapshot names for each part, until that runs. Any thread may read them. */
    final Map<String, byte[]> builtViews = new ConcurrentHashMap<>();

    /** The index of the first event that each part had not read before it resumed, until the replica has taken it. */
    final Map<String, Long> resumedIndexes = new TreeMap<>();

    private final SharedLog log;
    private final StateMachineContext context;
    private final StateStore.Setup setup;
    private final PartHost host;
    private final Listener listener;

    /** Any thread may read it. */
    private final Map<String, PartRunner> runners = new ConcurrentHashMap<>();

    private final Map<String, String> failures = new TreeMap<>();

    /** The starting parts for which later entries wait. */
    private final Set<String> opening = new HashSet<>();

    /** The parts that have had a task or a command since the last commit. */
    private Set<String> touched = new LinkedHashSet<>();

    private SharedState committed = SharedState.EMPTY;
    private boolean isStopped;
    private boolean isReportDue;

    PartRunners(SharedLog log, StateMachineContext context, PartHost host, Listener listener) {
        this.log = log;
        this.context = context;
        this.setup = Objects.requireNonNull(context.storage());
        this.host = host;
        this.listener = listener;
        this.snapshots = new PartSnapshots(host, setup.group());
        log.onAttached(part -> executorOf(part).execute(() -> {}));
    }

    /** Returns the runner of a part; null unless the part runs. */
    @Nullable
    PartRunner running(String part) {
        PartRunner runner = runners.get(part);
        return runner != null && runner.isRunning() ? runner : null;
    }

    /** Returns the runner of a part, which may be starting. */
    @Nullable
    PartRunner find(String part) {
        return runners.get(part);
    }

    /** Returns the runners, including those that are starting. For any thread. */
    Collection<PartRunner> all() {
        return runners.values();
    }

    /**
     * Passes each part that runs in {@code state} to {@code action}, with its own state, in the order of the catalog.
     */
    void forEach(SharedState state, BiConsumer<PartRunner, Object> action) {
        for (Row row : state.catalog.rows()) {
            PartRunner runner = runners.get(row.name());
            Object own = state.stateOf(row);
            if (runner != null && own != null) {
                action.accept(runner, own);
            }
        }
    }

    SharedState committed() {
        return committed;
    }

    boolean isOpening() {
        return !opening.isEmpty();
    }

    /** Returns whether a part does not run yet, but is going to. */
    boolean isStarting(String part) {
        return log.types().containsKey(part) && running(part) == null && !failures.containsKey(part);
    }

    Map<String, String> failures() {
        return failures;
    }

    void touch(String part) {
        touched.add(part);
    }

    /** Returns the executor for the tasks of a part, after each of which the part sees the committed state. */
    Executor executorOf(String part) {
        return task -> setup.replica().execute(() -> {
            touched.add(part);
            task.run();
        });
    }

    /**
     * Takes the committed state, and returns it with the parts that have started.
     *
     * @param onTouched receives each running part that has changed, or has had a task or a command
     */
    SharedState onCommitted(SharedState state, Consumer<PartRunner> onTouched) {
        Set<String> due = touched;
        touched = new LinkedHashSet<>();
        state.forEachChangedSince(committed, row -> due.add(row.name()));
        if (state.catalog != committed.catalog) {
            log.onCommitted(state.catalog);
            due.stream().filter(state.catalog::isRetired).forEach(this::drop);
        }
        SharedState next = state;
        for (String part : due) {
            Row row = state.catalog.find(part);
            Object own = row == null || isStopped ? null : update(row, state);
            if (row != null && own != null) {
                next = next.withSame(row, own);
                onTouched.accept(Objects.requireNonNull(runners.get(part)));
            }
        }
        committed = next;
        return next;
    }

    /** Forgets a retired part. It has a runner only if the application has initialized it during the retirement. */
    private void drop(String part) {
        PartRunner runner = runners.remove(part);
        if (runner != null) {
            runner.stop(runner.isRunning() ? committed.stateOf(runner.row) : null);
        }
        failures.remove(part);

        builtViews.remove(part);
        opening.remove(part);
        reportChange();
    }

    /** Returns the state of the part, if it runs. */
    private @Nullable Object update(Row row, SharedState state) {
        Object own = state.stateOf(row);
        if (own != null) {
            return Objects.requireNonNull(runners.get(row.name())).store.onCommitted(own);
        }
        SharedLog.PartType type = log.types().get(row.name());
        if (type == null || failures.containsKey(row.name())) {
            return null;
        }
        SuspendedPart part = (SuspendedPart) state.contentOf(row);
        PartRunner runner = runners.get(row.name());
        try {
            runner = runner != null ? runner : start(row, type, part);
            own = runner.proceed(part);
        } catch (Throwable e) {
            fail(row, GroupMemoryLimit.isOutOfMemory(e) ? e : ApplicationExceptionPolicy.contain(e));
            return null;
        }
        if (own != null) {
            part.resumedState = own;
            long firstIndex = snapshots.orUnpurgedIndex(row, part.firstIndex);
            if (firstIndex > 0) {
                resumedIndexes.merge(row.name(), firstIndex, Math::min);
            }

            builtViews.remove(row.name());
            onEnded(row);
            listener.onRunning(runner, own);
        }
        return own;
    }

    private PartRunner start(Row row, SharedLog.PartType type, SuspendedPart part) {
        String name = row.name();
        PartRunner runner = new PartRunner(row, type.definition().get(), contextOf(name), host);
        runners.put(name, runner);
        if (!listener.isLeading()) {
            opening.add(name);
        }
        listener.onStarting(runner);
        runner.open(
                part.stored, snapshots, builtViews.getOrDefault(name, BytesByPart.NONE), failure -> fail(row, failure));
        return runner;
    }

    private StateMachineContext contextOf(String part) {
        return new StateMachineContext(
                context.system(),
                context.clock(),
                context.checks(),
                context.protocolVersion(),
                context.isMemoryFull(),
                context.hasMemoryReserve(),
                context.isStateTrusted(),
                context.onRejectedWrite(),
                context.isDisputed(),
                null,
                new StateStore.Setup(
                        part,
                        setup.stores(),
                        executorOf(part),
                        setup.onFailure(),
                        setup.roomCheck(),
                        setup.requestSnapshot(),
                        setup.isVersionKnown(),
                        setup.onStateClass(),
                        setup.handOver()));
    }

    /** Reports once for all parts that start together, because the replica then checks every part again. */
    private void reportChange() {
        if (!isReportDue) {
            isReportDue = true;
            setup.replica().execute(() -> {
                isReportDue = false;
                host.onPartsChanged();
            });
        }
    }

    private void onEnded(Row row) {
        opening.remove(row.name());
        reportChange();
    }

    /** A failure of the disk concerns the whole replica, which restarts or copies the state of a peer. */
    private void fail(Row row, Throwable cause) {
        PartRunner runner = runners.remove(row.name());
        if (runner != null) {
            runner.stop(null);
        }
        String reason = "This node cannot load " + row.name() + ", whose data is kept: "
                + (GroupMemoryLimit.isOutOfMemory(cause)
                        ? "it does not fit into the heap. Restart the node with a larger -Xmx; see docs/operate/sizing.md."
                        : Sentences.withFinalPeriod(
                                        cause instanceof CodecException
                                                ? String.valueOf(cause.getMessage())
                                                : ApplicationExceptionPolicy.describe(cause))
                                + " Roll the release back, or correct it; see docs/operate/releases.md.");
        failures.put(row.name(), reason);
        onEnded(row);
        listener.onFailed(row.name());
        if (cause instanceof StoreException ofDisk) {
            setup.replica().execute(() -> setup.onFailure().accept(ofDisk));
        } else {
            LOG.error("{} The other types of {} are not affected.", reason, setup.group(), cause);
        }
    }

    /** Stops all parts, because the state is replaced. */
    void reset() {
        for (PartRunner runner : List.copyOf(runners.values())) {
            runner.stop(runner.isRunning() ? committed.stateOf(runner.row) : null);
        }
        runners.clear();
        failures.clear();
        opening.clear();
        committed = SharedState.EMPTY;
    }

    void stop() {
        isStopped = true;
        reset();
    }

    /** Returns why a part does not run on this node. */
    String problemOf(String part, SharedState state) {
        if (state.catalog.isRetired(part)) {
            return part + " was retired from " + setup.group() + ". If a new type has that name, restart the sender.";
        } else if (state.catalog.find(part) == null) {
            return "The log " + setup.group() + " does not have " + part
                    + " on this node. If the cluster was restored, restart the sender.";
        }
        return isStarting(part)
                ? "This node is still loading " + part + "."
                : failures.getOrDefault(
                        part,
                        "The application on this node has not initialized " + part + ", whose data in " + setup.group()
                                + " is kept. Deploy a release that has the entity type, or retire it.");
    }

    List<PartStatus> statuses(SharedState state) {
        Set<String> names = new TreeSet<>(log.types().keySet());
        names.addAll(state.catalog.names());
        names.removeIf(Transact::isBuiltIn);
        return names.stream()
                .map(part -> {
                    PartStatus.State phase = phaseOf(part, state);
                    boolean hasProblem = phase == PartStatus.State.FAILED || phase == PartStatus.State.SUSPENDED;
                    return new PartStatus(
                            part, phase, hasProblem ? Optional.of(problemOf(part, state)) : Optional.empty());
                })
                .toList();
    }

    private PartStatus.State phaseOf(String part, SharedState state) {
        if (state.catalog.find(part) == null) {
            return PartStatus.State.PLANNED;
        } else if (running(part) != null) {
            return PartStatus.State.RUNNING;
        } else if (isStarting(part)) {
            return PartStatus.State.STARTING;
        }
        return failures.containsKey(part) ? PartStatus.State.FAILED : PartStatus.State.SUSPENDED;
    }

    /** Returns the event of a running part, which may have been read while that was suspended. */
    Object decoded(InPart event) {
        try {
            return event.value() instanceof UnreadEvent unread ? host.decode(event.part(), unread) : event.value();
        } catch (CodecException e) {
            throw new IllegalStateException(event.part() + ": " + e.getMessage(), e);
        }
    }
}
