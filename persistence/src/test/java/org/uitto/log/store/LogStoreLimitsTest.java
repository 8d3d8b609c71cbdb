package org.uitto.log.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.GroupId;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogMutation.TermAndVoteSaved;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.log.TermAndVote;
import org.uitto.log.internal.InMemoryLog;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.log.store.LogNotice.Recovered;

/** Tests the durable log on the embedded journal under the size limits of {@code uitto.kryo.limits}. */
class LogStoreLimitsTest {
    private static final String PERSISTENCE_ID = LogStore.persistenceId(new GroupId("g"), new NodeId("a"), 1);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SMALL = "{ max-message-bytes = 32 KiB, max-collection-size = 20 }";
    private static final String DEFAULT_LIMITS = "{}";

    @TempDir
    private Path folder = Path.of("");

    /**
     * Reopens the log under {@code limits}, sends all {@code writes} at once, and returns the log when they are
     * durable.
     */
    private InMemoryLog written(String limits, List<List<LogMutation>> writes) {
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString("""
                        uitto.kryo.limits %s
                        uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                        """.formatted(limits, folder))
                .withFallback(ConfigFactory.parseString(LogStore.JOURNAL_SETTING + " = uitto.journal"))
                .withFallback(ConfigFactory.load()));
        try {
            TestProbe<LogNotice> owner = kit.createTestProbe();
            ActorRef store = ((ExtendedActorSystem) Adapter.toClassic(kit.system()))
                    .systemActorOf(LogStore.props(PERSISTENCE_ID, () -> 7, owner.getRef()), "store");
            InMemoryLog log = owner.expectMessageClass(Recovered.class, TIMEOUT).log();
            for (int i = 0; i < writes.size(); i++) {
                store.tell(new LogStore.Write(i + 1, writes.get(i)), ActorRef.noSender());
                writes.get(i).stream()
                        .filter(EntriesAppended.class::isInstance)
                        .forEach(appended -> log.apply((EntriesAppended) appended));
            }
            long durable = 0;
            while (durable < writes.size()) {
                Persisted persisted = owner.expectMessageClass(Persisted.class, TIMEOUT);
                durable = persisted.writeNumber();
                if (durable == writes.size()) {
                    assertEquals(log.last(), persisted.last());
                }
            }
            return log;
        } finally {
            kit.shutdownTestKit();
        }
    }

    private static EntriesAppended appended(LogPosition prev, int count, int bytesEach) {
        Payloads.Builder payloads = new Payloads.Builder();
        for (int i = 0; i < count; i++) {
            payloads.add(EntryKind.EVENTS, new byte[bytesEach]);
        }
        return new EntriesAppended(
                prev, List.of(new EntryBatch(new LogPosition(prev.term() + 1, prev.index() + 1), payloads.build())));
    }

    private static List<EntryBatch> contents(InMemoryLog log) {
        List<EntryBatch> entries = new ArrayList<>();
        for (long index = 1; index <= log.last().index(); index++) {
            entries.addAll(log.read(index, index, Long.MAX_VALUE));
        }
        return entries;
    }

    @Test
    void splitsBatchedWritesToFitTheLimits() {
        List<List<LogMutation>> writes = new ArrayList<>();
        LogPosition last = LogPosition.ZERO;
        for (int i = 0; i < 100; i++) {
            EntriesAppended appended = appended(last, 3, 1000);
            writes.add(List.of(new TermAndVoteSaved(TermAndVote.INITIAL), appended));
            last = appended.last();
        }

        InMemoryLog log = written(SMALL, writes);

        assertEquals(300, log.last().index());
        assertEquals(contents(log), contents(written(SMALL, List.of())));
    }

    @Tag("thorough")
    @Test
    void splitsASingleOversizedWrite() {
        EntriesAppended first = appended(LogPosition.ZERO, 200, 1000);
        EntriesAppended replacing = appended(new LogPosition(1, 150), 100, 1000);

        InMemoryLog log = written(SMALL, List.of(List.of(first, replacing)));

        assertEquals(new LogPosition(2, 250), log.last());
        assertEquals(contents(log), contents(written(SMALL, List.of())));
    }

    @Test
    void logStaysReadableWhenTheLimitsAreLowered() {
        InMemoryLog log = written(DEFAULT_LIMITS, List.of(List.of(appended(LogPosition.ZERO, 200, 1000))));

        assertEquals(contents(log), contents(written(SMALL, List.of())));
    }
}
