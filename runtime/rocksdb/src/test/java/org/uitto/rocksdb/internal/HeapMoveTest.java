package org.uitto.rocksdb.internal;

/** Moves types on the heap store. */
class HeapMoveTest extends MoveScenarios {
    @Override
    String storeOf(String node) {
        return "heap";
    }
}
