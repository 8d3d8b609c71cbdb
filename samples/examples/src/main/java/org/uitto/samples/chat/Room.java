package org.uitto.samples.chat;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.uitto.entity.Indexed;
import org.uitto.entity.Table;
import org.uitto.entity.UniqueKey;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;

/**
 * A chat room.
 *
 * @param lastSequence the number of its last message: 1, 2, 3, ... within the room; 0 if there is none
 * @param activeAtMillis the time of that message, or else of the room's creation
 */
@Table("ChatRoom")
record Room(
        @UniqueKey(ignoreCase = true) String title,
        long lastSequence,
        @Indexed long activeAtMillis) {
    /** The id of the room that always exists. */
    static final String LOBBY = "lobby";

    /** Returns the id of the room with this title. If there is none, creates it with {@code newId}. */
    record Open(String newId, String title) implements Procedure<String> {
        @Override
        public String run(Transaction tx) {
            Optional<String> known = tx.findEntryBy(Room::title, title).map(Map.Entry::getKey);
            if (known.isEmpty()) {
                tx.put(Room.class, newId, new Room(title, 0, tx.now().toEpochMilli()));
            }
            return known.orElse(newId);
        }
    }

    /** Returns the lobby and the {@code count} most recently active rooms, by id. */
    record Active(int count) implements Procedure<Map<String, Room>> {
        @Override
        public Map<String, Room> run(Transaction tx) {
            Map<String, Room> rooms =
                    new HashMap<>(tx.<Room>list(tx.query(Room::activeAtMillis).descending(), count));
            tx.get(Room.class, LOBBY).ifPresent(lobby -> rooms.put(LOBBY, lobby));
            return rooms;
        }
    }
}
