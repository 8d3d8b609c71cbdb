package org.uitto.kryo;

/**
 * Registers the classes of a library or an application in code. An implementation is named in
 * {@code uitto.kryo.registrars} and needs a public no-argument constructor. It is called once while the actor system
 * starts, so it must not wait for anything in that system.
 */
public interface KryoRegistrar {
    /** Registers the classes, which must have the same ids at every start and on every node. */
    void register(KryoRegistrations registrations);
}
