package org.uitto.laboratory.workload;

import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.kryo.internal.builtin.LeafValueSerializer;

/** Registers the Kryo id and serializer of {@link LargeStore}'s state. Named in {@code lab-kryo.conf}. */
public final class LargeStoreRegistrar implements KryoRegistrar {
    private static final int BLOB_LIST = 1060;

    /** Called when the actor system starts. */
    public LargeStoreRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        KryoLimits limits = registrations.limits();
        registrations.register(
                BlobList.class,
                BLOB_LIST,
                new LeafValueSerializer<BlobList>(
                        (output, blobs) -> blobs.write(output, limits), input -> BlobList.read(input, limits)));
    }
}
