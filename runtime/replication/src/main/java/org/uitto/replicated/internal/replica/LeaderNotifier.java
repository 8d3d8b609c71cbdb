package org.uitto.replicated.internal.replica;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.Lineage;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;

/**
 * Notifies proxies of the next leader change, so that they need not poll. A proxy subscribes by asking this replica for
 * the leader. If its request or the notification is lost, it asks again. Not thread-safe.
 */
final class LeaderNotifier {
    /** A generous limit; the oldest subscribers are evicted first. */
    private static final int MAX_PROXIES = 10_000;

    /** Evicted proxies learn of an upgrade with their next request. */
    private static final int MAX_AWAITING_UPGRADE = 1_000;

    private final Set<ActorRef<ProxyInput>> proxies = new LinkedHashSet<>();

    /** All proxies that have ever asked, until they are notified of protocol version 9. */
    private final Set<ActorRef<ProxyInput>> awaitingUpgrade = new LinkedHashSet<>();

    private final Set<ActorRef<ProxyInput>> awaitingLineage = new LinkedHashSet<>();

    private boolean isUpgraded;

    /** Subscribes {@code proxy} to the next leader change. */
    void add(ActorRef<ProxyInput> proxy) {
        add(proxy, proxies, MAX_PROXIES);
        if (!isUpgraded) {
            add(proxy, awaitingUpgrade, MAX_AWAITING_UPGRADE);
        }
    }

    private static void add(ActorRef<ProxyInput> proxy, Set<ActorRef<ProxyInput>> all, int max) {
        all.add(proxy);
        if (all.size() > max) {
            Iterator<ActorRef<ProxyInput>> first = all.iterator();
            first.next();
            first.remove();
        }
    }

    /** Notifies the proxies that the group has protocol version 9. */
    void onUpgraded(LeaderInfo info) {
        isUpgraded = true;
        awaitingUpgrade.forEach(proxy -> send(proxy, info));
        awaitingUpgrade.clear();
    }

    /** Notifies the subscribers of a new leader. */
    void send(LeaderInfo info) {
        proxies.forEach(proxy -> send(proxy, info));
        proxies.clear();
    }

    /** Sends {@code info} to {@code proxy}, and remembers the proxy if it names a leader but no lineage yet. */
    void send(ActorRef<ProxyInput> proxy, LeaderInfo info) {
        proxy.tell(info);
        if (info.contact().isPresent() && info.lineage().equals(Optional.of(Lineage.UNKNOWN))) {
            add(proxy, awaitingLineage, MAX_PROXIES);
        }
    }

    /** Sends {@code info}, which has a lineage, to the proxies that received a leader without one. */
    void sendLineage(LeaderInfo info) {
        awaitingLineage.forEach(proxy -> {
            proxy.tell(info);
            if (info.contact().isEmpty()) {
                add(proxy);
            }
        });
        awaitingLineage.clear();
    }
}
