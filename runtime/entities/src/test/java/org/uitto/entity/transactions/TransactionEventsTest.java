package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.transactions.TransactionCluster.TIMEOUT;
import static org.uitto.entity.transactions.TransactionCluster.joined;

import java.util.List;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityRebuild;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.RebuildReport;
import org.uitto.entity.transactions.Account.Booked;
import org.uitto.entity.transactions.Account.Credit;
import org.uitto.entity.transactions.Clinic.Owner;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.query.javadsl.ReplicatedReadJournal;

/** The readers of a log entry that has the events of several entities. */
@Tag("thorough")
class TransactionEventsTest {
    private final TransactionCluster cluster =
            new TransactionCluster("uitto.log.snapshot-store = \"uitto.snapshot-store\"", "a");

    @AfterEach
    void stop() {
        cluster.close();
    }

    private List<EventEnvelope<EntityEvent>> events() {
        return joined(Events.of(cluster.client)
                .currentEventsBySlices(Account.KEY, 0, 1023, EventOffset.NONE)
                .runWith(Sink.seq(), cluster.client));
    }

    private List<Object> eventsOf(String id) {
        return joined(PersistenceQuery.get(cluster.client)
                .getReadJournalFor(ReplicatedReadJournal.class, ReplicatedReadJournal.Identifier())
                .currentEventsByPersistenceId("Account|" + id, 0, Long.MAX_VALUE)
                .<Object>map(envelope -> envelope.event())
                .runWith(Sink.seq(), cluster.client));
    }

    private void erase(EntityTypeKey<?> type, String id) {
        EntityErasure erasure = EntityErasure.of(cluster.client);
        joined(erasure.erase(type, id, TIMEOUT));
        assertTrue(joined(erasure.awaitCompletion(type, id, TIMEOUT)).isComplete());
    }

    private static List<EventEnvelope<EntityEvent>> without(String id, List<EventEnvelope<EntityEvent>> events) {
        return events.stream()
                .filter(envelope -> !envelope.event().entityId().equals(id))
                .toList();
    }

    @Test
    void everyStepIsReadableAndAnErasureKeepsTheOthersInPlace() {
        joined(cluster.transactions.withIdempotencyKey("anna", "key", "all").submit(tx -> {
            tx.create(Owner.KEY, "anna", new Owner("anna@")); // Its unique key is a row.
            tx.tell(cluster.account("anna"), new Credit(1));
            tx.tell(cluster.account("bert"), new Credit(2));
            tx.tell(cluster.account("anna"), new Credit(3));
            return tx.tell(cluster.account("carl"), new Credit(4));
        }));
        List<EventEnvelope<EntityEvent>> expected = events();
        assertEquals(
                List.of("anna", "bert", "anna", "carl"),
                expected.stream().map(envelope -> envelope.event().entityId()).toList());
        assertEquals(List.of(new Booked(1), new Booked(3)), eventsOf("anna"));
        assertEquals(List.of(new Booked(4)), eventsOf("carl"));

        erase(Owner.KEY, "anna");
        assertEquals(expected, events());
        for (String id : List.of("anna", "carl")) {
            erase(Account.KEY, id);
            expected = without(id, expected);

            assertEquals(
                    expected,
                    events().stream()
                            .filter(envelope -> envelope.event() instanceof EntityEvent.Happened)
                            .toList());
            assertEquals(List.of(), eventsOf(id));
            assertEquals(List.of(new Booked(2)), eventsOf("bert"));
        }
        RebuildReport rebuilt =
                joined(EntityRebuild.of(cluster.client, Account.KEY).run());
        assertEquals(List.of(1L, 0L), List.of(rebuilt.unchangedCount(), rebuilt.refusedCount()));
    }
}
