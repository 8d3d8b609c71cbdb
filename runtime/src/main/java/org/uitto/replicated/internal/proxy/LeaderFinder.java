package org.uitto.replicated.internal.proxy;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.replicated.internal.protocol.Backoff;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderIs;
import org.uitto.replicated.internal.protocol.ReplicaInput.WhoLeads;

/** Who leads, as far as a proxy knows; asks around when it does not. Not thread-safe. */
final class LeaderFinder {
    /** The leader of {@code term}, found at {@code contact}. */
    record Found(long term, String contact) {}

    private static final int LOOKS_PER_SEARCH = 8;

    /** So a command is given up no more than 3 % late. */
    private static final int LOOKS_BEFORE_GIVING_UP = 32;

    private final ReplicaLocator locator;
    private final ActorRef<ProxyInput> returnAddress;
    private final Backoff search;
    private final long maxLeisureNanos;
    private Optional<Found> leader = Optional.empty();
    private long latestTerm;
    private boolean takesPieces;

    LeaderFinder(ReplicaLocator locator, ProxySettings settings, ActorRef<ProxyInput> returnAddress) {
        this.locator = locator;
        this.returnAddress = returnAddress;
        this.search = new Backoff(settings.searchInterval());
        this.maxLeisureNanos = settings.giveUpAfter().toNanos() / LOOKS_BEFORE_GIVING_UP;
    }

    Optional<Found> leader() {
        return leader;
    }

    /**
     * Hears who leads. Returns whether it is a leader to go by.
     *
     * <p>A term counts once it has a leader: then a quorum has it on disk. One without may be forgotten in a crash, and whoever had
     * believed in it would wait for it for ever.
     */
    boolean hears(LeaderIs news) {
        locator.learn(news.members());
        takesPieces |= news.takesPieces(); // A group does not go back.
        if (news.contact().isEmpty() && leader.isEmpty()) {
            search.postpone(); // That replica says by itself when there is one.
        }
        if (news.contact().isEmpty() || news.term() < latestTerm) {
            return false;
        }
        if (news.term() > latestTerm) {
            search.reset();
        }
        latestTerm = news.term();
        leader = news.contact().map(contact -> new Found(news.term(), contact));
        return true;
    }

    /** Whether the group takes commands that are larger than a message, as far as it has said. */
    boolean takesPieces() {
        return takesPieces;
    }

    /** Whoever was said to lead {@code term} does so no more, or never did. */
    void forgetUpTo(long term) {
        if (leader.filter(known -> known.term() <= term).isPresent()) {
            forget();
        }
    }

    /** Forgets the leader, its term and its capabilities, which belong to a history that the proxy has left. */
    void leaveHistory() {
        latestTerm = 0;
        takesPieces = false;
        forget();
    }

    /** Whoever was taken for the leader is not. */
    void forget() {
        leader = Optional.empty();
        search.reset();
    }

    /**
     * Asks around, less and less often while nothing changes: a leader that is only slow must not get slower by being asked, and
     * whoever was asked says by itself when there is another.
     */
    void searchIfDue(long nowNanos) {
        if (search.isDue(nowNanos)) {
            search.attempted(nowNanos);
            search();
        }
    }

    /**
     * How long the proxy may leave things alone. Without a leader there is little to look after, and thousands of proxies that look all the
     * time take from their groups the processor that these need to elect one.
     */
    long leisureNanos() {
        return leader.isEmpty() ? Math.min(search.waitNanos() / LOOKS_PER_SEARCH, maxLeisureNanos) : 0;
    }

    void search() {
        locator.contacts().forEach(contact -> locator.ask(contact, new WhoLeads(returnAddress)));
    }
}
