package org.uitto.entity.transactions;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.live.WatchMessage.Receipt;
import org.uitto.replicated.internal.part.LiveQueryCounters;

/** The subscribers of equal procedures, and their latest result. Guarded by the lock of its {@link Watcher}. */
final class LiveQuery {
    /** The identity of a query: its serialized procedure, and the options of its {@link Transactions}. */
    record Key(ByteString procedure, Optional<String> onlyLog, Duration timeout) {}

    /** @param firstType null if the procedure ends before it uses a type */
    record Definition(
            Key key,
            TransactionClient client,
            Class<?> procedure,
            @Nullable EntityTypeKey<?> firstType) {}

    /** One materialization of a stream. Its methods must not block. */
    abstract static class Subscriber {
        /** Null unless it is subscribed. */
        @Nullable
        LiveQuery query;

        /** Its first result is from a later read than this. */
        private long afterRead;

        private boolean hasDemand;
        private @Nullable UUID lastHash;

        /** Takes an encoded result, once for each demand. */
        abstract void onResult(byte[] result);

        /** @param failure null at the shutdown of the process */
        abstract void onEnd(@Nullable Throwable failure);
    }

    final long id;
    final Definition definition;
    final LiveQueryCounters.OfProcedure counts;

    /** The number of the latest read that has started. */
    long readCount;

    /** Whether it is queued, has a read in flight, or pauses. */
    boolean isBusy;

    long queuedAtNanos;
    boolean isSlow;

    /** The duration of its last run. */
    long runNanos;

    boolean needsReplica;

    /** Whether its result can change without a notice, so that it is read again at each tick. */
    boolean isPolled;

    /** The log whose {@link #session} has the read set of the result; null if no replica has. */
    @Nullable
    WatchedLog log;

    long session;

    /** The index of the result in its {@link #log}. */
    long index;

    /** When the first of the reads started that have failed since the last result; null if none has. */
    @Nullable
    Long failingSinceNanos;

    private final Set<Subscriber> subscribers = new LinkedHashSet<>(2);
    private int demandCount;
    private boolean isOutdated;

    /** Whether anything but a notice has outdated it. */
    private boolean needsLinearizableRead;

    private long resultRead;
    private @Nullable UUID hash;

    /** Kept only while it is current, and a subscriber has yet to get it. It may have data that is then erased. */
    private byte @Nullable [] result;

    private int lackingCount;

    LiveQuery(long id, Definition definition, LiveQueryCounters.OfProcedure counts) {
        this.id = id;
        this.definition = definition;
        this.counts = counts;
    }

    boolean isEnded() {
        return subscribers.isEmpty();
    }

    boolean hasHadResult() {
        return hash != null;
    }

    /** Returns whether it relies on its session for the next change. */
    boolean isSettled() {
        return !isBusy && !isOutdated;
    }

    boolean needsRead() {
        return isOutdated && demandCount > 0;
    }

    /** The subscriber must see the writes that were acknowledged before it, and so needs a new read. */
    void add(Subscriber subscriber) {
        subscriber.query = this;
        subscriber.afterRead = readCount;
        subscribers.add(subscriber);
        counts.subscribers().increment();
        outdate();
    }

    void remove(Subscriber subscriber) {
        subscriber.query = null;
        subscribers.remove(subscriber);
        demandCount -= subscriber.hasDemand ? 1 : 0;
        counts.subscribers().decrement();
    }

    void outdate() {
        needsLinearizableRead = true;
        onNotice();
    }

    void onNotice() {
        isOutdated = true;
        result = null;
    }

    /** Returns whether its next read needs no read index. Its replica has the change, and sends a notice for each later one. */
    boolean mayReadLocally() {
        return !needsLinearizableRead && log != null && session == log.currentSession;
    }

    /** Returns whether a result is known not to be older than the last one. */
    boolean precedes(@Nullable Receipt receipt) {
        return receipt != null && receipt.session() == session && receipt.index() >= index;
    }

    void onReadStarted() {
        readCount++;
        isOutdated = false;
        needsLinearizableRead = false;
    }

    void onDemand(Subscriber subscriber) {
        subscriber.hasDemand = true;
        demandCount++;
        if (result != null && lacksResult(subscriber)) {
            send(subscriber, result);
            result = --lackingCount == 0 ? null : result;
        }
    }

    private boolean lacksResult(Subscriber subscriber) {
        return resultRead > subscriber.afterRead && !Objects.equals(hash, subscriber.lastHash);
    }

    private void send(Subscriber subscriber, byte[] encoded) {
        subscriber.hasDemand = false;
        subscriber.lastHash = hash;
        demandCount--;
        subscriber.onResult(encoded);
    }

    /** Takes the result of the latest read. Waiting subscribers get it even if it is outdated, or a busy query would send nothing. */
    void onResult(byte[] encoded, UUID newHash) {
        counts.runs().increment();
        if (newHash.equals(hash)) {
            counts.unchangedRuns().increment();
        }
        hash = newHash;
        resultRead = readCount;
        failingSinceNanos = null;
        lackingCount = 0;
        for (Subscriber each : subscribers) {
            if (lacksResult(each) && each.hasDemand) {
                send(each, encoded);
            } else if (lacksResult(each)) {
                lackingCount++;
            }
        }
        result = isOutdated || lackingCount == 0 ? null : encoded;
    }

    /** Ends and removes all subscribers. */
    void end(@Nullable Throwable failure) {
        for (Subscriber each : List.copyOf(subscribers)) {
            remove(each);
            each.onEnd(failure);
        }
    }
}
