package org.uitto.backup;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.history.EventPage;
import org.uitto.history.HistoryNotice;
import org.uitto.history.HistoryStore;
import org.uitto.history.HistoryStore.HistorySetup;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.platform.Platform;

/** Writes the event history of one group from a backup to a node's journal. Blocks its thread. */
final class HistoryRestore {
    private final ActorSystem<?> system;
    private final String persistenceId;
    private final Duration timeout;

    /** The store's notices, and a {@link Terminated} if it fails. */
    private final BlockingQueue<Object> notices = new LinkedBlockingQueue<>();

    private final ActorRef<Object> writer;

    /** @throws IllegalStateException if the journal fails, or already has events of this group and node */
    HistoryRestore(ActorSystem<?> system, GroupId group, NodeId node, Duration timeout) {
        this.system = system;
        this.persistenceId = HistoryStore.persistenceId(group, node);
        this.timeout = timeout;
        HistorySetup setup =
                new HistorySetup(persistenceId, Optional.empty(), () -> Long.MAX_VALUE); // Nothing expires here.
        this.writer = system.systemActorOf(
                Behaviors.setup(context -> {
                    var store = Adapter.actorOf(context, HistoryStore.props(setup, context.getSelf()));
                    Adapter.watch(context, store);
                    return Behaviors.receive(Object.class)
                            .onMessage(HistoryStore.Add.class, add -> {
                                store.tell(add, org.apache.pekko.actor.ActorRef.noSender());
                                return Behaviors.same();
                            })
                            .onMessage(HistoryNotice.class, notice -> {
                                notices.add(notice);
                                return Behaviors.same();
                            })
                            .onSignal(Terminated.class, failed -> {
                                notices.add(failed);
                                return Behaviors.stopped();
                            })
                            .build();
                }),
                "uitto-restore-events-" + Long.toHexString(Platform.of(system).randomLong()),
                Props.empty());
        if (!awaitNotice().equals(new HistoryNotice.Opened(0))) {
            throw new IllegalStateException(
                    "The journal already has events under " + persistenceId + ". Restore into an empty database.");
        }
    }

    /** Appends a page, and waits until it is durable. */
    void add(EventPage page) {
        writer.tell(new HistoryStore.Add(page));
        awaitNotice();
    }

    private HistoryNotice awaitNotice() {
        try {
            if (Platform.of(system).poll(notices, timeout) instanceof HistoryNotice notice) {
                return notice;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        throw new IllegalStateException(
                "The journal did not store the event history under " + persistenceId + ". See the log for the cause.");
    }
}
