package org.uitto.tools.operations;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.Key;
import org.uitto.entity.internal.unique.UniqueClient;
import org.uitto.entity.internal.unique.UniqueClient.Summary;

/** Finds the entity that has a unique key. Text such as {@code 42} can be a number or a string, so each meaning is looked up. Blocks. */
record UniqueKeySearch(UniqueClient client, Duration timeout) {
    static final String HINT = "Give all parts of the key as the application computes it, which may be in lower case.";

    private static final int MAX_MEANINGS = 256;

    /**
     * Returns the id of the owner, according to the highest version of the constraint that is built.
     *
     * @throws IllegalArgumentException if there is no such constraint, or the parts can mean the keys of several entities
     */
    Optional<String> ownerOf(String name, List<String> parts) {
        List<Summary> all = client.inspect(Optional.empty(), timeout)
                .toCompletableFuture()
                .join()
                .constraints();
        Summary constraint = all.stream()
                .filter(each -> each.name().equals(name))
                .max(Comparator.comparingInt(Summary::builtPercent).thenComparingInt(Summary::version))
                .orElseThrow(() -> new IllegalArgumentException(
                        "There is no unique constraint \"" + name + "\". The constraints are "
                                + all.stream().map(Summary::name).distinct().toList() + "."));
        List<CompletableFuture<Optional<String>>> lookups = keysOf(parts).stream()
                .map(key ->
                        client.lookup(name, constraint.version(), key, timeout).toCompletableFuture())
                .toList();
        List<String> owners = lookups.stream()
                .flatMap(lookup -> lookup.join().stream())
                .distinct()
                .toList();
        if (owners.size() > 1) {
            throw new IllegalArgumentException(parts + " can mean the keys of the entities " + owners
                    + ". Put a part that is a string in double quotes.");
        }
        return owners.stream().findFirst();
    }

    private static List<Key> keysOf(List<String> texts) {
        List<List<@Nullable Object>> keys = List.of(List.of());
        for (String text : texts) {
            List<List<@Nullable Object>> longer = new ArrayList<>();
            for (Object meaning : KeyParser.meaningsOf(text)) {
                for (List<@Nullable Object> start : keys) {
                    List<@Nullable Object> parts = new ArrayList<>(start);
                    parts.add(meaning);
                    longer.add(parts);
                }
            }
            if (longer.size() > MAX_MEANINGS) {
                throw new IllegalArgumentException(
                        texts + " can mean too many keys. Put the parts that are strings in double quotes.");
            }
            keys = longer;
        }
        return keys.stream().map(parts -> Key.of(parts.toArray())).distinct().toList();
    }
}
