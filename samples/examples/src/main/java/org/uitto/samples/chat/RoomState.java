package org.uitto.samples.chat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.Immutable;

/**
 * The immutable, bounded state of a room: at least the last {@value #MAX_MESSAGES} messages, and the positions of the
 * last {@value #MAX_SESSIONS} sessions.
 *
 * @param blocks the messages, oldest first, in blocks of {@value #BLOCK}, so that an append copies little
 * @param lastSequence the sequence number of the last message: 1, 2, 3, ... within the room; 0 if there was none
 * @param sessions the session positions, most recently active last
 * @param forgottenUpTo every evicted session last posted at or before this sequence number
 */
@Immutable
record RoomState(List<List<Message>> blocks, long lastSequence, List<Session> sessions, long forgottenUpTo)
        implements KryoSerializable {
    static final int BLOCK = 64;
    static final int MAX_MESSAGES = 2048;
    static final int MAX_SESSIONS = 500;

    /** A room without messages. */
    static final RoomState EMPTY = new RoomState(List.of(), 0, List.of(), 0);

    /**
     * One message.
     *
     * @param sequence within the room
     * @param session the author's session id, a secret of that browser
     * @param number in its session
     */
    record Message(long sequence, long atMillis, String session, long number, String author, String text) {}

    /**
     * The position of one session.
     *
     * @param number of its last message
     * @param lastSequence of that message
     */
    record Session(String id, long number, long lastSequence) {}

    RoomState {
        blocks = List.copyOf(blocks);
        sessions = List.copyOf(sessions);
    }

    /** The number of the next message of {@code session}; 1 if it is not known. */
    long expected(String session) {
        return sessions.stream()
                .filter(known -> known.id().equals(session))
                .findFirst()
                .map(known -> known.number() + 1)
                .orElse(1L);
    }

    /** The time of the last message, in epoch milliseconds; 0 if there is none. */
    long lastAtMillis() {
        return last().map(Message::atMillis).orElse(0L);
    }

    private Optional<Message> last() {
        if (blocks.isEmpty()) {
            return Optional.empty();
        }
        List<Message> block = blocks.getLast();
        return Optional.of(block.getLast());
    }

    /** The sequence number of the oldest message that is kept; 1 if there is none. */
    long firstSequence() {
        return blocks.isEmpty() ? 1 : blocks.getFirst().getFirst().sequence();
    }

    /** Returns this state with the message appended. */
    RoomState and(Room.Posted posted) {
        long sequence = lastSequence + 1;
        Message message = new Message(
                sequence, posted.atMillis(), posted.session(), posted.number(), posted.author(), posted.text());
        List<Session> marks = new ArrayList<>(sessions);
        marks.removeIf(known -> known.id().equals(posted.session()));
        long forgotten = forgottenUpTo;
        if (marks.size() >= MAX_SESSIONS) {
            forgotten = marks.removeFirst().lastSequence();
        }
        marks.add(new Session(posted.session(), posted.number(), sequence));
        return new RoomState(appended(message), sequence, marks, forgotten);
    }

    private List<List<Message>> appended(Message message) {
        List<List<Message>> all = new ArrayList<>(blocks);
        boolean isFull = all.isEmpty() || all.getLast().size() >= BLOCK;
        if (isFull) {
            all.add(List.of(message));
            if (all.size() > MAX_MESSAGES / BLOCK + 1) {
                all.removeFirst();
            }
        } else {
            List<Message> block = new ArrayList<>(all.getLast());
            block.add(message);
            all.set(all.size() - 1, List.copyOf(block));
        }
        return all;
    }

    /** Returns up to {@code limit} retained messages starting at sequence number {@code from}, oldest first. */
    List<Message> from(long from, int limit) {
        List<Message> found = new ArrayList<>();
        for (List<Message> block : blocks) {
            if (block.getLast().sequence() >= from) {
                for (Message message : block) {
                    if (message.sequence() >= from && found.size() < limit) {
                        found.add(message);
                    }
                }
            }
            if (found.size() >= limit) {
                break;
            }
        }
        return found;
    }

    /** Returns up to {@code limit} messages immediately before {@code before}, oldest first. */
    List<Message> before(long before, int limit) {
        long from = Math.max(firstSequence(), Math.min(before, lastSequence + 1) - limit);
        return from(from, (int) Math.max(0, Math.min(before, lastSequence + 1) - from));
    }
}
