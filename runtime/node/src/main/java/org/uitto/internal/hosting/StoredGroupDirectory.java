package org.uitto.internal.hosting;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
import org.uitto.log.store.internal.SharedLogRecords;
import org.uitto.node.GroupDirectory.Groups;

/**
 * Serves {@link ListStoredGroups}. Sends no reply if the journal fails, since the node may then have any data.
 *
 * @param prepareData opens the persistence plugins, unless a replica has done that
 */
record StoredGroupDirectory(NodeEnvironment environment, NodeId self, HostedGroups hosted, Runnable prepareData) {
    Behavior<ListStoredGroups> behavior() {
        return Behaviors.receiveMessage(request -> {
            var _ = completedFuture(request)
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
                        .map(group -> probe(group)
                                .thenApply(contents -> Optional.of(group).filter(_ -> contents == Contents.EVENTS)))
                        .toList()))
                .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
    }

    /** A part's data is in a log, so the reply for one also has this node's logs. */
    private CompletionStage<Groups> withData(Set<GroupId> groups, boolean mayHaveMore) {
        Map<GroupId, Contents> probed = new LinkedHashMap<>();
        return probeAll(groups, probed)
                .thenCompose(_ -> probed.containsValue(Contents.PART)
                        ? listedLogs().thenCompose(logs -> probeAll(logs, probed))
                        : completedFuture(null))
                .thenApply(_ -> new Groups(
                        probed.keySet().stream()
                                .filter(group -> probed.get(group) == Contents.EVENTS)
                                .limit(NodeRequests.MAX_GROUPS)
                                .toList(),
                        mayHaveMore));
    }

    private CompletionStage<Void> probeAll(Set<GroupId> groups, Map<GroupId, Contents> results) {
        CompletionStage<Void> all = completedFuture(null);
        for (GroupId group : groups) {
            all = all.thenCompose(_ -> probe(group)).thenAccept(contents -> results.put(group, contents));
        }
        return all;
    }

    private CompletionStage<Set<GroupId>> listedLogs() {
        Set<GroupId> logs = new TreeSet<>();
        CompletableFuture<Void> read = new CompletableFuture<>();
        environment.spawn(SharedLogRecords.readList(self, logs, read), "uitto-probe-" + environment.nextIncarnation());
        return read.thenApply(_ -> logs);
    }

    private CompletionStage<Contents> probe(GroupId group) {
        return JournalProbe.ofLog(environment, group, _ -> {});
    }
}
