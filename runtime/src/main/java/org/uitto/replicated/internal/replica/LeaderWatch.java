package org.uitto.replicated.internal.replica;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.Lineage;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderIs;

/**
 * The proxies that have asked a replica who leads since that last changed, and so wait for the next leader. They are told at once:
 * they need not ask again and again. A proxy that is told nothing, since its question or the news was lost, asks again. Not
 * thread-safe.
 */
final class LeaderWatch {
    /** More proxies than anyone has; those that asked first are forgotten. */
    private static final int MAX_PROXIES = 10_000;

    /** Others hear it when they ask again. */
    private static final int MAX_KNOWN = 1_000;

    private final Set<ActorRef<ProxyInput>> proxies = new LinkedHashSet<>();

    /** All that have ever asked, until they have been told that the group takes pieces. */
    private final Set<ActorRef<ProxyInput>> known = new LinkedHashSet<>();

    private final Set<ActorRef<ProxyInput>> awaitingLineage = new LinkedHashSet<>();

    private boolean takesPieces;

    /** Has {@code proxy} told of the next leader. */
    void add(ActorRef<ProxyInput> proxy) {
        add(proxy, proxies, MAX_PROXIES);
        if (!takesPieces) {
            add(proxy, known, MAX_KNOWN);
        }
    }

    private static void add(ActorRef<ProxyInput> proxy, Set<ActorRef<ProxyInput>> all, int most) {
        all.add(proxy);
        if (all.size() > most) {
            Iterator<ActorRef<ProxyInput>> first = all.iterator();
            first.next();
            first.remove();
        }
    }

    /** The group takes pieces from now on, as {@code news} say. */
    void takesPieces(LeaderIs news) {
        takesPieces = true;
        known.forEach(proxy -> tell(proxy, news));
        known.clear();
    }

    /** There is another leader. */
    void tell(LeaderIs news) {
        proxies.forEach(proxy -> tell(proxy, news));
        proxies.clear();
    }

    /** Sends {@code news} to {@code proxy}, and remembers the proxy if the news names a leader but no lineage yet. */
    void tell(ActorRef<ProxyInput> proxy, LeaderIs news) {
        LeaderIs readable = news.readableBy(proxy);
        proxy.tell(readable);
        if (readable.contact().isPresent() && readable.lineage().equals(Optional.of(Lineage.UNKNOWN))) {
            add(proxy, awaitingLineage, MAX_PROXIES);
        }
    }

    /** Sends {@code news}, which has a lineage, to the proxies that received a leader without one. */
    void tellLineage(LeaderIs news) {
        awaitingLineage.forEach(proxy -> {
            proxy.tell(news);
            if (news.contact().isEmpty()) {
                add(proxy);
            }
        });
        awaitingLineage.clear();
    }
}
