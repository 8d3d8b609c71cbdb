package org.uitto.rocksdb.internal;

/** Moves types on the disk store. One of three nodes uses the heap, so a copy may continue from the other store. */
class RocksMoveTest extends MoveScenarios {
    @Override
    String storeOf(String node) {
        return node.equals("b") ? "heap" : "disk";
    }
}
