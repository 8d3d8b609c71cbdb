package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.replicated.internal.behavior.Rehearsal;

/** A large state is changed in place, but each of its versions stays what its events have made it. */
class LargeMutableStateTest {
    private static final int SIZE = 400;

    /** An event that wrongly relies on a field of the behavior, which its command handler sets. */
    private static final int NEEDS_MARK = 1_000;

    /** The numbers for which the command handler, or the reply function, wrongly empties the room. */
    private static final int CLEARED_BY_HANDLER = 1_001;

    private static final int CLEARED_BY_REPLY = 1_002;

    /** The number for which the command handler creates a list that is missing, which changes nothing. */
    private static final int CREATES_LIST = 1_003;

    private static final ActorTestKit KIT =
            ActorTestKit.create(ConfigFactory.parseString("""
        uitto.kryo.registrations {
          "org.uitto.entity.LargeMutableStateTest$Post" = 1310
          "org.uitto.entity.LargeMutableStateTest$Room" = 1311
        }
        """).withFallback(ConfigFactory.load()));

    /** Adds numbers to the room. The event handler throws after it has added a negative one. */
    record Post(List<Integer> numbers, ActorRef<List<Integer>> replyTo) implements KryoSerializable {}

    static final class Room implements KryoSerializable {
        final List<Integer> numbers = new ArrayList<>();

        @Nullable
        List<Integer> lazy;
    }

    private final class Chat extends EventSourcedBehavior<Post, Integer, Room> {
        private boolean isMarked;

        Chat(String id) {
            super(PersistenceId.of("Room", id));
        }

        @Override
        public Room emptyState() {
            return new Room();
        }

        @Override
        public CommandHandler<Post, Integer, Room> commandHandler() {
            return (room, post) -> {
                given.add(room);
                isMarked |= post.numbers().contains(NEEDS_MARK);
                if (post.numbers().contains(CLEARED_BY_HANDLER)) {
                    room.numbers.subList(1, room.numbers.size()).clear();
                } else if (post.numbers().contains(CREATES_LIST) && room.lazy == null) {
                    room.lazy = new ArrayList<>();
                }
                return Effect().persist(post.numbers()).thenReply(post.replyTo(), after -> {
                    if (post.numbers().contains(CLEARED_BY_REPLY)) {
                        after.numbers.clear();
                    }
                    return after.numbers;
                });
            };
        }

        @Override
        public EventHandler<Room, Integer> eventHandler() {
            return (room, number) -> {
                room.numbers.addAll(Collections.nCopies(room.numbers.isEmpty() ? SIZE : 1, number));
                if (number < 0 || (number == NEEDS_MARK && !isMarked)) {
                    throw new IllegalArgumentException("negative");
                }
                return room;
            };
        }
    }

    private final Set<Room> given = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Entity<Post, ?> rooms =
            Entity.of(EntityTypeKey.create(Post.class, "Room"), context -> new Chat(context.getEntityId()));
    private final Rehearsal<EntityCommand<Post>, EntityEvent, Entities> leader =
            Rehearsal.of(rooms.hostBehavior(KIT.system()));

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private Rehearsal.Outcome<EntityEvent, Entities> post(Entities state, List<Integer> numbers) {
        return leader.handle(state, new ShardingEnvelope<>("room", new Post(numbers, Rehearsal.asker())));
    }

    @Test
    void mostCommandsGetNoCopy() {
        Entities state = leader.emptyState();

        for (int i = 0; i < 200; i++) {
            state = post(state, List.of(i)).state();
        }

        assertTrue(given.size() < 15, given.size() + " copies");
    }

    /** Returns a state that is changed in place, with {@code SIZE + 9} numbers. */
    private Entities largeRoom() {
        Entities state = leader.emptyState();
        for (int i = 0; i < 10; i++) {
            state = post(state, List.of(i)).state();
        }
        return state;
    }

    private int sizeOf(Entities state) {
        return ((List<?>) post(state, List.of()).reply()).size();
    }

    @Test
    void aChangeByTheCommandHandlerRejectsTheCommand() {
        Entities state = largeRoom();

        var refusal = assertThrows(IllegalStateException.class, () -> post(state, List.of(CLEARED_BY_HANDLER)));

        assertTrue(refusal.toString().contains("Room.numbers"), refusal::toString);
        assertEquals(SIZE + 9, sizeOf(state));
    }

    @Test
    void aChangeByTheReplyFunctionIsDiscarded() {
        assertEquals(
                SIZE + 10, sizeOf(post(largeRoom(), List.of(CLEARED_BY_REPLY)).state()));
    }

    @Test
    void aHarmlessChangeByTheCommandHandlerAppliesItsEventOnce() {
        assertEquals(SIZE + 10, sizeOf(post(largeRoom(), List.of(CREATES_LIST)).state()));
    }

    @Test
    void versionsAndRepliesSurviveLaterCommandsFailuresAndRollbacks() throws KryoSerializationException {
        var follower = Rehearsal.of(rooms.hostBehavior(KIT.system()));
        Random random = new Random(1);
        var last = post(leader.emptyState(), List.of(0));
        Entities replica = follower.apply(follower.emptyState(), last.events().getFirst());
        List<Integer> expected = new ArrayList<>(Collections.nCopies(SIZE, 0));

        for (int i = 0; i < 200; i++) {
            Entities before = last.state();
            List<Integer> numbers =
                    random.ints(random.nextInt(4), 0, 100).boxed().toList();
            int fault = random.nextInt(20);
            if (fault == 0) {
                assertThrows(IllegalArgumentException.class, () -> post(before, List.of(1, -1)));
            } else if (fault == 1) {
                post(before, List.of(7)); // It is never committed.
            }
            var next = post(before, numbers);
            assertEquals(expected, fault == 2 ? post(before, List.of()).reply() : last.reply());
            expected.addAll(numbers);
            last = next;
            for (EntityEvent event : next.events()) {
                replica = follower.apply(replica, event);
            }
        }

        KryoCodec codec = KryoCodec.get(KIT.system());
        assertArrayEquals(codec.toBytes(last.state()), codec.toBytes(replica));
    }

    @Test
    void importedEventsThatShareANumberAreNotReportedAsALostChange() {
        Logger logger = (Logger) LoggerFactory.getLogger("org.uitto.entity.internal.host.ActiveEntityCache");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        Entities state = leader.emptyState();
        try {
            for (int i = 0; i < 5; i++) {
                List<OldEvent> events = List.of(new OldEvent(i + 1, List.of(1, 2)));
                state = leader.handle(
                                state, new EntityCommand.Import<>("room", "Old|", i, events, false, Rehearsal.asker()))
                        .state();
            }
        } finally {
            logger.detachAppender(log);
        }

        assertEquals(List.of(), log.list);
        assertEquals(SIZE + 9, ((List<?>) post(state, List.of()).reply()).size());
    }

    @Test
    void anEventThatCannotBeReplayedFailsOnlyItsEntityInASnapshot() throws KryoSerializationException {
        Entities state = post(largeRoom(), List.of(NEEDS_MARK)).state();

        KryoCodec codec = KryoCodec.get(KIT.system());
        assertEquals(1, ((EntityTable) codec.wake(codec.rest(state))).failedCount());
    }
}
