package org.uitto.node;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.uitto.log.GroupId;

/**
 * Lets a member that has lost its disk find its quiescent groups. Such a member knows only the nodes in its settings, and the groups send it
 * nothing. So the leaders' node pings it, with one message for all groups, and its empty replicas ask the nodes that ping. Not thread-safe.
 */
final class AbsentMembers {
    /** The version in a {@link NodeHub.StillQuiescent} that is a ping. It names no list, so version 0.2 ignores it. */
    static final long PING = 0;

    private final long expiryNanos;
    private final Map<GroupId, List<Contact>> absentByGroup = new HashMap<>();
    private final Map<Contact, Integer> groupCounts = new LinkedHashMap<>();
    private final Map<Contact, Long> pingedAtNanos = new LinkedHashMap<>();

    /** @param expiryNanos how long a ping is remembered */
    AbsentMembers(long expiryNanos) {
        this.expiryNanos = expiryNanos;
    }

    /** Records that {@code group}, which this node leads, is quiescent without the members at {@code absent}. */
    void add(GroupId group, List<Contact> absent) {
        remove(group);
        absentByGroup.put(group, absent);
        absent.forEach(contact -> groupCounts.merge(contact, 1, Integer::sum));
    }

    /** Records that {@code group} is no longer quiescent. */
    void remove(GroupId group) {
        List<Contact> absent = absentByGroup.remove(group);
        if (absent != null) {
            absent.forEach(
                    contact -> groupCounts.computeIfPresent(contact, (_, count) -> count == 1 ? null : count - 1));
        }
    }

    /** Passes each node that must be pinged to {@code action}. */
    void forEachAbsent(Consumer<Contact> action) {
        groupCounts.keySet().forEach(action);
    }

    void onPing(Contact from, long nowNanos) {
        pingedAtNanos.put(from, nowNanos);
    }

    /** Returns the nodes that have recently pinged this one. */
    Set<Contact> pinging(long nowNanos) {
        pingedAtNanos.values().removeIf(atNanos -> nowNanos - atNanos >= expiryNanos);
        return pingedAtNanos.keySet();
    }
}
