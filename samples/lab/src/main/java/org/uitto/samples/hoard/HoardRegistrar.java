package org.uitto.samples.hoard;

import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.laboratory.workload.LargeStoreRegistrar;

/**
 * An alias for existing configuration files.
 *
 * @deprecated use {@link LargeStoreRegistrar}
 */
@Deprecated
public final class HoardRegistrar implements KryoRegistrar {
    /** Called when the actor system starts. */
    public HoardRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        new LargeStoreRegistrar().register(registrations);
    }
}
