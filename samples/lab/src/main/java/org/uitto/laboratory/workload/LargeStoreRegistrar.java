package org.uitto.laboratory.workload;

import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;

/** Gives the state of the hoard its id and its layout; named in {@code lab-kryo.conf}. */
public final class LargeStoreRegistrar implements KryoRegistrar {
    private static final int SHELVES = 1060;

    /** Called when the actor system starts. */
    public LargeStoreRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        registrations.register(BlobList.class, SHELVES, new BlobList.Layout(registrations.limits()));
    }
}
