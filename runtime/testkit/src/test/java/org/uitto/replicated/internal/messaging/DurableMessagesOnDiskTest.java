package org.uitto.replicated.internal.messaging;

/** Runs the same tests with the disk store. */
class DurableMessagesOnDiskTest extends DurableMessagesTest {
    DurableMessagesOnDiskTest() {
        cluster.settings().diskStoreChance(1);
    }
}
