package org.uitto.entity.importing;

import java.io.Serializable;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.EventSeq;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.uitto.entity.importing.Till.Added;
import org.uitto.entity.importing.Till.Total;

/** A {@link Till} as a Pekko behavior with typed adapters. Events with the manifest "euros" count a hundredfold when they are replayed. */
final class FormerTill extends EventSourcedBehavior<FormerTill.Add, Added, Total> {
    /** Persists one event for each amount. */
    record Add(List<Long> amounts, ActorRef<Long> replyTo) {}

    record StoredTotal(String cents) implements Serializable {}

    private final String manifest;
    private final long snapshotAt;

    /** @param snapshotAt the sequence number at which a snapshot is saved */
    FormerTill(String persistenceId, String manifest, long snapshotAt) {
        super(PersistenceId.ofUniqueId(persistenceId));
        this.manifest = manifest;
        this.snapshotAt = snapshotAt;
    }

    @Override
    public Total emptyState() {
        return new Total(0);
    }

    @Override
    public CommandHandler<Add, Added, Total> commandHandler() {
        return (_, add) -> Effect()
                .persist(add.amounts().stream().map(Added::new).toList())
                .thenReply(add.replyTo(), Total::cents);
    }

    @Override
    public EventHandler<Total, Added> eventHandler() {
        return (total, added) -> new Total(total.cents() + added.cents());
    }

    @Override
    public boolean shouldSnapshot(Total total, Added added, long sequenceNr) {
        return sequenceNr == snapshotAt;
    }

    @Override
    public EventAdapter<Added, Added> eventAdapter() {
        return new EventAdapter<>() {
            @Override
            public Added toJournal(Added event) {
                return event;
            }

            @Override
            public String manifest(Added event) {
                return manifest;
            }

            @Override
            public EventSeq<Added> fromJournal(Added event, String stored) {
                return EventSeq.single(stored.equals("euros") ? new Added(100 * event.cents()) : event);
            }
        };
    }

    @Override
    public SnapshotAdapter<Total> snapshotAdapter() {
        return new SnapshotAdapter<>() {
            @Override
            public Object toJournal(Total total) {
                return new StoredTotal(Long.toString(total.cents()));
            }

            @Override
            public Total fromJournal(Object stored) {
                return new Total(Long.parseLong(((StoredTotal) stored).cents()));
            }
        };
    }
}
