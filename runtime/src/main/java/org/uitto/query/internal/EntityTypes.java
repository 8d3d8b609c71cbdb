package org.uitto.query.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityTypeInfo;
import org.uitto.entity.EntityTypeKey;

/** The entity types that this actor system has initialized or is configured to read. None is ever removed. Thread-safe. */
final class EntityTypes {
    private final List<EntityTypeInfo> types = new ArrayList<>();
    private CompletableFuture<Void> nextAddition = new CompletableFuture<>();

    EntityTypes(ActorSystem<?> system, List<String> configured) {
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
                : nextAddition.thenCompose(added -> at(position));
    }
}
