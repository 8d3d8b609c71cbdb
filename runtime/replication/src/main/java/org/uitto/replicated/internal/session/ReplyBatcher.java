package org.uitto.replicated.internal.session;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;

/**
 * Batches command results, so that each proxy gets those that become ready together in one message, up to a maximum
 * size.
 */
@SuppressWarnings("ReferenceEquality")
public // A ref that is equal but not identical just takes the slower map look-up.
final class ReplyBatcher {
    private static final int OVERHEAD_BYTES = 16;

    private static final class Batch {
        final List<CommandResult> results = new ArrayList<>();
        int lengthBytes;
    }

    /** Sends a batch of results to a proxy. */
    public interface Sender {
        void tell(ActorRef<ProxyInput> proxy, ProxyInput results, int lengthBytes);
    }

    private final int maxBytes;
    private final Function<List<CommandResult>, ProxyInput> message;
    private final Runnable overloaded;
    private final Sender sender;
    private final Map<ActorRef<ProxyInput>, Batch> batches = new LinkedHashMap<>();

    /** Caches the last look-up, because consecutive results are usually for the same proxy. */
    private @Nullable ActorRef<ProxyInput> latestProxy;

    private Batch latestBatch = new Batch();

    /**
     * @param maxBytes the maximum size of a message, unless a single result is larger
     * @param message creates a message from results
     * @param overloaded runs for each result that rejects a command as overload
     */
    public ReplyBatcher(
            int maxBytes, Function<List<CommandResult>, ProxyInput> message, Runnable overloaded, Sender sender) {
        this.maxBytes = maxBytes;
        this.message = message;
        this.overloaded = overloaded;
        this.sender = sender;
    }

    public void add(ActorRef<ProxyInput> proxy, CommandResult result) {
        if (proxy != latestProxy) {
            latestBatch = batches.computeIfAbsent(proxy, _ -> new Batch());
            latestProxy = proxy;
        }
        Batch batch = latestBatch;
        int lengthBytes = OVERHEAD_BYTES
                + (result instanceof Replied replied ? replied.value().length() : 0)
                + (result instanceof Failed failed ? failed.message().length() : 0);
        if (!batch.results.isEmpty() && batch.lengthBytes + lengthBytes > maxBytes) {
            sender.tell(proxy, message.apply(batch.results), batch.lengthBytes);
            batch.results.clear();
            batch.lengthBytes = 0;
        }
        if (result instanceof Failed failed && failed.failure() == Failure.OVERLOADED) {
            overloaded.run();
        }
        batch.results.add(result);
        batch.lengthBytes += lengthBytes;
    }

    /** Sends a small message that is not a result, in order with the batches that have been sent. */
    public void tell(ActorRef<ProxyInput> proxy, ProxyInput notice) {
        sender.tell(proxy, notice, 0);
    }

    /** Sends all pending batches. */
    public void send() {
        batches.forEach((proxy, batch) -> sender.tell(proxy, message.apply(batch.results), batch.lengthBytes));
        batches.clear();
        latestProxy = null;
        latestBatch = new Batch();
    }
}
