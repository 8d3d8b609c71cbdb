package org.uitto.backup;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.backup.EntityLayoutReader.Layout;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.internal.census.Census;
import org.uitto.log.GroupId;

/**
 * The places of the entity types that have moved. The groups of a backup are copied at different instants, so the copy is valid only if these are the same before and after it. Blocks its thread.
 *
 * @param layouts by type, without those that cannot be read: no move advances without its first group
 */
record MovedTypes(Map<String, Layout> layouts) {
    /** Reads the layouts of the types that have a part of a shared log, and more than a first group. */
    static MovedTypes read(Census census, Function<String, Layout> reader) {
        Set<String> parts =
                census.parts().values().stream().flatMap(List::stream).collect(Collectors.toSet());
        Set<GroupId> started = census.started();
        Set<String> types = Stream.concat(parts.stream(), started.stream().map(GroupId::value))
                .filter(name -> SliceOwners.typeOf(name)
                        .map(SliceOwners::firstGroupOf)
                        .filter(first -> !first.equals(name)
                                && (parts.contains(first)
                                        || (parts.contains(name) && started.contains(new GroupId(first)))))
                        .isPresent())
                .flatMap(name -> SliceOwners.typeOf(name).stream())
                .collect(Collectors.toSet());
        Map<String, Layout> layouts = new TreeMap<>();
        for (String type : types) {
            try {
                layouts.put(type, reader.apply(type));
            } catch (CompletionException unavailable) {
                // The backup reports the group as missing.
            }
        }
        layouts.values().removeIf(layout -> layout.ofMoves().isEmpty());
        return new MovedTypes(layouts);
    }

    /** Adds the Raft groups that the types in {@code groups} also need, because a move has spread them. */
    void complete(Set<GroupId> groups, Set<GroupId> unavailable) {
        for (boolean hasAdded = true; hasAdded; ) {
            hasAdded = false;
            for (Layout layout : layouts.values()) {
                List<GroupId> needed = layout.ofMoves().stream()
                        .filter(name -> layout.groups().contains(name)
                                || SliceOwners.typeOf(name).isEmpty())
                        .map(GroupId::new)
                        .toList();
                if (!Collections.disjoint(groups, needed)) {
                    hasAdded |= groups.addAll(needed.stream()
                            .filter(group -> !unavailable.contains(group))
                            .toList());
                }
            }
        }
    }

    /** Throws unless each type that has moved had completed its move to the same place in {@code before}. */
    void requireUnchanged(MovedTypes before) throws UnusableBackupException {
        for (Map.Entry<String, Layout> type : layouts.entrySet()) {
            Layout earlier = before.layouts.get(type.getKey());
            if (earlier == null
                    || earlier.isChanging()
                    || !earlier.ofMoves().equals(type.getValue().ofMoves())) {
                throw new UnusableBackupException("Entity type " + type.getKey()
                        + " was moved while it was being copied. Run the backup again when \"move " + type.getKey()
                        + "\" shows no move.");
            }
        }
    }
}
