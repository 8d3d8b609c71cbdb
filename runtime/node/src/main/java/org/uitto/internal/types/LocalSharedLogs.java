package org.uitto.internal.types;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.internal.hosting.Aliases;
import org.uitto.internal.hosting.LocalReplicaRunner;
import org.uitto.internal.hosting.NodeEnvironment;
import org.uitto.internal.hosting.ReplicaDefinition;
import org.uitto.log.GroupId;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.shared.SharedAddressing;
import org.uitto.replicated.internal.shared.SharedLog;

/**
 * Runs this node's replicas of shared logs, and keeps their list in its journal. Used by the actor of the
 * {@link TypePlacement}.
 */
final class LocalSharedLogs {

    private final LocalReplicaRunner hosting;
    private final Aliases aliases;
    private final HostedType anyType;
    private final Map<GroupId, SharedLog> started = new ConcurrentSkipListMap<>();
    private final Set<GroupId> unlisted = new TreeSet<>();
    private final Set<GroupId> retired = new TreeSet<>();
    private final org.apache.pekko.actor.ActorRef list;

    /** Null until the list is loaded. */
    private @Nullable Set<GroupId> listed;

    /** @param tasks runs a task in the actor, and then lets it continue */
    LocalSharedLogs(
            NodeEnvironment environment,
            LocalReplicaRunner hosting,
            Aliases aliases,
            HostedType anyType,
            Executor tasks) {

        this.hosting = hosting;
        this.aliases = aliases;
        this.anyType = anyType;
        this.list = environment.spawn(
                SharedLogList.props(
                        environment.settings().node().orElseThrow(), logs -> tasks.execute(() -> onStored(logs))),
                "uitto-shared-logs");
    }

    private void onStored(Set<GroupId> logs) {
        listed = logs;
        unlisted.removeAll(logs);
        unlisted.forEach(this::write); // The store may have restarted.
        logs.stream().filter(log -> !retired.contains(log)).forEach(this::start);
    }

    private void write(GroupId log) {
        list.tell(new SharedLogList.Add(log), org.apache.pekko.actor.ActorRef.noSender());
    }

    boolean isLoaded() {
        return listed != null;
    }

    /** Returns the logs that exist, and that this node has used. */
    Set<GroupId> listed() {
        return listed == null ? Set.of() : listed;
    }

    /** Returns whether a log that exists is in the list; otherwise it starts to add it. */
    boolean ensureListed(GroupId log) {
        if (!listed().contains(log) && unlisted.add(log)) {
            write(log);
        }
        return listed().contains(log);
    }

    /** Returns whether this node's replica of {@code log} has {@code part} in its catalog. */
    boolean hasPart(GroupId log, GroupId part) {
        SharedLog local = started.get(log);
        return local != null && local.hasPart(part.value());
    }

    /** Returns whether this node's replica of {@code log} has applied the retirement of {@code part}. */
    boolean hasRetired(GroupId log, GroupId part) {
        SharedLog local = started.get(log);
        return local != null && local.isRetired(part.value());
    }

    /** For any thread. */
    boolean isStarted(GroupId log) {
        return started.containsKey(log);
    }

    /** Starts the replica of a log, unless this process has. */
    SharedLog start(GroupId group) {
        SharedLog log = started.get(group);
        if (retired.contains(group)) {
            throw new IllegalStateException(
                    group + " has been retired since this process started. Restart the node to use that name again.");
        } else if (log == null) {
            log = new SharedLog(new SharedAddressing(anyType::addressingOf), catalog -> aliases.update(group, catalog));

            log.attach(
                    Transact.KEYS_PART,
                    new SharedLog.PartType(() -> StateMachineDefinition.of(anyType.transactionKeys()), false));
            log.attachCalls(
                    new SharedLog.PartType(() -> StateMachineDefinition.of(anyType.scheduledCalls()), false),
                    anyType::scheduler);
            started.put(group, log); // First, because the replica may report its parts at once.
            try {
                startReplica(group, log);
            } catch (RuntimeException e) {
                started.remove(group);
                throw e;
            }
        }
        return log;
    }

    private void startReplica(GroupId group, SharedLog log) {
        hosting.start(new ReplicaDefinition(
                group, log::behavior, Set.of(), Optional.empty(), OptionalInt.empty(), Optional.empty()));
    }

    /** Starts the replica of a log again, if the application has stopped it. For any thread. */
    void restart(GroupId group) {
        SharedLog log = started.get(group);
        if (log != null) {
            startReplica(group, log);
        }
    }

    /**
     * Stops the replicas that were started for a type that has turned out to be elsewhere. Such a log would never get a
     * leader.
     */
    void stopUnlisted(Predicate<GroupId> isNeeded) {
        for (GroupId group : List.copyOf(started.keySet())) {
            if (!listed().contains(group) && !unlisted.contains(group) && !isNeeded.test(group)) {
                started.remove(group);
                var _ = hosting.stop(group);
            }
        }
    }

    /** Stops a log for its retirement, and takes it off the list. Fails if it has a type, or is about to get one. */
    CompletionStage<Void> giveUp(GroupId group) {
        SharedLog log = started.get(group);
        if (log != null && log.hasTypes()) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException(group + " has an entity type, or is about to get one"));
        }
        retired.add(group);
        unlisted.remove(group);
        started.remove(group);
        CompletableFuture<Void> isUnlisted = new CompletableFuture<>();
        list.tell(new SharedLogList.Remove(group, isUnlisted), org.apache.pekko.actor.ActorRef.noSender());
        return hosting.stop(group).thenCompose(_ -> isUnlisted);
    }

    /** Runs a type in a log as soon as that has it. */
    void attach(HostedType type, GroupId log) {
        detach(type, Optional.of(log));
        start(log);
        attachIfStarted(type, log);
    }

    /** Like {@link #attach}, but does nothing unless the log's replica is started. For any thread. */
    void attachIfStarted(HostedType type, GroupId group) {
        SharedLog log = started.get(group);
        if (log == null || log.isAttached(type.group())) {
            return;
        }
        log.attach(
                type.group(),
                new SharedLog.PartType(
                        () -> StateMachineDefinition.of(type.part()),
                        hosting.retainsEvents(new GroupId(type.group()), type.part())));
    }

    /** Withdraws a type from all logs but {@code except}. */
    void detach(HostedType type, Optional<GroupId> except) {
        started.forEach((group, log) -> {
            if (!except.equals(Optional.of(group))) {
                log.detach(type.group());
            }
        });
    }
}
