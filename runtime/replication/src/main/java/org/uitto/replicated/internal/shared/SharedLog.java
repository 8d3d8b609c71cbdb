package org.uitto.replicated.internal.shared;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.log.GroupId;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.machine.CallScheduler;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.part.Transact;

/**
 * One shared log on one node: the parts that the application runs in it, and the catalog that the node's replica has committed. It outlives restarts of that replica.
 * Thread-safe.
 */
public final class SharedLog {
    /** The start of the group name of each shared log. */
    public static final String PREFIX = "shared-";

    /**
     * A part that this node runs.
     *
     * @param definition is called for each start of the part
     * @param retainsEvents whether its events are kept beyond the log
     */
    public record PartType(Supplier<StateMachineDefinition<?, ?, ?>> definition, boolean retainsEvents) {}

    final SharedAddressing addressing;
    private final Consumer<LogCommand.PartNames> onParts;
    private final Map<String, PartType> types = new ConcurrentSkipListMap<>();

    private volatile @Nullable Function<CallScheduler.Log, CallScheduler> schedulers;
    private volatile Catalog catalog = Catalog.EMPTY;
    private volatile Consumer<String> onAttached = _ -> {};

    /** @param onParts receives the names in each committed catalog, on the replica's thread */
    public SharedLog(SharedAddressing addressing, Consumer<LogCommand.PartNames> onParts) {
        this.addressing = addressing;
        this.onParts = onParts;
    }

    /** Returns whether a group has the name of a shared log. An ordinary actor may have it too. */
    public static boolean mayBeLog(GroupId group) {
        return group.value().startsWith(PREFIX);
    }

    /** Runs a part on this node as soon as the log has it. */
    public void attach(String part, PartType type) {
        if (types.putIfAbsent(part, type) == null) {
            onAttached.accept(part);
        }
    }

    /** Runs the part of the scheduled calls on this node. */
    public void attachCalls(PartType type, Function<CallScheduler.Log, CallScheduler> factory) {
        schedulers = factory;
        attach(Transact.CALLS_PART, type);
    }

    CallScheduler newScheduler(CallScheduler.Log services) {
        return Objects.requireNonNull(schedulers).apply(services);
    }

    public boolean isAttached(String part) {
        return types.containsKey(part);
    }

    /** Returns whether the log has a type of the application, or this node is ready to run one that it has not retired. */
    public boolean hasTypes() {
        return !catalog.names().isEmpty()
                || types.keySet().stream().anyMatch(part -> !Transact.isBuiltIn(part) && !isRetired(part));
    }

    /** Withdraws a part that the log does not have. */
    public void detach(String part) {
        types.remove(part);
    }

    /** Returns a new behavior, which stands for the {@link SharedStateMachine} of this log. */
    public ReplicatedBehavior<Object, Object, SharedState> behavior() {
        return new LogBehavior(this);
    }

    /** Returns the log that {@code behavior} stands for; null for any other behavior. */
    public static @Nullable SharedLog of(ReplicatedBehavior<?, ?, ?> behavior) {
        return behavior instanceof LogBehavior own ? own.log : null;
    }

    Map<String, PartType> types() {
        return types;
    }

    /** Returns whether the events of a part are kept beyond the log. Those of a part that this node does not run are. */
    public boolean retains(String part) {
        PartType type = types.get(part);
        return !isRetired(part) && (type == null || type.retainsEvents());
    }

    /** Returns whether this replica has applied the addition of a part, and not its retirement. */
    public boolean hasPart(String part) {
        return catalog.find(part) != null;
    }

    public boolean isRetired(String part) {
        return catalog.isRetired(part);
    }

    /** Returns an index before which the log has no event of a part. */
    public long firstIndexOf(String part) {
        Catalog.Row row = catalog.find(part);
        return row == null ? 1 : row.firstIndex();
    }

    void onCommitted(Catalog committed) {
        catalog = committed;
        onParts.accept(committed.describe());
    }

    /** Sets the listener of a replica that is starting. */
    void onAttached(Consumer<String> listener) {
        onAttached = listener;
    }

    @KeepEvents // The history omits the events of the parts that keep none.
    private static final class LogBehavior extends ReplicatedBehavior<Object, Object, SharedState>
            implements StateMachineDefinition.Provider<Object, Object, SharedState> {
        private final SharedLog log;

        LogBehavior(SharedLog log) {
            this.log = log;
        }

        @Override
        public StateMachineDefinition<Object, Object, SharedState> definition() {
            return new StateMachineDefinition<>(
                    _ -> {
                        throw needsReplica();
                    },
                    log.addressing,
                    LogBehavior.class,
                    true,
                    null);
        }

        @Override
        protected SharedState emptyState() {
            return SharedState.EMPTY;
        }

        @Override
        protected CommandHandler<Object, Object, SharedState> commandHandler() {
            throw needsReplica();
        }

        @Override
        protected EventHandler<SharedState, Object> eventHandler() {
            throw needsReplica();
        }

        private static IllegalStateException needsReplica() {
            return new IllegalStateException("Only a replica can run a shared log");
        }
    }
}
