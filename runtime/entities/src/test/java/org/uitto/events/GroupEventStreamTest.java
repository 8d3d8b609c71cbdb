package org.uitto.events;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.uitto.replicated.internal.Lineages.ORIGINAL;
import static org.uitto.replicated.internal.Lineages.UNRELATED;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.history.EventPage;
import org.uitto.log.Lineage;
import org.uitto.replicated.internal.events.EventPageSource;
import org.uitto.replicated.internal.protocol.EventPageSenderInfo;

/** Tests a stream whose offset, 23, is beyond a log that ends at 4. */
class GroupEventStreamTest {
    private static final ActorTestKit KIT = ActorTestKit.create();

    @AfterAll
    static void shutDown() {
        KIT.shutdownTestKit();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 5})
    void reportsARebuiltGroupEvenIfItsLeaderRepliesBeforeAPageHasALineage(int pagesWithoutLineage) {
        assertInstanceOf(HistoryDivergedException.class, failure(new ShortLog(UNRELATED, pagesWithoutLineage)));
    }

    @Test
    void rejectsAnOffsetBeyondTheLogOfItsOwnHistory() {
        assertInstanceOf(IllegalArgumentException.class, failure(new ShortLog(ORIGINAL, 1)));
    }

    private static @Nullable Throwable failure(EventPageSource pages) {
        var stream = new GroupEventStream(KIT.system(), pages, "counter", new EventOffset(23, 0, ORIGINAL.currentId()));
        var done = stream.live().runWith(Sink.ignore(), KIT.system()).toCompletableFuture();
        return assertThrows(ExecutionException.class, () -> done.get(30, TimeUnit.SECONDS))
                .getCause();
    }

    private static final class ShortLog implements EventPageSource {
        private final Lineage lineage;
        private int pagesWithoutLineage;

        ShortLog(Lineage lineage, int pagesWithoutLineage) {
            this.lineage = lineage;
            this.pagesWithoutLineage = pagesWithoutLineage;
        }

        @Override
        public synchronized CompletionStage<EventPage> from(long index) {
            pagesWithoutLineage--;
            return CompletableFuture.completedFuture(EventPage.empty(index));
        }

        @Override
        public CompletionStage<Long> committedIndex() {
            return CompletableFuture.completedFuture(4L);
        }

        @Override
        public synchronized EventPageSenderInfo origin() {
            return pagesWithoutLineage >= 0 ? EventPageSenderInfo.UNKNOWN : new EventPageSenderInfo(lineage, true);
        }
    }
}
