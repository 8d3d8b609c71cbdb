package org.uitto.laboratory.workload;

import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;

/** Registers the Kryo id and serializer of {@link LargeStore}'s state. Named in {@code lab-kryo.conf}. */
public final class LargeStoreRegistrar implements KryoRegistrar {
    private static final int BLOB_LIST = 1060;

    /** Called when the actor system starts. */
    public LargeStoreRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        registrations.register(BlobList.class, BLOB_LIST, new BlobList.BlobListSerializer(registrations.limits()));
    }
}
