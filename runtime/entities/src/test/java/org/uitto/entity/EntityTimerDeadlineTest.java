package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.entity.Bookings.Command;
import org.uitto.entity.Bookings.Hold;
import org.uitto.entity.Bookings.Version;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.EntityTimerDeadline;
import org.uitto.entity.internal.timers.NestedBehaviorTimers;
import org.uitto.replicated.internal.behavior.HandlerRunner;
import org.uitto.replicated.internal.behavior.Rehearsal;

/** Tests when the timers of one entity fire, without Raft, when the next leader may run another version of the code. */
class EntityTimerDeadlineTest {
    private static final ActorTestKit KIT =
            ActorTestKit.create(Bookings.REGISTRATIONS.withFallback(ConfigFactory.load()));

    private static final long NOON = 43_200_000;
    private static final long NEXT_YEAR = 31_536_000_000L;

    private long now = 1;

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private Rehearsal<EntityCommand<Command>, EntityEvent, EntityTable> node(Version version) {
        return Bookings.host(KIT.system(), version, () -> now);
    }

    private static EntityCommand<Command> hold(String seat, long untilMillis) {
        return new ShardingEnvelope<>("opera", new Hold(seat, untilMillis));
    }

    /** Advances the clock to the next timer, fires it, and returns the outcome. */
    private Rehearsal.Outcome<EntityEvent, EntityTable> fireNext(
            Rehearsal<EntityCommand<Command>, EntityEvent, EntityTable> node, EntityTable state) {
        EntityTimerDeadline next = state.nextTimers(1).getFirst();
        now = Math.max(now, next.atMillis());
        return node.handle(state, new EntityCommand.Ring<>(next.entityId(), next.atMillis()));
    }

    private static List<Object> entityEvents(Rehearsal.Outcome<EntityEvent, EntityTable> outcome) {
        return outcome.events().stream()
                .filter(Happened.class::isInstance)
                .map(event -> ((Happened) event).event())
                .toList();
    }

    private EntityTable twoHeld() {
        var node = node(Version.FIRST);
        EntityTable one = node.handle(node.emptyState(), hold("A", NOON)).state();
        return node.handle(one, hold("B", NEXT_YEAR)).state();
    }

    @Test
    void timersFireOnTimeRegardlessOfDeclarationOrder() {
        var next = node(new Version(true, 0, Duration.ZERO));

        var first = fireNext(next, twoHeld());
        assertEquals(List.of(new Bookings.Released("A")), entityEvents(first));
        assertEquals(NOON, now);

        var second = fireNext(next, first.state());
        assertEquals(List.of(new Bookings.Released("B")), entityEvents(second));
        assertEquals(NEXT_YEAR, now);
        assertEquals(List.of(), second.state().nextTimers(1));
    }

    @Test
    void noTimerFiresBeforeTheNewVersionsDeadline() {
        var next = node(new Version(false, 5_000, Duration.ZERO));

        var early = fireNext(next, twoHeld());
        assertEquals(List.of(), entityEvents(early));

        assertEquals(List.of(new Bookings.Released("A")), entityEvents(fireNext(next, early.state())));
        assertEquals(NOON + 5_000, now);
    }

    private static long retryDelayMillis(long lateMillis, long leadsMillis) {
        var timers = new NestedBehaviorTimers<>(HandlerRunner.ofEntity(new Bookings(Version.FIRST))::timers);
        var held = new Bookings.Held(List.of("A"), List.of(NOON));
        long now = NOON + lateMillis;
        return timers.due(held, timers.after(held, EntityRecord.NO_TIMERS, held, 1), 0, now, now - leadsMillis)
                        .orElseThrow()
                        .nextAtMillis()
                - now;
    }

    @Test
    void anOverdueTimerBacksOffUpToAnHour() {
        long day = 86_400_000;

        assertEquals(1_000, retryDelayMillis(0, day));
        assertEquals(4_000, retryDelayMillis(4_000, day));
        assertEquals(3_600_000, retryDelayMillis(day, day));
        assertEquals(1_000, retryDelayMillis(day, 10));
    }

    @Test
    void postponesAnEntityWhoseTimersMethodThrows() {
        var broken = node(new Version(false, 0, Duration.ofSeconds(-1)));

        var failed = fireNext(broken, twoHeld());
        assertEquals(List.of(), entityEvents(failed));
        assertTrue(failed.state().nextTimers(1).getFirst().atMillis() > NOON);

        assertEquals(List.of(new Bookings.Released("A")), entityEvents(fireNext(node(Version.FIRST), failed.state())));
    }

    @Test
    void postponesATimerWhoseEventIsNotCommitted() {
        var node = node(Version.FIRST);
        EntityTable held = twoHeld();

        assertEquals(List.of(new Bookings.Released("A")), entityEvents(fireNext(node, held)));
        var again = fireNext(node, held);

        assertEquals(List.of(), entityEvents(again));
        assertTrue(again.state().nextTimers(1).getFirst().atMillis() > NOON);
    }

    @Test
    void theNextEventAdoptsTheNewVersionsTimers() {
        EntityTable held = twoHeld();
        var hourly = node(new Version(false, -5_000, Duration.ofHours(1)));
        EntityTable after = hourly.handle(held, hold("C", NEXT_YEAR)).state();
        assertEquals(now + 3_600_000, after.nextTimers(1).getFirst().atMillis());

        var often = node(new Version(false, -5_000, Duration.ofMinutes(1)));
        after = often.handle(after, hold("D", NEXT_YEAR)).state();
        assertEquals(now + 60_000, after.nextTimers(1).getFirst().atMillis());

        var never = node(new Version(false, -5_000, Duration.ZERO));
        after = never.handle(after, hold("E", NEXT_YEAR)).state();
        assertEquals(NOON - 5_000, after.nextTimers(1).getFirst().atMillis());
    }
}
