package org.uitto.entity.internal.routing;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityPage;

/** Turns the pages of {@link ClusterSharding#entityIds} into a stream. Not for users. */
public final class EntityIdSource {
    private static final int PAGE_SIZE = 1_000;

    private EntityIdSource() {}

    /**
     * Streams the ids that follow {@code after}, or all ids.
     *
     * @param pages requests the page after an id, with a maximum size
     */
    public static Source<String, NotUsed> of(
            Optional<String> after, BiFunction<Optional<String>, Integer, CompletionStage<EntityPage>> pages) {
        return Source.<Optional<String>, EntityPage>unfoldAsync(
                        after,
                        cursor -> pages.apply(cursor, PAGE_SIZE)
                                .thenApply(page -> Optional.of(Pair.create(page.next(), page))))
                .takeWhile(page -> page.next().isPresent(), true)
                .mapConcat(EntityPage::entityIds);
    }
}
