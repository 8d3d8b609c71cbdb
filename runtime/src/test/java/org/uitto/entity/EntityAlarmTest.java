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
import org.uitto.replicated.Rehearsal;
import org.uitto.replicated.internal.behavior.HostedBehavior;
import org.uitto.replicated.internal.behavior.HostedTimers;

/** When the timers of one entity ring, by hand: on one node and then on another, which may have another version of it. */
class EntityAlarmTest {
    private static final ActorTestKit KIT =
            ActorTestKit.create(Bookings.REGISTRATIONS.withFallback(ConfigFactory.load()));

    private static final long NOON = 43_200_000;
    private static final long NEXT_YEAR = 31_536_000_000L;

    private long now = 1;

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private Rehearsal<EntityCommand<Command>, EntityEvent, Entities> node(Version version) {
        return Bookings.host(KIT.system(), version, () -> now);
    }

    private static EntityCommand<Command> hold(String seat, long untilMillis) {
        return new ShardingEnvelope<>("opera", new Hold(seat, untilMillis));
    }

    /** What happens at the next ring, and the state after it; the clock is set to its time. */
    private Rehearsal.Outcome<EntityEvent, Entities> ring(
            Rehearsal<EntityCommand<Command>, EntityEvent, Entities> node, Entities state) {
        NextTimer next = state.nextTimers(1).get(0);
        now = Math.max(now, next.atMillis());
        return node.handle(state, new EntityCommand.Ring<>(next.entityId(), next.atMillis()));
    }

    private static List<Object> happened(Rehearsal.Outcome<EntityEvent, Entities> outcome) {
        return outcome.events().stream()
                .filter(Happened.class::isInstance)
                .map(event -> ((Happened) event).event())
                .toList();
    }

    private Entities twoHeld() {
        var node = node(Version.FIRST);
        Entities one = node.handle(node.emptyState(), hold("A", NOON)).state();
        return node.handle(one, hold("B", NEXT_YEAR)).state();
    }

    @Test
    void eachRingsAtItsTimeThoughTheNextNodeNamesThemInAnotherOrder() {
        var next = node(new Version(true, 0, Duration.ZERO));

        var first = ring(next, twoHeld());
        assertEquals(List.of(new Bookings.Released("A")), happened(first));
        assertEquals(NOON, now);

        var second = ring(next, first.state());
        assertEquals(List.of(new Bookings.Released("B")), happened(second));
        assertEquals(NEXT_YEAR, now);
        assertEquals(List.of(), second.state().nextTimers(1));
    }

    @Test
    void noneRingsBeforeTheDeadlineThatTheNextVersionHas() {
        var next = node(new Version(false, 5_000, Duration.ZERO));

        var early = ring(next, twoHeld());
        assertEquals(List.of(), happened(early));

        assertEquals(List.of(new Bookings.Released("A")), happened(ring(next, early.state())));
        assertEquals(NOON + 5_000, now);
    }

    private static long againAfter(long lateMillis, long leadsMillis) {
        var timers = new HostedBehavior<>(new Bookings(Version.FIRST)).timers().orElseThrow();
        var held = new Bookings.Held(List.of("A"), List.of(NOON));
        long now = NOON + lateMillis;
        return timers.due(held, timers.after(held, HostedTimers.NONE, held, 1), 0, now, now - leadsMillis)
                        .orElseThrow()
                        .nextAtMillis()
                - now;
    }

    @Test
    void aDeadlineComesAgainLaterEachTimeUpToAnHour() {
        long day = 86_400_000;

        assertEquals(1_000, againAfter(0, day));
        assertEquals(4_000, againAfter(4_000, day));
        assertEquals(3_600_000, againAfter(day, day));
        assertEquals(1_000, againAfter(day, 10));
    }

    @Test
    void oneThatCanNotTellItsTimersIsPutOff() {
        var broken = node(new Version(false, 0, Duration.ofSeconds(-1)));

        var failed = ring(broken, twoHeld());
        assertEquals(List.of(), happened(failed));
        assertTrue(failed.state().nextTimers(1).get(0).atMillis() > NOON);

        assertEquals(List.of(new Bookings.Released("A")), happened(ring(node(Version.FIRST), failed.state())));
    }

    @Test
    void oneWhoseEventIsNotCommittedIsPutOff() {
        var node = node(Version.FIRST);
        Entities held = twoHeld();

        assertEquals(List.of(new Bookings.Released("A")), happened(ring(node, held)));
        var again = ring(node, held);

        assertEquals(List.of(), happened(again));
        assertTrue(again.state().nextTimers(1).get(0).atMillis() > NOON);
    }

    @Test
    void theNextEventBringsTheDeadlinesAndIntervalsOfTheNextVersion() {
        Entities held = twoHeld();
        var hourly = node(new Version(false, -5_000, Duration.ofHours(1)));
        Entities after = hourly.handle(held, hold("C", NEXT_YEAR)).state();
        assertEquals(now + 3_600_000, after.nextTimers(1).get(0).atMillis());

        var often = node(new Version(false, -5_000, Duration.ofMinutes(1)));
        after = often.handle(after, hold("D", NEXT_YEAR)).state();
        assertEquals(now + 60_000, after.nextTimers(1).get(0).atMillis());

        var never = node(new Version(false, -5_000, Duration.ZERO));
        after = never.handle(after, hold("E", NEXT_YEAR)).state();
        assertEquals(NOON - 5_000, after.nextTimers(1).get(0).atMillis());
    }
}
