package org.uitto.query.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.routing.EntityTypeInfo;
import org.uitto.log.GroupId;

/** The entity types that this actor system has initialized or is configured to read. None is ever removed. Thread-safe. */
final class EntityTypes {
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(30);

    private final ActorSystem<?> system;
    private final List<EntityTypeInfo> types = new ArrayList<>();
    private CompletableFuture<Void> nextAddition = new CompletableFuture<>();

    EntityTypes(ActorSystem<?> system, List<String> configured) {
        this.system = system;
        configured.forEach(name -> add(withDefaults(name)));
        ClusterSharding.get(system).onEntityType(this::add);
    }

    /** Describes a type of which only the name is known. */
    static EntityTypeInfo withDefaults(String name) {
        return new EntityTypeInfo(new EntityTypeKey<>(name), true, Optional.of(name + "|"), name);
    }

    /** Replaces an earlier description of the type, because that of a configured type only assumes the defaults. */
    private void add(EntityTypeInfo type) {
        CompletableFuture<Void> addition;
        synchronized (this) {
            if (types.stream().anyMatch(known -> known.key().equals(type.key()))) {
                types.replaceAll(known -> known.key().equals(type.key()) ? type : known);
                return;
            }
            types.add(type);
            addition = nextAddition;
            nextAddition = new CompletableFuture<>();
        }
        addition.complete(null);
    }

    synchronized List<EntityTypeInfo> known(Predicate<EntityTypeInfo> condition) {
        return types.stream().filter(condition).toList();
    }

    /** Emits the known types, and then each one that is added. */
    Source<EntityTypeInfo, NotUsed> live() {
        return Source.unfoldAsync(
                0, position -> at(position).thenApply(type -> Optional.of(Pair.create(position + 1, type))));
    }

    private synchronized CompletionStage<EntityTypeInfo> at(int position) {
        return position < types.size()
                ? CompletableFuture.completedFuture(types.get(position))
                : nextAddition.thenCompose(_ -> at(position));
    }

    /**
     * Merges what {@code reader} returns for the candidates for {@code name}. If they are candidates only because their ids are unknown,
     * the name may also be that of a type which only other nodes have initialized.
     */
    <T> Source<T, NotUsed> read(
            List<EntityTypeInfo> candidates,
            String name,
            QueryMode mode,
            Function<EntityTypeInfo, Source<T, NotUsed>> reader) {
        Source<T, NotUsed> known = Source.from(candidates).flatMapMerge(Integer.MAX_VALUE, reader::apply);
        if (candidates.stream()
                .anyMatch(type -> !type.entityType().equals(EntityTypeInfo.UNKNOWN)
                        || type.key().name().equals(name))) {
            return known;
        }
        Source<T, NotUsed> other = search(name, mode).flatMapConcat(reader::apply);
        return mode == QueryMode.LIVE ? known.merge(other) : known.orElse(other);
    }

    /** Emits the type if a reachable node has its group. A live query keeps asking. */
    private Source<EntityTypeInfo, NotUsed> search(String name, QueryMode mode) {
        GroupId group;
        try {
            group = new GroupId(withDefaults(name).key().group());
        } catch (IllegalArgumentException _) {
            return Source.empty(); // No type can have this name.
        }
        var operations = Raft.get(system).operations();
        Source<List<GroupId>, NotUsed> answers = Source.from(operations.contacts())
                .flatMapMerge(
                        Integer.MAX_VALUE,
                        contact -> Source.completionStage(operations
                                .groups(contact, SEARCH_TIMEOUT)
                                .thenCompose(groups -> groups.contains(group)
                                        ? CompletableFuture.completedFuture(groups)
                                        : operations
                                                .types()
                                                .placesAt(contact, SEARCH_TIMEOUT)
                                                .thenApply(places -> List.copyOf(
                                                        places.logs().keySet())))
                                .exceptionally(_ -> List.of())));
        return (mode == QueryMode.LIVE
                        ? Source.repeat(answers).throttle(1, SEARCH_INTERVAL).flatMapConcat(round -> round)
                        : answers)
                .filter(groups -> groups.contains(group))
                .take(1)
                .map(_ -> withDefaults(name));
    }
}
