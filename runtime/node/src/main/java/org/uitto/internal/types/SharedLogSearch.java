package org.uitto.internal.types;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.uitto.internal.hosting.PlacementCensus;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicationException;

/** Finds the shared logs of a cluster for a process that may know none of their types. */
public final class SharedLogSearch {
    private final CompletableFuture<List<String>> result = new CompletableFuture<>();
    private final List<String> contacts;
    private int openCount;
    private boolean hasReply;

    private SharedLogSearch(List<String> contacts) {
        this.contacts = contacts;
        this.openCount = contacts.size();
    }

    /** Returns the logs of the first node that reports any; none if all replies show none. Fails if no node replies. */
    public static CompletionStage<List<String>> run(
            List<String> contacts, Function<String, CompletionStage<List<GroupId>>> groupsAt) {
        SharedLogSearch search = new SharedLogSearch(contacts);
        contacts.forEach(contact -> groupsAt.apply(contact).whenComplete((groups, failure) -> search.onReply(groups)));
        return search.result;
    }

    private synchronized void onReply(@Nullable List<GroupId> groups) {
        List<String> logs = groups == null
                ? List.of()
                : groups.stream()
                        .filter(PlacementCensus::isLog)
                        .map(GroupId::value)
                        .toList();
        hasReply |= groups != null;
        openCount--;
        if (!logs.isEmpty() || (openCount == 0 && hasReply)) {
            result.complete(logs);
        } else if (openCount == 0) {
            result.completeExceptionally(
                    new ReplicationException.NotLeader("No node has reported its shared logs; asked " + contacts));
        }
    }
}
