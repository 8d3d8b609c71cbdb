package org.uitto.entity.internal.scan;

import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.scan.ScanMessage.Chunk;
import org.uitto.entity.internal.scan.ScanMessage.End;
import org.uitto.entity.internal.scan.ScanMessage.Fetch;
import org.uitto.entity.internal.scan.ScanMessage.Opened;
import org.uitto.platform.Platform;
import org.uitto.tls.internal.operator.OperatorAccess;

/**
 * The actor that serves the chunks of one scan. Its reader contacts it directly, because a proxy would repeat a slow
 * request at another replica. It does no work before the first request, and stops when the reader closes it, or has
 * been silent for some seconds.
 */
public final class Scanner {
    /** Counted in receive timeouts, so that a pause of this process is not taken for one of the reader. */
    private static final int MAX_SILENT_SECONDS = 5;

    /** A reader of Uitto 0.8 sends nothing while its consumer is busy. */
    private static final int MAX_SILENT_SECONDS_WITHOUT_HEARTBEATS = 60;

    /** A chunk that takes longer is reported as pending, which shows that this node is alive. */
    private static final Duration MAX_REPLY_DELAY = Duration.ofMillis(500);

    private final ActorSystem<?> system;
    private final ChunkWriter writer;

    /** The chunks that the reader may still request. Each is written after the one before. */
    private final NavigableMap<Long, CompletableFuture<Chunk>> chunks = new TreeMap<>();

    /** False while the reader may have timed out before it learned of this actor, or have chosen another replica. */
    private boolean hasReader;

    private boolean hasHeartbeats;
    private int silentSeconds;

    private Scanner(ActorSystem<?> system, ChunkWriter writer, CompletableFuture<?> ready) {
        this.system = system;
        this.writer = writer;
        chunks.put(-1L, ready.handle((_, _) -> Chunk.of(Status.PENDING, "", 0)));
    }

    /**
     * Starts a scan whose only page is the result of a computation on held states, which it releases.
     *
     * @param computation runs on another thread, and may throw a {@link RejectionException}
     */
    public static Opened ofResult(List<HeldEntities> held, Supplier<byte[]> computation) {
        EntityNode node = held.getFirst().type().node();
        ChunkWriter.Pages result = (_, _) -> {
            Chunk page = new Chunk(Status.FOUND, "", 0, computation.get(), End.SELECTION, 0, List.of());
            held.forEach(HeldEntities::close);
            return page;
        };
        return start(node, new ChunkWriter(node.system(), held, 1, result), 0);
    }

    /** Starts a scan whose only page is the result of a computation that has started. It cancels that when it stops. */
    public static <T> Opened ofLaterResult(EntityNode node, CompletableFuture<T> result, Function<T, byte[]> encoder) {
        ChunkWriter.Pages page =
                (_, _) -> new Chunk(Status.FOUND, "", 0, encoder.apply(result.join()), End.SELECTION, 0, List.of());
        return start(node, new ChunkWriter(node.system(), List.of(), 1, page), 0, result);
    }

    static Opened start(EntityNode node, ChunkWriter writer, long timeMillis) {
        return start(node, writer, timeMillis, CompletableFuture.completedFuture(true));
    }

    /** @param ready precedes the first chunk */
    private static Opened start(EntityNode node, ChunkWriter writer, long timeMillis, CompletableFuture<?> ready) {
        ActorSystem<?> system = node.system();
        String secret =
                OperatorAccess.get(system).isRequired() ? UUID.randomUUID().toString() : "";
        Behavior<Fetch> behavior = Behaviors.setup(context -> {
            context.setReceiveTimeout(Duration.ofSeconds(1), new Fetch(Fetch.SILENCE, secret, system.ignoreRef()));
            Scanner scanner = new Scanner(system, writer, ready);
            return Behaviors.receive(Fetch.class)
                    .onMessage(Fetch.class, fetch -> !fetch.secret().equals(secret), _ -> Behaviors.unhandled())
                    .onMessage(Fetch.class, fetch -> fetch.number() == Fetch.CLOSE, _ -> Behaviors.stopped())
                    .onMessage(Fetch.class, fetch -> fetch.number() == Fetch.SILENCE, _ -> scanner.onSilence())
                    .onMessage(Fetch.class, scanner::onFetch)
                    .onSignal(PostStop.class, _ -> {
                        ready.cancel(false);
                        writer.close();
                        return Behaviors.same();
                    })
                    .build();
        });
        String name = "uitto-scan-" + Long.toHexString(Platform.of(system).randomLong());
        return new Opened(Status.FOUND, node.name(), node.spawn(behavior, name), secret, timeMillis);
    }

    private Behavior<Fetch> onSilence() {
        silentSeconds++;
        boolean isGone = hasReader
                ? silentSeconds >= (hasHeartbeats ? MAX_SILENT_SECONDS : MAX_SILENT_SECONDS_WITHOUT_HEARTBEATS)
                : silentSeconds >= MAX_SILENT_SECONDS || writer.isCrowded();
        return isGone ? Behaviors.stopped() : Behaviors.same();
    }

    private Behavior<Fetch> onFetch(Fetch fetch) {
        hasReader = true;
        hasHeartbeats |= fetch.number() == Fetch.HEARTBEAT;
        silentSeconds = 0;
        if (fetch.number() < chunks.firstKey() || fetch.number() > chunks.lastKey() + Fetch.WINDOW) {
            return Behaviors.same(); // A heartbeat, or a delayed copy of a request that has its reply.
        }
        writer.onRequest();
        Executor executor = system.dispatchers().lookup(DispatcherSelector.blocking());
        while (chunks.lastKey() < fetch.number()) {
            chunks.put(
                    chunks.lastKey() + 1, chunks.lastEntry().getValue().thenApplyAsync(_ -> writer.next(), executor));
        }
        CompletableFuture<Chunk> reply =
                Objects.requireNonNull(chunks.get(fetch.number())).copy();
        Cancellable timer = system.scheduler()
                .scheduleOnce(
                        MAX_REPLY_DELAY,
                        () -> reply.complete(Chunk.of(Status.PENDING, "", 0)),
                        system.executionContext());
        var _ = reply.thenAccept(chunk -> {
            timer.cancel();
            fetch.replyTo().tell(chunk);
        });
        chunks.headMap(chunks.lastKey() - Fetch.WINDOW, true).clear();
        return Behaviors.same();
    }
}
