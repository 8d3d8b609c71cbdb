package org.uitto.internal.hosting;

import static java.util.concurrent.CompletableFuture.failedFuture;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.internal.retirement.RetirementMessage.Report;
import org.uitto.internal.retirement.RetirementMessage.Retire;
import org.uitto.internal.retirement.RetirementMessage.Step;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.tls.internal.operator.OperatorAccess;

/** Serves {@link Retire} on a node, and makes sure that no replica uses the data that it deletes. Thread-safe. */
final class RetirementAgent {
    private final NodeEnvironment environment;
    private final NodeId self;
    private final Runnable prepareData;
    private final Aliases aliases;
    private final TypeLocations placement;
    private final RetiredData data;

    // The fields below are guarded by this object's lock.
    /** The actors and first groups that this process has ever started. Their layouts and addresses stay in memory after a stop. */
    private final Set<GroupId> started = new HashSet<>();

    private final Map<GroupId, CompletableFuture<List<GroupId>>> deletions = new HashMap<>();

    /** @param prepareData opens the persistence plugins, unless a replica has done that */
    RetirementAgent(NodeEnvironment environment, Aliases aliases, TypeLocations placement, Runnable prepareData) {
        this.placement = placement;
        this.aliases = aliases;
        this.environment = environment;
        this.self = environment.settings().node().orElseThrow();
        this.prepareData = prepareData;
        this.data = new RetiredData(environment, self);
    }

    /** Records that a replica of {@code group} is about to start, or throws an {@link IllegalStateException} if it must not. */
    synchronized void onStart(GroupId group) {
        GroupId name = SliceOwners.firstGroupOf(group);
        if (isDeleting(name)) {
            throw new IllegalStateException("Cannot start " + group + " on node " + self
                    + ", because \"retire\" is deleting its data. Restart the node when that has completed.");
        }
        started.add(name);
    }

    private synchronized boolean isDeleting(GroupId name) {
        CompletableFuture<?> deletion = deletions.get(name);
        return deletion != null && !deletion.isDone();
    }

    Behavior<Retire> behavior() {
        return Behaviors.supervise(Behaviors.<Retire>receiveMessage(request -> {
                    var _ = CompletableFuture.completedFuture(request)
                            .thenComposeAsync(
                                    this::execute,
                                    environment.system().dispatchers().lookup(DispatcherSelector.blocking()))
                            .whenComplete((groups, failure) -> request.replyTo()
                                    .tell(
                                            failure == null
                                                    ? new Report(self, groups, Optional.empty())
                                                    : new Report(self, List.of(), Optional.of(reasonOf(failure)))));
                    return Behaviors.same();
                }))
                .onFailure(SupervisorStrategy.restart());
    }

    private static String reasonOf(Throwable failure) {
        Throwable cause = StageFailures.causeOf(failure);
        return cause instanceof IllegalStateException ? String.valueOf(cause.getMessage()) : cause.toString();
    }

    private CompletionStage<List<GroupId>> execute(Retire request) {
        OperatorAccess access = OperatorAccess.get(environment.system());
        Optional<String> refusal = request.step() == Step.LIST
                ? access.backupRefusal(
                        request, request.replyTo(), environment.registry().contacts())
                : access.refusal(request);
        if (refusal.isPresent()) {
            return failedFuture(new IllegalStateException(refusal.get()));
        }
        prepareData.run();
        if (request.step() == Step.DELETE) {
            data.deleteLeftoverWorkingCopies();
        }
        GroupId name = request.name();
        if (placement.runsLog(name) && request.step() == Step.LIST) {
            return data.find(name);
        } else if (placement.runsLog(name)) { // A node runs its logs whatever its release is.
            return placement.giveUpLog(name).thenCompose(_ -> {
                onStopped(name);
                return executeUnlessStarted(name, request.step());
            });
        }
        return executeUnlessStarted(name, request.step());
    }

    private synchronized void onStopped(GroupId log) {
        started.remove(log);
    }

    /** A step that changes data waits for the one that is still in progress. */
    private synchronized CompletionStage<List<GroupId>> executeUnlessStarted(GroupId name, Step step) {
        if (started.contains(name)) {
            return failedFuture(new IllegalStateException(
                    "it has hosted " + name + " since its process started. Restart it with a release without that"));
        } else if (step == Step.LIST) {
            return data.find(name)
                    .thenApply(found -> found.isEmpty() && aliases.logOf(name).isPresent() ? List.of(name) : found);
        } else if (step == Step.UNMARK) {
            // A node that is no member of the log has not applied the retirement.
            aliases.all().keySet().stream()
                    .filter(part -> SliceOwners.firstGroupOf(part).equals(name)
                            || aliases.resolve(part).equals(name))
                    .forEach(part -> aliases.remove(part, aliases.resolve(part)));
        }
        CompletableFuture<List<GroupId>> result = deletions
                .getOrDefault(name, CompletableFuture.completedFuture(List.of()))
                .exceptionally(_ -> List.of())
                .thenCompose(_ -> step == Step.MARK
                        ? data.mark(name)
                        : step == Step.DELETE ? data.delete(name) : data.unmark(name));
        deletions.put(name, result);
        return result;
    }
}
