package org.uitto.internal.types;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.uitto.log.GroupId;

class SharedLogSearchTest {
    private final Map<String, CompletableFuture<List<GroupId>>> replies = new HashMap<>();
    private final List<Runnable> timers = new ArrayList<>();

    private CompletableFuture<List<GroupId>> replyOf(String node) {
        return replies.computeIfAbsent(node, _ -> new CompletableFuture<>());
    }

    private CompletableFuture<List<String>> search(Predicate<Set<String>> isSufficient) {
        return SharedLogSearch.run(List.of("a", "b", "c"), this::replyOf, isSufficient, (_, task) -> timers.add(task))
                .toCompletableFuture();
    }

    private void reply(String node, String... groups) {
        replyOf(node).complete(Stream.of(groups).map(GroupId::new).toList());
    }

    @Test
    void findsALogThatTheFirstNodeLacks() {
        var search = search(logs -> !logs.isEmpty());

        reply("a", "counter", "shared-main");
        reply("b", "shared-eu", "shared-main");

        assertEquals(List.of("shared-eu", "shared-main"), search.getNow(List.of()));
    }

    @Test
    void endsWithoutAMajorityAfterItsTimer() {
        var search = search(logs -> !logs.isEmpty());

        reply("a", "shared-main");
        timers.forEach(Runnable::run);

        assertEquals(List.of("shared-main"), search.getNow(List.of()));
    }

    @Test
    void waitsForTheLastNodeIfOnlyThatHasTheWantedLog() {
        var search = search(logs -> logs.contains("shared-eu"));

        reply("a", "shared-main");
        reply("b", "shared-main");
        timers.forEach(Runnable::run);
        assertFalse(search.isDone());
        reply("c", "shared-eu");

        assertEquals(List.of("shared-eu", "shared-main"), search.getNow(List.of()));
    }
}
