package org.uitto.internal.hosting;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.Props;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.internal.hosting.JournalProbe.Contents;
import org.uitto.internal.settings.StoredGroups;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.store.LogStore;
import org.uitto.log.store.internal.SharedLogRecords;
import org.uitto.replicated.internal.shared.SharedLog;
import org.uitto.store.internal.LocalStoreFiles;
import org.uitto.store.internal.StoreSettings;

/**
 * Finds and deletes a node's data of an actor or an entity type that has no running replica. A marker in each log outlasts the other data, so
 * that after an interruption the group is found again, and no replica of it starts.
 */
record RetiredData(NodeEnvironment environment, NodeId self) {
    /** A node has a log of every group of its types, except those of splits that were cancelled while it was down. */
    private static final int MAX_SKIPPED_NUMBERS = 32;

    /** Returns the groups that have data, given the name of an actor or of a type's first group. */
    CompletionStage<List<GroupId>> find(GroupId name) {
        return candidates(name).thenCompose(groups -> {
            List<GroupId> found = new ArrayList<>();
            return inTurn(
                            groups,
                            group -> probe(group, 1).thenAccept(contents -> {
                                if (contents == Contents.EVENTS) {
                                    found.add(group);
                                }
                            }))
                    .thenApply(_ -> found);
        });
    }

    /** Marks the logs, starting with the first group, and returns their groups. */
    CompletionStage<List<GroupId>> mark(GroupId name) {
        return inLogs(name, Comparator.naturalOrder(), id -> run(done -> RetirementMarkerWriter.props(id, done)));
    }

    /** Deletes the markers, and returns their groups. The first group comes last, because a type cannot be used without it. */
    CompletionStage<List<GroupId>> unmark(GroupId name) {
        return inLogs(name, Comparator.reverseOrder(), this::delete);
    }

    private CompletionStage<List<GroupId>> inLogs(
            GroupId name, Comparator<GroupId> order, Function<String, CompletionStage<Void>> step) {
        return find(name)
                .thenCompose(
                        groups -> inTurn(groups.stream().sorted(order).toList(), group -> inGenerations(group, 1, step))
                                .thenApply(_ -> groups));
    }

    /** Deletes the data except for the markers, and returns the groups that had some. */
    CompletionStage<List<GroupId>> delete(GroupId name) {
        return find(name)
                .thenCompose(groups -> delete(StoredGroups.layoutId(name.value(), self.value()))
                        .thenCompose(_ -> SharedLog.mayBeLog(name)
                                ? this.<Void>run(unlisted -> SharedLogRecords.setListed(self, name, false, unlisted))
                                : completedFuture(null))
                        .thenCompose(_ -> inTurn(groups, this::deleteGroup))
                        .thenCompose(_ -> ReplicaDeletion.scrubJournal(environment))
                        .thenApply(_ -> {
                            if (!groups.isEmpty()) {
                                environment
                                        .placementLog()
                                        .info("Node {} has deleted its data of the retired groups {}", self, groups);
                            }
                            return groups;
                        }));
    }

    /** Starts the disk store if a crash has left working copies, which it then deletes. No remaining type may use it. Blocks. */
    void deleteLeftoverWorkingCopies() {
        if (environment.stores().started().isEmpty() && hasWorkingCopies()) {
            environment.stores().provider();
        }
    }

    private boolean hasWorkingCopies() {
        try {
            Path directory =
                    StoreSettings.of(environment.system().settings().config()).directory();
            return !new LocalStoreFiles(directory).list("working-copies").isEmpty();
        } catch (ConfigurationException noDirectory) {
            return false;
        }
    }

    private CompletionStage<List<GroupId>> candidates(GroupId name) {
        return SliceOwners.typeOf(name.value())
                .map(type -> StoredGroups.list(environment.system(), self)
                        .thenCompose(listed -> listed.map(all -> all.stream()
                                        .filter(group ->
                                                SliceOwners.firstGroupOf(group).equals(name))
                                        .sorted()
                                        .toList())
                                .<CompletionStage<List<GroupId>>>map(CompletableFuture::completedFuture)
                                .orElseGet(() -> search(type, 0, 0, new ArrayList<>()))))
                .orElseGet(() -> completedFuture(List.of(name)));
    }

    /** Tries the numbers of a type's groups, for a journal that cannot list its ids. */
    private CompletionStage<List<GroupId>> search(String type, int number, int skippedCount, List<GroupId> found) {
        GroupId group = new GroupId(SliceOwners.groupOf(type, number));
        return probe(group, 1).thenCompose(contents -> {
            if (contents != Contents.NEVER_WRITTEN) {
                found.add(group);
                return search(type, number + 1, 0, found);
            }
            return skippedCount == MAX_SKIPPED_NUMBERS
                    ? completedFuture(found)
                    : search(type, number + 1, skippedCount + 1, found);
        });
    }

    private CompletionStage<Void> deleteGroup(GroupId group) {
        return ReplicaDeletion.deleteAllButLog(environment, group, this::delete)
                .thenCompose(_ -> environment.snapshotFolders(group).deleteRoot())
                .thenCompose(_ ->
                        inGenerations(group, 1, id -> run(deleted -> PersistentDataDeleter.props(id, 1, deleted))));
    }

    /** Passes the persistence id of each generation of the log to {@code step}, the later ones first. */
    private CompletionStage<Void> inGenerations(
            GroupId group, int generation, Function<String, CompletionStage<Void>> step) {
        return probe(group, generation)
                .thenCompose(contents -> contents == Contents.NEVER_WRITTEN
                        ? completedFuture(null)
                        : inGenerations(group, generation + 1, step)
                                .thenCompose(_ -> step.apply(LogStore.persistenceId(group, self, generation))));
    }

    private CompletionStage<Contents> probe(GroupId group, int generation) {
        return run(done -> JournalProbe.props(LogStore.persistenceId(group, self, generation), done));
    }

    private CompletableFuture<Void> delete(String persistenceId) {
        return run(done -> PersistentDataDeleter.props(persistenceId, 0, done));
    }

    private <T> CompletableFuture<T> run(Function<CompletableFuture<T>, Props> actor) {
        CompletableFuture<T> done = new CompletableFuture<>();
        environment.spawn(actor.apply(done), "uitto-retirement-" + environment.nextIncarnation());
        return done;
    }

    private static CompletionStage<Void> inTurn(List<GroupId> groups, Function<GroupId, CompletionStage<Void>> step) {
        CompletionStage<Void> all = completedFuture(null);
        for (GroupId group : groups) {
            all = all.thenCompose(_ -> step.apply(group));
        }
        return all;
    }
}
