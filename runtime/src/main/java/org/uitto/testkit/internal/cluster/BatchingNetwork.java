package org.uitto.testkit.internal.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.uitto.log.NodeId;
import org.uitto.pieces.Batcher;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.testkit.World;

/**
 * Sends messages over the simulated network through the real {@link Batcher}, one for each incarnation of a machine. A
 * batch is lost, delayed or duplicated as a whole, and a crash loses the messages that wait for a flush.
 */
final class BatchingNetwork {
    /** Small, so that batches fill up. */
    private static final int MAX_MESSAGES = 3;

    /** A message, and its delivery to the recipient. */
    record Item(Object message, Runnable deliver) {}

    /** The messages that travel together. */
    record Batch(List<Item> items) {}

    private record Incarnation(NodeId node, int number) {}

    private final World world;
    private final Map<Incarnation, Batcher<NodeId, Item>> batchers = new HashMap<>();
    private int sharedCount;

    BatchingNetwork(World world) {
        this.world = world;
    }

    /** Returns the number of batches so far that had more than one message. */
    int sharedCount() {
        return sharedCount;
    }

    /** Sends a message. Its type stands for its group, so that some messages wait for others and some do not. */
    <M> void send(NodeId from, NodeId to, M message, Consumer<? super M> deliver) {
        Class<?> type = (message instanceof PeerEnvelope envelope ? envelope.message() : message).getClass();
        batchers.computeIfAbsent(new Incarnation(from, world.node(from).incarnationNumber()), this::newBatcher)
                .send(type, to, new Item(message, () -> deliver.accept(message)), 1);
    }

    private Batcher<NodeId, Item> newBatcher(Incarnation sender) {
        return new Batcher<>(MAX_MESSAGES, world::execute, (to, items) -> {
            if (world.node(sender.node()).incarnationNumber() == sender.number()) {
                sharedCount += items.size() > 1 ? 1 : 0;
                world.network()
                        .send(
                                sender.node(),
                                to,
                                new Batch(items),
                                arrived -> arrived.items()
                                        .forEach(item -> item.deliver().run()));
            }
        });
    }
}
