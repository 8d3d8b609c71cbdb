package org.uitto.samples.chat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.ReplicatedBehavior;

/**
 * The stored forms of the chat up to Uitto 0.8, where each room and the list of rooms was a Raft group. Read-only, for
 * {@link RoomImport}. Their Kryo ids are in {@code examples.conf}.
 */
final class OldGroups {
    static final String DIRECTORY = "chat-rooms";

    private OldGroups() {}

    record RoomOpened(String room, String title) implements KryoSerializable {
        String group() {
            return "chat-room-" + room;
        }
    }

    record Rooms(List<RoomOpened> rooms) implements KryoSerializable {}

    record GetRooms(ActorRef<Rooms> replyTo) implements KryoSerializable {}

    static final class Directory extends ReplicatedBehavior<GetRooms, RoomOpened, Rooms> {
        @Override
        protected Rooms emptyState() {
            return new Rooms(List.of(new RoomOpened(Room.LOBBY, "Lobby")));
        }

        @Override
        protected CommandHandler<GetRooms, RoomOpened, Rooms> commandHandler() {
            return (rooms, get) -> Effect().reply(get.replyTo(), rooms);
        }

        @Override
        protected EventHandler<Rooms, RoomOpened> eventHandler() {
            return (state, opened) -> new Rooms(plus(state.rooms(), opened));
        }
    }

    record Posted(String session, long number, long atMillis, String author, String text) implements KryoSerializable {}

    record Message(long sequence, long atMillis, String session, long number, String author, String text) {}

    record Session(String id, long number, long lastSequence) {}

    /** The last 33 blocks of 64 messages, and the last 500 sessions. */
    @Immutable
    record RoomState(List<List<Message>> blocks, long lastSequence, List<Session> sessions, long forgottenUpTo)
            implements KryoSerializable {
        RoomState and(Posted post) {
            long sequence = lastSequence + 1;
            Message message =
                    new Message(sequence, post.atMillis(), post.session(), post.number(), post.author(), post.text());
            List<List<Message>> all = new ArrayList<>(blocks);
            all.add(plus(all.isEmpty() || all.getLast().size() == 64 ? List.of() : all.removeLast(), message));
            if (all.size() > 33) {
                all.removeFirst();
            }
            List<Session> others = new ArrayList<>(sessions);
            others.removeIf(known -> known.id().equals(post.session()));
            long forgotten = others.size() == 500 ? others.removeFirst().lastSequence() : forgottenUpTo;
            Session own = new Session(post.session(), post.number(), sequence);
            return new RoomState(List.copyOf(all), sequence, plus(others, own), forgotten);
        }
    }

    /** Requests the first block with a message after {@code sequence}, because a whole room may be too large for a reply. */
    record GetBlock(long sequence, ActorRef<Block> replyTo) implements KryoSerializable {}

    record Block(List<Message> messages) implements KryoSerializable {}

    static final class OldRoom extends ReplicatedBehavior<GetBlock, Posted, RoomState> {
        @Override
        protected RoomState emptyState() {
            return new RoomState(List.of(), 0, List.of(), 0);
        }

        @Override
        protected CommandHandler<GetBlock, Posted, RoomState> commandHandler() {
            return (room, get) -> {
                Optional<List<Message>> next = room.blocks().stream()
                        .filter(block -> block.getLast().sequence() > get.sequence())
                        .findFirst();
                return Effect().reply(get.replyTo(), new Block(next.orElse(List.of())));
            };
        }

        @Override
        protected EventHandler<RoomState, Posted> eventHandler() {
            return RoomState::and;
        }
    }

    private static <T> List<T> plus(List<T> list, T last) {
        return List.copyOf(Stream.concat(list.stream(), Stream.of(last)).toList());
    }
}
