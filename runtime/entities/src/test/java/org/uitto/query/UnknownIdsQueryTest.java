package org.uitto.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.query.javadsl.ReplicatedReadJournal;

/** Tests queries on a client whose factory rejects the placeholder ids. */
@Tag("thorough")
@Timeout(180)
class UnknownIdsQueryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Meter.Submit> GAS = EntityTypeKey.create(Meter.Submit.class, "Gas");
    private static final EntityTypeKey<Meter.Submit> WATER = EntityTypeKey.create(Meter.Submit.class, "Water");

    @Test
    void queriesBySlicesFindOtherIdsAndUninitializedTypes(@TempDir Path folder) {
        try (LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.parseString(Meter.KRYO_IDS), "a")) {
            ClusterSharding host = ClusterSharding.get(cluster.startNode("a", """
    uitto.journal { directory = "%1$s/journal", segment-size = 1 MiB, reserve = 1 MiB }
    uitto.snapshot-store.directory = "%1$s/snapshots"
    """.formatted(folder)));
            var gas = Entity.of(
                            GAS,
                            context -> new Meter(PersistenceId.of(
                                    "Gas", context.getEntityId().split(":", -1)[1])))
                    .withGroups(2);
            host.init(gas);
            host.init(Entity.of(WATER, context -> new Meter(PersistenceId.of("Water", context.getEntityId()))));
            for (int i = 0; i < 20; i++) {
                for (var key : List.of(GAS, WATER)) {
                    host.entityRefFor(key, "north:" + i * 97)
                            .<Long>ask(replyTo -> new Meter.Submit(List.of(1), replyTo), TIMEOUT)
                            .toCompletableFuture()
                            .join();
                }
            }
            ActorSystem<Void> client = cluster.startClient("client");
            ClusterSharding.get(client).init(gas);
            ReplicatedReadJournal journal = PersistenceQuery.get(client)
                    .getReadJournalFor(ReplicatedReadJournal.class, ReplicatedReadJournal.Identifier());

            for (String type : List.of("Gas", "Water")) {
                assertEquals(
                        20,
                        count(journal.currentEventsBySlices(type, 0, 511, Offset.noOffset()), client)
                                + count(journal.currentEventsBySlices(type, 512, 1023, Offset.noOffset()), client),
                        type);
            }
            assertEquals(
                    20,
                    count(
                            journal.eventsBySlices("Water", 0, 1023, Offset.noOffset())
                                    .take(20),
                            client));
        }
    }

    private static <T> int count(Source<T, NotUsed> source, ActorSystem<?> system) {
        return source.completionTimeout(TIMEOUT)
                .runWith(Sink.seq(), system)
                .toCompletableFuture()
                .join()
                .size();
    }
}
