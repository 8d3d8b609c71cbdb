package org.uitto.events;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.events.EventPageSource;

/**
 * Reads the layout and the events of an entity type from its replicas.
 *
 * @param pages returns the pages of a group by its name
 */
record EntityGroupSources(ActorSystem<?> system, EntityTypeKey<?> key, Function<String, EventPageSource> pages)
        implements EntityGroups {
    @Override
    public Source<GroupLayout, NotUsed> knownLayout() {
        return layout(timeout -> EntitySplitting.of(system).knownLayout(key, timeout));
    }

    @Override
    public Source<GroupLayout, NotUsed> latestLayout() {
        return layout(timeout -> EntitySplitting.of(system).confirmedLayout(key, timeout));
    }

    private Source<GroupLayout, NotUsed> layout(Function<Duration, CompletionStage<GroupLayout>> query) {
        Duration timeout = system.settings()
                .config()
                .getDuration("uitto.proxy.give-up-after")
                .plusSeconds(5); // Lets the proxy's more specific error arrive first.
        return Events.unwrapped(Source.lazyCompletionStage(() -> query.apply(timeout)))
                .mapError(
                        ReplicationException.NotLeader.class,
                        notLeader -> new TimeoutException(notLeader.getMessage()));
    }

    @Override
    public Source<EventEnvelope<EntityEvent>, NotUsed> events(int number, EventOffset after, boolean isLive) {
        String name = nameOf(number);
        GroupEventStream stream = new GroupEventStream(system, pages.apply(name), name, after);
        return Events.typed(EntityEvent.class, isLive ? stream.live() : stream.current());
    }

    @Override
    public CompletionStage<EventOffset> endOf(int number) {
        String name = nameOf(number);
        return new GroupEventStream(system, pages.apply(name), name, EventOffset.NONE).end();
    }

    @Override
    public String nameOf(int number) {
        return GroupLayout.nameOf(key, number);
    }
}
