package org.uitto.backup;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.replicated.internal.machine.EntityAddressing;

/** Reads which groups an entity type consists of. A service that the entity package provides, because it builds on this one. */
@InternalApi
public interface EntityLayoutReader {
    /**
     * The groups of an entity type. Two layouts are equal only if no split has
     * advanced in between.
     *
     * @param groups the Raft groups of its own that own slices or have owned them; empty if they are unknown
     * @param withoutSlices the groups of planned and cancelled splits, and those that only nodes with data from before a restore can have
     * @param splitOff the groups whose first entities came from another group, and are therefore not in their logs
     * @param phase the phase of the pending split; empty if there is none
     * @param isChanging whether the owner of some slices is about to change
     * @param ofMoves for a type that has moved, the names of all its groups and of the shared logs that have some of them; otherwise empty
     */
    record Layout(
            List<String> groups,
            Set<String> withoutSlices,
            Set<String> splitOff,
            String phase,
            boolean isChanging,
            Set<String> ofMoves) {
        /** Creates the layout of a type that has never moved. */
        public Layout(
                List<String> groups,
                Set<String> withoutSlices,
                Set<String> splitOff,
                String phase,
                boolean isChanging) {
            this(groups, withoutSlices, splitOff, phase, isChanging, Set.of());
        }

        /** The layout of a type without splits whose groups are unknown, and of a group that hosts no entities. */
        public static final Layout UNSPLIT = new Layout(List.of(), Set.of(), Set.of(), "", false);
    }

    /** Reads the current layout of the entity type with this name. */
    CompletionStage<Layout> read(ActorSystem<?> system, String type);

    /** Returns the owners of a type's slices among the nodes at {@code contacts}. Blocks. */
    default Optional<SliceOwners> owners(ActorSystem<?> system, String type, List<String> contacts) {
        return Optional.empty();
    }

    /** Returns the description of a type's events, which needs none of the application's classes. */
    default Optional<EntityAddressing> addressingOf(String type) {
        return Optional.empty();
    }
}
