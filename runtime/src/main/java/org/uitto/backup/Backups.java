package org.uitto.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.backup.internal.BackupCluster;
import org.uitto.log.GroupId;

/** Makes backups of a running cluster, from any actor system that reaches it. Thread-safe. */
public final class Backups {
    private final BackupCluster reach;
    private final Executor threads;

    /** For Uitto alone: see {@link org.uitto.Operations#backups()}. */
    @InternalApi
    public Backups(ActorSystem<?> system, BackupCluster reach) {
        this.reach = reach;
        this.threads = system.dispatchers().lookup(DispatcherSelector.blocking());
    }

    /**
     * What is wanted of a backup.
     *
     * @param actors the names of the replicated actors; none for all that the cluster has
     * @param file where it is to be: a file that is not there yet, in a folder that is
     * @param since an earlier backup in the same folder: only what has been committed since then is read. Empty for all
     * @param timeout how long to wait for each answer of a node
     */
    public record Wanted(Collection<String> actors, Path file, Optional<Path> since, Duration timeout) {
        public Wanted {
            actors = List.copyOf(actors);
        }
    }

    /**
     * Makes a backup. Of each actor it holds the state, the sessions and the timers of one moment, and all that was acknowledged before this was
     * called. The file has its name once it is whole and on the disk. Only its owner can read it (mode 600).
     *
     * @return fails with an {@link IOException} if the file can't be written, and if a node or a leader that is needed does not answer. Then no
     *     file is there
     */
    public CompletionStage<BackupReport> make(Wanted wanted) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return new BackupJob(reach, wanted).run();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                threads);
    }

    /**
     * What the cluster has.
     *
     * @param groups of which any node that answers has a replica
     * @param silent where nobody answers, though a member is expected there
     */
    record Found(SortedSet<GroupId> groups, SortedSet<String> silent) {}

    /** Asks on from node to node, for groups may have members of their own. */
    static Found find(BackupCluster reach, Duration timeout) {
        Found found = new Found(new TreeSet<>(), new TreeSet<>());
        Set<String> asked = new HashSet<>();
        Set<String> next = new TreeSet<>(reach.contacts());
        while (!next.isEmpty()) {
            Map<String, CompletableFuture<Optional<Map<GroupId, Set<String>>>>> answers = new TreeMap<>();
            next.forEach(contact -> answers.put(
                    contact,
                    reach.groups(contact, timeout)
                            .handle((groups, silence) -> Optional.ofNullable(groups))
                            .toCompletableFuture()));
            asked.addAll(next);
            next.clear();
            answers.forEach((contact, answer) -> answer.join()
                    .ifPresentOrElse(
                            groups -> groups.forEach((group, members) -> {
                                found.groups().add(group);
                                next.addAll(members);
                            }),
                            () -> found.silent().add(contact)));
            next.removeAll(asked);
        }
        return found;
    }
}
