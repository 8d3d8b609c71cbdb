package org.uitto.internal.hosting;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.internal.admin.ListStoredGroups;
import org.uitto.internal.census.NodeRequests;
import org.uitto.internal.hosting.JournalProbe.Contents;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.store.LogStore;
import org.uitto.node.GroupDirectory.Groups;

/**
 * Serves {@link ListStoredGroups}. Sends no reply if the journal fails, since the node may then have any data.
 *
 * @param prepareData opens the persistence plugins, unless a replica has done that
 */
record StoredGroupDirectory(NodeEnvironment environment, NodeId self, HostedGroups hosted, Runnable prepareData) {
    Behavior<ListStoredGroups> behavior() {
        return Behaviors.receiveMessage(request -> {
            var unused = completedFuture(request)
                    .thenComposeAsync(
                            this::find, environment.system().dispatchers().lookup(DispatcherSelector.blocking()))
                    .thenAccept(request.replyTo()::tell);
            return Behaviors.same();
        });
    }

    private CompletionStage<Groups> find(ListStoredGroups request) {
        prepareData.run();
        Set<GroupId> groups = new TreeSet<>(request.named());
        if (!request.includesUnstarted()) {
            return withData(groups, false);
        }
        return environment.storedGroups(self).thenCompose(listed -> {
            listed.orElse(Set.of()).stream()
                    .filter(group -> !hosted.running().containsKey(group))
                    .forEach(groups::add);
            return withData(groups, listed.isEmpty());
        });
    }

    /** Returns those of {@code groups} that have entries. */
    CompletionStage<List<GroupId>> withData(List<GroupId> groups) {
        return environment
                .storedGroups(self)
                .thenCompose(listed -> StageResults.all(groups.stream()
                        .filter(group -> listed.map(all -> all.contains(group)).orElse(true))
                        .map(group -> hasData(group, 1)
                                .thenApply(hasData -> Optional.of(group).filter(any -> hasData)))
                        .toList()))
                .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
    }

    private CompletionStage<Groups> withData(Set<GroupId> groups, boolean mayHaveMore) {
        List<GroupId> found = new ArrayList<>();
        CompletionStage<Void> all = completedFuture(null);
        for (GroupId group : groups) {
            all = all.thenCompose(done -> hasData(group, 1)).thenAccept(hasData -> {
                if (hasData && found.size() < NodeRequests.MAX_GROUPS) {
                    found.add(group);
                }
            });
        }
        return all.thenApply(done -> new Groups(found, mayHaveMore));
    }

    private CompletionStage<Boolean> hasData(GroupId group, int generation) {
        CompletableFuture<Contents> probed = new CompletableFuture<>();
        environment.spawn(
                JournalProbe.ofEntries(LogStore.persistenceId(group, self, generation), probed),
                "uitto-probe-" + environment.nextIncarnation());
        return probed.thenCompose(contents -> contents == Contents.DELETED
                ? hasData(group, generation + 1)
                : completedFuture(contents == Contents.EVENTS));
    }
}
