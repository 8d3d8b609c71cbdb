package org.uitto.internal.types;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.uitto.internal.hosting.Aliases;
import org.uitto.internal.hosting.LocalReplicaRunner;
import org.uitto.internal.hosting.NodeEnvironment;
import org.uitto.log.GroupId;
import org.uitto.log.store.LogStore;
import org.uitto.log.store.internal.SharedLogRecords;

/**
 * Keeps a part of a shared log from running as a group of its own on this node.
 */
final class OwnGroupCloser {
    private final NodeEnvironment environment;
    private final Supplier<LocalReplicaRunner> hosting;
    private final Aliases aliases;
    private final Executor actor;

    /**
     * Held while an own group is started or stopped, so that none starts after its type has turned out to be a part.
     */
    private final Object ownGroupsLock = new Object();

    /** The parts whose own groups this process has stopped. */
    private final Set<GroupId> closed = new HashSet<>();

    /** @param actor runs a task in the actor of the {@link TypePlacement}, which also calls {@link #close} */
    OwnGroupCloser(NodeEnvironment environment, Supplier<LocalReplicaRunner> hosting, Aliases aliases, Executor actor) {
        this.environment = environment;
        this.hosting = hosting;
        this.aliases = aliases;
        this.actor = actor;
    }

    /** Starts the own groups of a type. For any thread. */
    void startUnlessPart(HostedType type) {
        synchronized (ownGroupsLock) {
            if (aliases.logOf(type.group()).isEmpty()) {
                type.startOwnGroups();
            }
        }
    }

    /**
     * Stops a part's own group, which only the settings have started and is still empty, and then writes the
     * {@link PartMarker}.
     */
    void close(GroupId part) {
        if (aliases.logOf(part).isEmpty()) {
            closed.remove(part);
        } else if (closed.add(part)) {
            synchronized (ownGroupsLock) {
                var _ = hosting.get().stop(part).thenRun(() -> actor.execute(() -> writeMarker(part)));
            }
        }
    }

    private void writeMarker(GroupId part) {
        if (!closed.contains(part)) {
            return; // It has been retired.
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        environment.spawn(
                SharedLogRecords.mark(
                        LogStore.persistenceId(
                                part, environment.settings().node().orElseThrow(), 1),
                        done),
                "uitto-part-marker-" + environment.nextIncarnation());
        var _ = done.exceptionally(failure -> {
            environment
                    .log()
                    .warn(
                            "Cannot record in the journal that {} is in a shared log. The next start tries again: {}",
                            part,
                            failure.getMessage());
            return null;
        });
    }
}
