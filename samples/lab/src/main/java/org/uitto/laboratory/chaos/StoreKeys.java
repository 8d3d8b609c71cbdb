package org.uitto.laboratory.chaos;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Assigns keys to clients. Each client group has a few key slots, and each slot switches to a new key after a fixed
 * number of operations or clients, so that checking time stays linear in the length of the run. The first slot of each
 * group holds append-only keys. Thread-safe.
 */
final class StoreKeys {
    static final int GROUPS = 4;
    static final int CLIENTS_PER_GROUP = 5;
    static final int SLOTS_PER_GROUP = 6;

    private static final int OPERATIONS_PER_KEY = 400;

    /** Ten, including the final reader. */
    private static final int CLIENTS_PER_KEY = 9;

    private final List<KeySlot> slots;

    StoreKeys() {
        this.slots = IntStream.range(0, GROUPS * SLOTS_PER_GROUP)
                .mapToObj(number -> new KeySlot((number % SLOTS_PER_GROUP == 0 ? "log" : "key") + number))
                .toList();
    }

    /** Returns the key that {@code client} uses next in one slot of a group. */
    synchronized String next(int group, int slot, int client) {
        return slots.get(group * SLOTS_PER_GROUP + slot).next(client);
    }

    /** Returns whether {@code key} is append-only. */
    static boolean isAppendOnly(String key) {
        return key.startsWith("log");
    }

    /** Returns all keys used so far. */
    synchronized List<String> all() {
        return slots.stream().flatMap(slot -> slot.used.stream()).toList();
    }

    /** A sequence of keys, one of which is in use at a time. */
    private static final class KeySlot {
        private final String name;
        private final List<String> used = new ArrayList<>();
        private final Set<Integer> clients = new HashSet<>();
        private int operationCount;

        KeySlot(String name) {
            this.name = name;
        }

        String next(int client) {
            boolean isFull = operationCount == OPERATIONS_PER_KEY
                    || (clients.size() == CLIENTS_PER_KEY && !clients.contains(client));
            if (used.isEmpty() || isFull) {
                used.add(name + "." + used.size());
                clients.clear();
                operationCount = 0;
            }
            operationCount++;
            clients.add(client);
            return used.getLast();
        }
    }
}
