package org.uitto.backup.internal;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.uitto.log.GroupId;

/** Compares the slices of an entity type's groups with its layout. The entity package implements it. All methods block. */
public interface SliceOwners {
    /** Returns the entity type that a group of this name would belong to. */
    static Optional<String> typeOf(String group) {
        Matcher name = Pattern.compile("entities[0-9]*-(.{1,80})").matcher(group);
        return name.matches() ? Optional.of(name.group(1)) : Optional.empty();
    }

    /** Returns the name of the group that stores the layout of an entity type. */
    static String firstGroupOf(String type) {
        return "entities-" + type;
    }

    /** Returns the first group of the entity type of {@code group}; that of a single actor is itself. */
    static GroupId firstGroupOf(GroupId group) {
        return typeOf(group.value())
                .map(type -> new GroupId(firstGroupOf(type)))
                .orElse(group);
    }

    /** Returns the name of the group with this number, from 0. */
    static String groupOf(String type, int number) {
        return number == 0 ? firstGroupOf(type) : "entities" + (number + 1) + "-" + type;
    }

    /** Returns, for each of the type's groups in a Raft group, the slices of the groups that were created after it. It owns none of them, whatever its log contains. */
    Map<String, BitSet> ownedAfter(String raftGroup);

    /** Returns the Raft group that a move may have given the entities of {@code raftGroup}, if the replicas of neither show that. */
    Optional<String> unconfirmedSuccessorOf(String raftGroup);

    /** Repeats the splits that a recovery has lost in the first group or in a parent, as far as these groups have leaders. */
    void reconcile();

    /** Describes the slices that have no owner or two, and a split that is stuck. */
    List<String> problems();
}
