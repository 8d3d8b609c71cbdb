package org.uitto.node;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.core.Quiescent;
import org.uitto.log.GroupId;
import org.uitto.node.NodeHub.QuiescentGroup;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.Wake;

/**
 * Tracks the quiescent groups of one node. For the groups that it leads, the node sends keep-alives to the followers
 * and expects acknowledgements; for the others it expects keep-alives. A group is woken when these time out. A list of
 * groups is sent once with a version; later keep-alives carry only the version. Not thread-safe.
 */
final class QuiescenceTracker {
    private record LedGroup(Quiescent quiescent, List<Contact> followers, ActorRef<RaftInput> raft, long sinceNanos) {}

    private record FollowedGroup(Quiescent quiescent, ActorRef<RaftInput> raft, long sinceNanos) {}

    /** The list that is sent to one follower node, and whether that node has acknowledged it. */
    private static final class SentList {
        final Map<GroupId, Quiescent> groups = new TreeMap<>();
        long version;
        boolean isAcknowledged;
    }

    /** The list that was received from one leader node. */
    private static final class ReceivedList {
        /** Whether all listed groups were quiescent here too at the last check. */
        boolean matchesLocalState;

        Map<GroupId, Quiescent> groups = Map.of();
        long version;
        long atNanos;
        Map<GroupId, Quiescent> partial = new LinkedHashMap<>();
        long partialVersion;

        ReceivedList(long nowNanos) {
            this.atNanos = nowNanos;
        }

        boolean contains(GroupId group, Quiescent quiescent) {
            return quiescent.equals(groups.get(group));
        }
    }

    private final long timeoutNanos;
    private final Map<GroupId, LedGroup> led = new HashMap<>();
    private final Map<GroupId, FollowedGroup> followed = new LinkedHashMap<>();
    private final Map<Contact, SentList> sent = new LinkedHashMap<>();
    private final Map<Contact, Long> acknowledgedAtNanos = new HashMap<>();
    private final Map<Contact, ReceivedList> received = new LinkedHashMap<>();
    private boolean allAreListed = true;
    private long version;

    /**
     * Creates a tracker without quiescent groups.
     *
     * @param timeoutNanos the keep-alive timeout
     * @param firstVersion the first list version; no earlier process at the same address may have used it or the
     *     following ones
     */
    QuiescenceTracker(long timeoutNanos, long firstVersion) {
        this.timeoutNanos = timeoutNanos;
        this.version = firstVersion;
    }

    /** Returns whether no group is quiescent. */
    boolean isEmpty() {
        return led.isEmpty() && followed.isEmpty();
    }

    /** Adds a quiescent group that this node leads. {@code raft} is the actor to wake. */
    void addLed(QuiescentGroup group, List<Contact> followers, ActorRef<RaftInput> raft, long nowNanos) {
        led.put(group.group(), new LedGroup(group.quiescent(), followers, raft, nowNanos));
        for (Contact follower : followers) {
            SentList list = sent.computeIfAbsent(follower, _ -> new SentList());
            list.groups.put(group.group(), group.quiescent());
            changed(list);
        }
    }

    private void changed(SentList list) {
        list.version = ++version;
        list.isAcknowledged = false;
    }

    /** Adds a quiescent group that another node leads. */
    void addFollowed(QuiescentGroup group, ActorRef<RaftInput> raft, long nowNanos) {
        followed.put(group.group(), new FollowedGroup(group.quiescent(), raft, nowNanos));
        allAreListed = false;
    }

    /** Removes a group that is no longer quiescent on this node. */
    void remove(GroupId group) {
        if (followed.remove(group) != null) {
            received.values().forEach(list -> list.matchesLocalState = false);
        }
        LedGroup ledGroup = led.remove(group);
        for (Contact follower : ledGroup == null ? List.<Contact>of() : ledGroup.followers()) {
            SentList list = sent.get(follower);
            if (list != null && list.groups.remove(group) != null) {
                changed(list);
                if (list.groups.isEmpty()) {
                    sent.remove(follower);
                }
            }
        }
    }

    /** Sends keep-alives: the whole list if the other node does not have it, and otherwise only its version. */
    interface KeepAliveSender {
        void list(Contact to, long version, List<QuiescentGroup> groups);

        void sendVersion(Contact to, long version);
    }

    /** Sends a keep-alive to each follower node. */
    void sendKeepAlives(KeepAliveSender sender) {
        sent.forEach((contact, list) -> {
            if (list.isAcknowledged) {
                sender.sendVersion(contact, list.version);
            } else {
                sender.list(
                        contact,
                        list.version,
                        list.groups.entrySet().stream()
                                .map(each -> new QuiescentGroup(each.getKey(), each.getValue()))
                                .toList());
            }
        });
    }

    /** Handles an acknowledgement from {@code follower}, which has no replica of the {@code unknown} groups. */
    void onAck(Contact follower, long listVersion, boolean isAcknowledged, List<GroupId> unknown, long nowNanos) {
        acknowledgedAtNanos.put(follower, nowNanos);
        SentList list = sent.get(follower);
        if (list == null || list.version != listVersion) {
            return; // Acknowledges an outdated list.
        }
        list.isAcknowledged = isAcknowledged;
        for (GroupId group : unknown) {
            LedGroup ledGroup = led.get(group);
            if (ledGroup != null) {
                ledGroup.raft().tell(Wake.INSTANCE);
            }
        }
    }

    /**
     * Handles one part of the list of {@code leader}.
     *
     * @param total the number of groups in the whole list
     * @return whether the list is now complete
     */
    boolean onListPart(Contact leader, long listVersion, int total, List<QuiescentGroup> part, long nowNanos) {
        ReceivedList list = received.computeIfAbsent(leader, _ -> new ReceivedList(nowNanos));
        if (list.partialVersion != listVersion) {
            list.partialVersion = listVersion;
            list.partial = new LinkedHashMap<>();
        }
        part.forEach(each -> list.partial.put(each.group(), each.quiescent()));
        if (list.partial.size() == total) {
            list.groups = list.partial;
            list.version = listVersion;
            list.atNanos = nowNanos;
            list.matchesLocalState = false;
            allAreListed = false;
        }
        return list.partial.size() == total;
    }

    /**
     * Handles a keep-alive that carries only a version.
     *
     * @return whether this version of the list is known here
     */
    boolean onVersion(Contact leader, long listVersion, long nowNanos) {
        ReceivedList list = received.get(leader);
        if (list == null || list.version != listVersion) {
            return false;
        }
        list.atNanos = nowNanos;
        return true;
    }

    /** Passes to {@code action} each group in {@code leader}'s list that is not in the same quiescent state here. */
    void forEachMismatch(Contact leader, Consumer<QuiescentGroup> action) {
        ReceivedList list = received.get(leader);
        if (list == null || list.matchesLocalState) {
            return;
        }
        list.matchesLocalState = true;
        list.groups.forEach((group, quiescent) -> {
            FollowedGroup known = followed.get(group);
            if (known == null || !known.quiescent().equals(quiescent)) {
                list.matchesLocalState = false;
                action.accept(new QuiescentGroup(group, quiescent));
            }
        });
    }

    /** Wakes the groups whose keep-alives or acknowledgements have timed out. */
    void wakeTimedOut(long nowNanos) {
        if (sent.keySet().stream().anyMatch(follower -> isTimedOut(follower, nowNanos))) {
            led.values().stream()
                    .filter(ledGroup ->
                            ledGroup.followers().stream().anyMatch(each -> isTimedOut(each, ledGroup, nowNanos)))
                    .forEach(ledGroup -> ledGroup.raft().tell(Wake.INSTANCE));
        }
        boolean someExpired = received.values().removeIf(list -> nowNanos - list.atNanos >= timeoutNanos);
        if (someExpired || !allAreListed) {
            wakeUnlisted(nowNanos);
        }
    }

    private void wakeUnlisted(long nowNanos) {
        allAreListed = true;
        for (Iterator<Map.Entry<GroupId, FollowedGroup>> each =
                        followed.entrySet().iterator();
                each.hasNext(); ) {
            Map.Entry<GroupId, FollowedGroup> entry = each.next();
            boolean isListed = received.values().stream()
                    .anyMatch(list ->
                            list.contains(entry.getKey(), entry.getValue().quiescent()));
            if (!isListed && nowNanos - entry.getValue().sinceNanos() >= timeoutNanos) {
                each.remove();
                entry.getValue().raft().tell(Wake.INSTANCE);
            }
            allAreListed &= isListed;
        }
    }

    private boolean isTimedOut(Contact follower, long nowNanos) {
        Long onAck = acknowledgedAtNanos.get(follower);
        return onAck == null || nowNanos - onAck >= timeoutNanos;
    }

    private boolean isTimedOut(Contact follower, LedGroup ledGroup, long nowNanos) {
        long onAck = acknowledgedAtNanos.getOrDefault(follower, ledGroup.sinceNanos());
        long last = onAck - ledGroup.sinceNanos() > 0 ? onAck : ledGroup.sinceNanos();
        return nowNanos - last >= timeoutNanos;
    }
}
