package org.uitto.samples.kv;

import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;

/** Registers the Kryo id and serializer of the keyed store's state. Named in {@code examples.conf}. */
public final class KeyedStoreRegistrar implements KryoRegistrar {
    private static final int ENTRIES = 1020;

    /** Called when the actor system starts. */
    public KeyedStoreRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        registrations.register(Entries.class, ENTRIES, new Entries.EntriesSerializer(registrations.limits()));
    }
}
