package org.uitto.entity.internal.scan;

import java.time.Duration;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.scan.ScanMessage.Chunk;
import org.uitto.entity.internal.scan.ScanMessage.Fetch;

/**
 * The actor that serves the chunks of one scan. Its reader contacts it directly, because a proxy would repeat a slow
 * request at another replica. It stops when the reader closes it, or has been silent for a minute.
 */
final class Scanner {
    private static final Duration MAX_SILENCE = Duration.ofMinutes(1);

    private final ChunkWriter writer;
    private final Executor executor;

    /** The chunks that the reader may still request. Each is written after the one before. */
    private final NavigableMap<Long, CompletableFuture<Chunk>> chunks = new TreeMap<>();

    private Scanner(ChunkWriter writer, Executor executor) {
        this.writer = writer;
        this.executor = executor;
        chunks.put(0L, CompletableFuture.supplyAsync(writer::next, executor));
    }

    static Behavior<Fetch> create(ChunkWriter writer, String secret) {
        return Behaviors.setup(context -> {
            Scanner scanner =
                    new Scanner(writer, context.getSystem().dispatchers().lookup(DispatcherSelector.blocking()));
            context.setReceiveTimeout(
                    MAX_SILENCE,
                    new Fetch(Fetch.CLOSE, false, secret, context.getSystem().ignoreRef()));
            return Behaviors.receive(Fetch.class)
                    .onMessage(Fetch.class, fetch -> !fetch.secret().equals(secret), fetch -> Behaviors.unhandled())
                    .onMessage(Fetch.class, fetch -> fetch.number() == Fetch.CLOSE, fetch -> Behaviors.stopped())
                    .onMessage(Fetch.class, scanner::onFetch)
                    .onSignal(PostStop.class, stopped -> {
                        writer.close();
                        return Behaviors.same();
                    })
                    .build();
        });
    }

    private Behavior<Fetch> onFetch(Fetch fetch) {
        if (fetch.number() < chunks.firstKey() || fetch.number() > chunks.lastKey() + Fetch.WINDOW) {
            return Behaviors.same(); // A delayed copy of a request that has its reply.
        }

        while (chunks.lastKey() < fetch.number()) {
            chunks.put(
                    chunks.lastKey() + 1,
                    chunks.lastEntry().getValue().thenApplyAsync(before -> writer.next(), executor));
        }
        CompletableFuture<Chunk> chunk = Objects.requireNonNull(chunks.get(fetch.number()));
        if (fetch.isRepeat() && !chunk.isDone()) { // Shows that this node is alive, however large a state is.
            fetch.replyTo().tell(Chunk.of(Status.PENDING, "", 0));
        } else {
            var unused = chunk.thenAccept(fetch.replyTo()::tell);
        }
        chunks.headMap(chunks.lastKey() - Fetch.WINDOW, true).clear();
        return Behaviors.same();
    }
}
