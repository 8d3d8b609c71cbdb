package org.uitto.internal.types;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.internal.hosting.PlacementCensus;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicationException;

/** Finds the shared logs of a cluster for a process that may know none of their types. */
public final class SharedLogSearch {
    /** The longest wait for a majority. One node may lack a log, because it is starting or has an older release. */
    private static final Duration MAJORITY_TIMEOUT = Duration.ofMillis(200);

    private final CompletableFuture<List<String>> result = new CompletableFuture<>();
    private final List<String> contacts;
    private final Predicate<Set<String>> isSufficient;
    private final BiConsumer<Duration, Runnable> scheduler;
    private final Set<String> logs = new TreeSet<>();
    private int openCount;
    private int replyCount;

    private SharedLogSearch(
            List<String> contacts, Predicate<Set<String>> isSufficient, BiConsumer<Duration, Runnable> scheduler) {
        this.contacts = contacts;
        this.isSufficient = isSufficient;
        this.scheduler = scheduler;
        this.openCount = contacts.size();
    }

    /**
     * Returns the sorted logs that the nodes report. Fails if no node replies.
     *
     * @param isSufficient tells whether the logs so far make it unnecessary to wait for all nodes
     */
    public static CompletionStage<List<String>> run(
            List<String> contacts,
            Function<String, CompletionStage<List<GroupId>>> groupsAt,
            Predicate<Set<String>> isSufficient,
            BiConsumer<Duration, Runnable> scheduler) {
        SharedLogSearch search = new SharedLogSearch(contacts, isSufficient, scheduler);
        contacts.forEach(contact -> groupsAt.apply(contact).whenComplete((groups, _) -> search.onReply(groups)));
        return search.result;
    }

    private synchronized void onReply(@Nullable List<GroupId> groups) {
        openCount--;
        if (groups != null) {
            replyCount++;
            groups.stream().filter(PlacementCensus::isLog).forEach(log -> logs.add(log.value()));
        }
        if (openCount == 0 && replyCount == 0) {
            result.completeExceptionally(
                    new ReplicationException.NotLeader("No node has reported its shared logs; asked " + contacts));
        } else if (openCount == 0 || (2 * replyCount > contacts.size() && isSufficient.test(logs))) {
            complete();
        } else if (isSufficient.test(logs)) {
            scheduler.accept(MAJORITY_TIMEOUT, this::complete);
        }
    }

    private synchronized void complete() {
        result.complete(List.copyOf(logs));
    }
}
