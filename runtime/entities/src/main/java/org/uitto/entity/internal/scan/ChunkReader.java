package org.uitto.entity.internal.scan;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.scan.ScanMessage.Chunk;
import org.uitto.entity.internal.scan.ScanMessage.End;
import org.uitto.entity.internal.scan.ScanMessage.Fetch;
import org.uitto.entity.internal.scan.ScanMessage.Opened;
import org.uitto.replicated.ReplicationException;

/**
 * Fetches the chunks of one {@link Scanner}, and joins them into pages.
 *
 * @param subject what is read, for messages
 * @param maxSilence how long the node may fail to reply
 */
public record ChunkReader(EntityNode node, Opened opened, String subject, Duration maxSilence) {
    /** A reader that can start again on another node waits only this long for a silent one. */
    public static final Duration SHORT_SILENCE = Duration.ofSeconds(3);

    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);

    /** The heartbeats of a stream that nobody pulls or cancels end after its state was released as idle. */
    private static final int MAX_IDLE_HEARTBEATS = 60;

    /** The end of a scan before its last page. */
    public static final class Failure extends IllegalStateException {
        /** Whether another scan is likely to succeed soon, because the cause is that of one node. */
        public final boolean isTemporary;

        Failure(Chunk refusal) {
            super(refusal.text());
            this.isTemporary = refusal.status() == Status.UNAVAILABLE;
        }

        /** Returns the failure of the read that has used the scan. */
        public ReplicationException forCaller() {
            String message = String.valueOf(getMessage());
            return isTemporary
                    ? new ReplicationException.NotLeader(message)
                    : new ReplicationException.Rejected(message);
        }
    }

    /** Streams the pages of this many selections, and closes the scan. It can run once, and fails with a {@link Failure}. */
    public Source<Chunk, NotUsed> pages(int selectionCount) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        AtomicBoolean isClosed = new AtomicBoolean();
        AtomicInteger idleHeartbeats = new AtomicInteger();
        return Source.fromIterator(
                        () -> LongStream.iterate(0, number -> number + 1).iterator())
                .mapAsync(Fetch.WINDOW, number -> {
                    CompletableFuture<Chunk> result = new CompletableFuture<>();
                    fetch(number, Duration.ZERO, isClosed, idleHeartbeats, result);
                    return result;
                })
                .takeWhile(chunk -> chunk.end() != End.SELECTION || chunk.selection() < selectionCount - 1, true)
                .mapConcat(chunk -> {
                    if (chunk.status() != Status.FOUND) { // Only here, so that the failure follows all earlier pages.
                        throw new Failure(chunk);
                    }
                    bytes.writeBytes(chunk.bytes());
                    if (chunk.end() == End.NOTHING) {
                        return List.of();
                    }
                    Chunk page = chunk.withBytes(bytes.toByteArray());
                    bytes.reset();
                    return List.of(page);
                })
                .watchTermination((notUsed, done) -> {
                    sendHeartbeats(isClosed, idleHeartbeats);
                    CompletionStageConverter.direct(done).whenComplete((_, _) -> {
                        isClosed.set(true);
                        close();
                    });
                    return notUsed;
                });
    }

    /** Ends the scan. */
    public void close() {
        tell(Fetch.CLOSE);
    }

    private void tell(long signal) {
        opened.scanner().tell(new Fetch(signal, opened.secret(), node.system().ignoreRef()));
    }

    private void sendHeartbeats(AtomicBoolean isClosed, AtomicInteger idleCount) {
        if (!isClosed.get() && idleCount.getAndIncrement() < MAX_IDLE_HEARTBEATS) {
            tell(Fetch.HEARTBEAT);
            node.schedule(HEARTBEAT_INTERVAL, () -> sendHeartbeats(isClosed, idleCount));
        }
    }

    /** Repeats a request with growing timeouts, because a slow network needs more than the first. */
    private void fetch(
            long number,
            Duration silence,
            AtomicBoolean isClosed,
            AtomicInteger idleHeartbeats,
            CompletableFuture<Chunk> result) {
        if (isClosed.get()) {
            return;
        }
        idleHeartbeats.set(0);
        Duration timeout = FIRST_TIMEOUT.plus(silence);
        CompletionStageConverter.direct(AskPattern.<Fetch, Chunk>ask(
                        opened.scanner(),
                        replyTo -> new Fetch(number, opened.secret(), replyTo),
                        timeout,
                        node.system().scheduler()))
                .whenComplete((chunk, failure) -> {
                    if (failure == null && chunk.status() == Status.PENDING) {
                        fetch(number, Duration.ZERO, isClosed, idleHeartbeats, result);
                    } else if (failure == null) {
                        result.complete(chunk);
                    } else if (silence.plus(timeout).compareTo(maxSilence) < 0) {
                        fetch(number, silence.plus(timeout), isClosed, idleHeartbeats, result);
                    } else {
                        String reason = "Node " + opened.text() + " has stopped serving the read of " + subject
                                + ": it is unreachable, or this process has paused. Repeat it.";
                        result.complete(Chunk.of(Status.UNAVAILABLE, reason, 0));
                    }
                });
    }
}
