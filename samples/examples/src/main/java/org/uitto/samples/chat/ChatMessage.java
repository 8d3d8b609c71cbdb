package org.uitto.samples.chat;

import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.uitto.entity.Table;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.kryo.KryoSerializable;

/**
 * A message of a room. Its id is that of the room, a slash and its sequence number.
 *
 * <p>A page numbers its posts within a session: 1, 2, 3, ... A room accepts each number once and only in order, so a
 * page that got no reply can retry on any node.
 *
 * @param sequence its number in the room
 * @param session a random id, which is a secret of the author's page
 * @param number its number in that session
 */
@Table
record ChatMessage(long sequence, long atMillis, String session, long number, String author, String text) {
    /** The number of a session's last message. Its id is that of the room, a slash and that of the session. */
    @Table("ChatSession")
    record Session(long lastNumber) {
        static long lastNumber(Transaction tx, String room, String session) {
            return tx.get(Session.class, room + "/" + session)
                    .map(Session::lastNumber)
                    .orElse(0L);
        }
    }

    /** Stores this as the last message of its room and of its session. */
    void appendTo(Transaction tx, String room) {
        tx.put(ChatMessage.class, room + "/" + sequence, this);
        tx.put(Session.class, room + "/" + session, new Session(number));
        tx.update(Room.class, room, before -> new Room(before.title(), sequence, atMillis));
    }

    /** Posts a message if it is the next of its session. Returns the session's last number; empty without the room. */
    record Post(String room, String session, long number, String author, String text)
            implements Procedure<Optional<Long>> {
        @Override
        public Optional<Long> run(Transaction tx) {
            return tx.get(Room.class, room).map(known -> {
                long last = Session.lastNumber(tx, room, session);
                if (number != last + 1) {
                    return last;
                }
                long now = Math.max(tx.now().toEpochMilli(), known.activeAtMillis()); // Times never decrease.
                new ChatMessage(known.lastSequence() + 1, now, session, number, author, text).appendTo(tx, room);
                return number;
            });
        }
    }

    /** Consecutive messages of a room, oldest first, up to {@code lastSequence}. */
    record Block(String title, long lastSequence, List<ChatMessage> messages, boolean hasOlder)
            implements KryoSerializable {}

    /** Returns the last {@code count} messages before a sequence number; empty without the room. */
    record Before(String room, long sequence, int count) implements Procedure<Optional<Block>> {
        @Override
        public Optional<Block> run(Transaction tx) {
            return tx.get(Room.class, room).map(known -> {
                long last = Math.min(sequence - 1, known.lastSequence());
                List<ChatMessage> messages = LongStream.rangeClosed(Math.max(1, last - count + 1), last)
                        .mapToObj(at -> get(tx, at))
                        .flatMap(Optional::stream)
                        .toList();
                return new Block(
                        known.title(), last, messages, get(tx, last - count).isPresent());
            });
        }

        private Optional<ChatMessage> get(Transaction tx, long at) {
            return tx.get(ChatMessage.class, room + "/" + at);
        }
    }
}
