package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.transactions.TransactionCluster.TIMEOUT;
import static org.uitto.entity.transactions.TransactionCluster.joined;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.kryo.KryoSerializable;

/** A write stores the value at its call. The caller is in the leader's process, where no network copies a value. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MutableRecordsTest {
    record Photo(List<String> tags) implements KryoSerializable {
        static Photo of(String... tags) {
            return new Photo(new ArrayList<>(List.of(tags)));
        }

        Photo add(String tag) {
            tags.add(tag);
            return this;
        }
    }

    private static final EntityTypeKey<RecordCommand<Photo>> KEY = RecordBehavior.typeKey("Photo");
    private static final View<Photo, Done> BY_TAG = View.of(
            KEY,
            "by-tag",
            1,
            (_, photo) ->
                    photo.tags().stream().map(tag -> View.row(Key.of(tag))).toList());

    private final TransactionCluster cluster = new TransactionCluster("", "a");
    private final ActorSystem<Void> node = cluster.nodes.system("a");
    private final Transactions transactions = Transactions.of(node).withTimeout(TIMEOUT);
    private final Records<Photo> photos = Records.of(node, KEY).withTimeout(TIMEOUT);

    MutableRecordsTest() {
        ClusterSharding.get(node)
                .init(Entity.of(KEY, context -> new RecordBehavior<Photo>(context) {})
                        .withViews(BY_TAG));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private Photo stored(String id) {
        return joined(photos.get(id)).orElseThrow();
    }

    @Test
    void aTransactionSharesNoRecordWithItsFunction() {
        joined(photos.create("old", Photo.of("stored")));

        transactions.run(tx -> {
            Photo photo = Photo.of("a");
            tx.create(KEY, "new", photo);
            tx.get(KEY, "old").orElseThrow().add("only read");
            assertEquals(Photo.of("stored"), tx.get(KEY, "old").orElseThrow());
            tx.put(KEY, "old", photo.add("b"));
            photo.add("after put");
            tx.update(KEY, "new", own -> own.add("c")).orElseThrow().add("after update");
            tx.update(KEY, "new", own -> own);
            return tx.update(KEY, "old", own -> own);
        });

        assertEquals(List.of(Photo.of("a", "c"), Photo.of("a", "b")), List.of(stored("new"), stored("old")));
    }

    @Test
    void recordsThatAreChangedInPlaceNeedOneAttempt() {
        List.of("1", "2", "3").forEach(id -> joined(photos.create(id, Photo.of("album"))));
        AtomicInteger attempts = new AtomicInteger();

        transactions.run(tx -> {
            tx.<Photo>list(photos.query(BY_TAG).prefix("album"))
                    .forEach((id, photo) -> tx.put(KEY, id, photo.add("seen")));
            return attempts.incrementAndGet();
        });

        assertEquals(List.of(1, Photo.of("album", "seen")), List.of(attempts.get(), stored("3")));
    }

    @Test
    void aChangeInPlaceDoesNotHideAWriteFromALaterQuery() {
        joined(photos.create("untagged", Photo.of("tag")));
        ViewQuery<Done> tagged = photos.query(BY_TAG).prefix("tag");

        Throwable failure = assertThrows(
                IllegalStateException.class,
                () -> transactions.run(tx -> {
                    Photo photo = tx.get(KEY, "untagged").orElseThrow();
                    photo.tags().clear();
                    tx.put(KEY, "untagged", photo);
                    return tx.list(tagged);
                }));

        assertTrue(failure.toString().contains("cannot list after its write"), failure.toString());
    }

    @Test
    void anAsynchronousWriteIgnoresLaterChanges() {
        List<CompletionStage<?>> writes = new ArrayList<>();
        Photo photo = Photo.of();
        for (int i = 0; i < 20; i++) {
            writes.add(i % 2 == 0 ? photos.create("async" + i, photo) : photos.put("async" + i, photo));
            photo.add("later");
        }
        writes.forEach(TransactionCluster::joined);

        for (int i = 0; i < 20; i++) {
            assertEquals(i, stored("async" + i).tags().size());
        }
    }

    @Test
    void anUpdateInPlaceRunsOnceAndNoResultIsTheStoredValue() {
        joined(photos.create("once", Photo.of()));
        AtomicInteger calls = new AtomicInteger();

        joined(photos.update("once", photo -> photo.add("call " + calls.incrementAndGet())))
                .orElseThrow()
                .add("after update");
        stored("once").add("after get");
        joined(photos.all()).values().forEach(photo -> photo.add("after all"));

        assertEquals(Photo.of("call 1"), stored("once"));
    }
}
