package org.uitto.internal.census;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.uitto.log.GroupId;

/**
 * The extent of a census, which bounds its cost. Everything outside it is unknown, with the reason {@link Uncertainty#NOT_ASKED}.
 *
 * @param coversAllGroups false if only the {@code named} groups are covered
 * @param named groups that are looked up even in a journal that cannot list its contents
 * @param readsJournals whether to tell stored groups from absent ones
 * @param asksStartingNodes whether to read also the journals of nodes that are starting
 */
public record CensusScope(
        boolean coversAllGroups, Set<GroupId> named, boolean readsJournals, boolean asksStartingNodes) {
    /** Only each node's version and the names of its started groups. */
    public static final CensusScope NODES = new CensusScope(false, Set.of(), false, false);

    /** All started groups. */
    public static final CensusScope STARTED = new CensusScope(true, Set.of(), false, false);

    /** All groups, started or stored. */
    public static final CensusScope ALL = new CensusScope(true, Set.of(), true, false);

    /** Returns the scope of one group, started or stored. */
    public static CensusScope of(GroupId group) {
        return new CensusScope(false, Set.of(group), true, false);
    }

    /** Adds named groups. */
    public CensusScope naming(Collection<GroupId> groups) {
        Set<GroupId> all = new TreeSet<>(named);
        all.addAll(groups);
        return new CensusScope(coversAllGroups, all, readsJournals, asksStartingNodes);
    }

    public CensusScope withStartingNodes() {
        return new CensusScope(coversAllGroups, named, readsJournals, true);
    }

    boolean covers(GroupId group) {
        return coversAllGroups || named.contains(group);
    }
}
