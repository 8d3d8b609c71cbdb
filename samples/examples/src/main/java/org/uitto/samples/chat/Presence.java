package org.uitto.samples.chat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.uitto.entity.Table;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;

/** The users of one node, whose id it has. The node renews it, so the users of a failed node expire. */
@Table("ChatPresence")
record Presence(Map<String, List<String>> namesByRoom, Instant until) {
    static final Duration RENEWAL = Duration.ofSeconds(4);

    private static final int MAX_NAMES = 200;

    /** Replaces the users of a node. */
    record Report(String node, Map<String, List<String>> namesByRoom) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.put(Presence.class, node, new Presence(namesByRoom, tx.now().plus(RENEWAL.multipliedBy(3))));
            return true;
        }
    }

    /** Returns the users of a room on all nodes. */
    record In(String room) implements Procedure<List<String>> {
        @Override
        public List<String> run(Transaction tx) {
            return tx.all(Presence.class).values().stream()
                    .filter(node -> node.until().isAfter(tx.now()))
                    .flatMap(node -> node.namesByRoom().getOrDefault(room, List.of()).stream())
                    .distinct()
                    .sorted(String.CASE_INSENSITIVE_ORDER)
                    .limit(MAX_NAMES)
                    .toList();
        }
    }
}
