package org.uitto.history;

import com.esotericsoftware.kryo.KryoException;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.NotInfluenceReceiveTimeout;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.ReceiveTimeout;
import org.apache.pekko.persistence.JournalProtocol.RecoverySuccess;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessages;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessagesFailure;
import org.apache.pekko.persistence.JournalProtocol.ReplayedMessage;
import org.apache.pekko.persistence.Persistence;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.kryo.MessageRoom;

/**
 * Finds pages in a journal, one query at a time. It uses the replay protocol of persistent actors, the only read API
 * that all journals have. Pages are ordered, so it uses binary search, and it caches the position of sequential
 * readers. An unreadable page fails the query. A journal timeout stops the actor, because the reply may still arrive
 * later.
 */
final class JournalEventPageFinder extends AbstractActor {
    private static final Logger LOG = LoggerFactory.getLogger(JournalEventPageFinder.class);
    private static final Duration REPLAY_TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_CURSORS = 256;
    private static final int MAX_PAGES_PER_READ = 64;

    /** The approximate maximum size of a concatenated page, unless the message size limit is lower. */
    private static final int MAX_PAGE_BYTES = 64 * 1024;

    /**
     * Requests the first page that {@code isWanted} accepts; it must accept all later pages too.
     *
     * @param lowest the first sequence number to search
     * @param highest the last sequence number
     * @param found fails if the journal does
     */
    record First(long lowest, long highest, Predicate<EventPage> isWanted, CompletableFuture<Optional<Located>> found)
            implements NoSerializationVerificationNeeded, NotInfluenceReceiveTimeout {}

    /** Requests the events from an index on. */
    record From(long highest, HistoryStore.Find query, boolean joinsPages)
            implements NoSerializationVerificationNeeded, NotInfluenceReceiveTimeout {}

    /** A page and its sequence number. */
    record Located(long sequenceNr, EventPage page) {}

    /** The position of a sequential reader, and the number of pages to read there at once. */
    private record Cursor(long sequenceNr, int count) {}

    private final String persistenceId;
    private final ActorRef journal;
    private final int maxPageBytes;
    private final Queue<Search> waiting = new ArrayDeque<>();
    private final Map<Long, Cursor> cursors = new LinkedHashMap<>();

    /** A queued query and its result. */
    private record Search(Runnable start, CompletableFuture<?> result) {}

    private Optional<Search> current = Optional.empty();

    /** The state of the current replay: its pages, its failure and its continuation. */
    private List<Located> replayed = new ArrayList<>();

    private Optional<Exception> decodeFailure = Optional.empty();

    private Consumer<List<Located>> reader = _ -> {};

    private JournalEventPageFinder(String persistenceId, String plugin) {
        this.persistenceId = persistenceId;
        this.journal = Persistence.get(getContext().getSystem()).journalFor(plugin, ConfigFactory.empty());
        this.maxPageBytes = MessageRoom.atMost(
                MAX_PAGE_BYTES, getContext().getSystem().settings().config());
    }

    static Props props(String persistenceId, String plugin) {
        return Props.create(JournalEventPageFinder.class, () -> new JournalEventPageFinder(persistenceId, plugin));
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(First.class, query -> add(() -> binarySearch(query), query.found()))
                .match(From.class, query -> add(() -> find(query), query.query().found()))
                .match(ReplayedMessage.class, this::onReplayed)
                .match(RecoverySuccess.class, _ -> onEnd())
                .match(ReplayMessagesFailure.class, failure -> onFailure(failure.cause()))
                .match(ReceiveTimeout.class, _ -> onTimeout())
                .build();
    }

    private void add(Runnable start, CompletableFuture<?> result) {
        waiting.add(new Search(start, result));
        if (current.isEmpty()) {
            next();
        }
    }

    private void next() {
        current = Optional.ofNullable(waiting.poll());
        current.ifPresent(search -> search.start().run());
    }

    private void read(long from, long to, int count, Consumer<List<Located>> then) {
        replayed = new ArrayList<>();
        decodeFailure = Optional.empty();
        reader = then;
        getContext().setReceiveTimeout(REPLAY_TIMEOUT);
        journal.tell(new ReplayMessages(from, to, count, persistenceId, getSelf()), getSelf());
    }

    private void onReplayed(ReplayedMessage message) {
        try {
            byte[] bytes = (byte[]) message.persistent().payload();
            replayed.add(new Located(message.persistent().sequenceNr(), EventPage.ofBytes(bytes)));
        } catch (KryoException | ClassCastException e) {
            decodeFailure = Optional.of(e);
        }
    }

    private void onEnd() {
        getContext().cancelReceiveTimeout();
        decodeFailure.ifPresentOrElse(this::onFailure, () -> reader.accept(replayed));
    }

    private void onFailure(Throwable cause) {
        getContext().cancelReceiveTimeout();
        LOG.warn("Failed to read event history {}", persistenceId, cause);
        current.ifPresent(search -> search.result().completeExceptionally(cause));
        next();
    }

    private void onTimeout() {
        LOG.warn(
                "The journal has not replayed event history {} within {} s", persistenceId, REPLAY_TIMEOUT.toSeconds());
        getContext().stop(getSelf());
    }

    private void binarySearch(First query) {
        binarySearch(query.lowest(), query.highest(), query.isWanted(), Optional.empty(), found -> {
            query.found().complete(found);
            next();
        });
    }

    /**
     * Searches from {@code low} to {@code high}, and falls back to {@code best}. The journal skips deleted events and
     * returns the next one.
     */
    private void binarySearch(
            long low,
            long high,
            Predicate<EventPage> isWanted,
            Optional<Located> best,
            Consumer<Optional<Located>> then) {
        if (low > high) {
            then.accept(best);
            return;
        }
        long middle = low + (high - low) / 2;
        read(middle, high, 1, pages -> {
            Optional<Located> replayedPage = pages.stream().findFirst();
            if (replayedPage.filter(each -> !isWanted.test(each.page())).isPresent()) {
                binarySearch(replayedPage.get().sequenceNr() + 1, high, isWanted, best, then);
            } else {
                binarySearch(low, middle - 1, isWanted, replayedPage.or(() -> best), then);
            }
        });
    }

    private void find(From query) {
        long index = query.query().index();
        Cursor cursor = cursors.remove(index);
        if (cursor != null && cursor.sequenceNr() <= query.highest()) {
            read(cursor.sequenceNr(), query.highest(), cursor.count(), pages -> {
                result(query, pages, cursor.count());
                next();
            });
            return;
        }
        binarySearch(1, query.highest(), page -> page.lastIndex() >= index, Optional.empty(), found -> {
            result(query, found.stream().toList(), 1);
            next();
        });
    }

    private void result(From query, List<Located> found, int requestedCount) {
        List<EventPage> pages = new ArrayList<>();
        int lengthBytes = 0;
        for (Located located : found) {
            EventPage page = located.page();
            boolean fits = pages.isEmpty()
                    || (query.joinsPages()
                            && page.firstIndex() == pages.getLast().lastIndex() + 1
                            && lengthBytes + page.events().length() <= maxPageBytes);
            if (!fits) {
                break;
            }
            pages.add(page);
            lengthBytes += page.events().length();
        }
        if (pages.isEmpty()) {
            query.query().found().complete(Optional.empty());
            return;
        }
        boolean isAll = pages.size() == found.size();
        int next = isAll ? Math.min(2 * requestedCount, MAX_PAGES_PER_READ) : pages.size();
        EventPage page = EventPage.joined(pages);
        cacheCursor(page.lastIndex() + 1, new Cursor(found.get(pages.size() - 1).sequenceNr() + 1, next));
        query.query().found().complete(Optional.of(page));
    }

    private void cacheCursor(long index, Cursor cursor) {
        cursors.put(index, cursor);
        if (cursors.size() > MAX_CURSORS) {
            cursors.remove(cursors.keySet().iterator().next());
        }
    }
}
