package org.uitto.concurrent.internal;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Gathers the results of requests that run in parallel. Each method waits for all of them. */
public final class StageResults {
    private StageResults() {}

    /** Returns the results in the order of {@code stages}, or fails if one has failed. */
    public static <T> CompletionStage<List<T>> all(List<? extends CompletionStage<T>> stages) {
        List<CompletableFuture<T>> futures =
                stages.stream().map(CompletionStage::toCompletableFuture).toList();
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** Starts a request for each key, and returns the results in the order of {@code keys}, or fails if one has failed. */
    public static <K, V> CompletionStage<Map<K, V>> byKey(Collection<K> keys, Function<K, CompletionStage<V>> request) {
        List<K> asked = List.copyOf(keys);
        return all(asked.stream().map(request).toList()).thenApply(values -> {
            Map<K, V> results = new LinkedHashMap<>();
            for (int i = 0; i < asked.size(); i++) {
                results.put(asked.get(i), values.get(i));
            }
            return results;
        });
    }

    /** Like {@link #byKey}, but omits the keys whose requests fail. */
    public static <K, V> CompletionStage<Map<K, V>> successful(
            Collection<K> keys, Function<K, CompletionStage<V>> request) {
        return byKey(keys, key -> request.apply(key).handle((value, _) -> Optional.ofNullable(value)))
                .thenApply(outcomes -> {
                    Map<K, V> results = new LinkedHashMap<>();
                    outcomes.forEach((key, outcome) -> outcome.ifPresent(value -> results.put(key, value)));
                    return results;
                });
    }
}
