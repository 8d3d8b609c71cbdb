package org.uitto.tools.operations;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.scan.EntityScan;

/** Checks the entity types that an operator has named for a scan of held states. */
final class TypeScans {
    private static final int MAX_NAMED = 5;

    private TypeScans() {}

    /** Returns the names of the cluster's entity types, sorted. */
    static List<String> typesIn(ClusterView view) {
        return view.groupsAndParts().stream()
                .flatMap(group -> SliceOwners.typeOf(group.value()).stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the scan of some types, or throws a {@link CompletionException} with the reason why there is none. */
    static EntityScan of(ActorSystem<?> system, ClusterView view, List<String> types) {
        List<EntityTypeKey<?>> keys = new ArrayList<>();
        for (String type : types) {
            EntityTypeKey<?> key = EntityTypeKey.create(Object.class, type);
            ClusterOptions.refusal(view, key).ifPresent(reason -> {
                throw new CompletionException(new IllegalStateException(reason));
            });
            keys.add(key);
        }
        return EntityInspection.scanOf(system, keys);
    }

    /** Returns a notice if data is from several Raft groups. */
    static Optional<String> differentMoments(List<String> groups) {
        String named = String.join(", ", groups.subList(0, Math.min(MAX_NAMED, groups.size())));
        return Optional.of("The data is from different moments, because it is in " + groups.size() + " groups: " + named
                        + (groups.size() > MAX_NAMED ? ", ..." : "") + ". Only a shared log has one moment for all.")
                .filter(_ -> groups.size() > 1);
    }
}
