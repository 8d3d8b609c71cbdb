package org.uitto.kryo;

/**
 * Registers the classes of a library or an application in code. An implementation is named in
 * {@code uitto.kryo.registrars} and needs a public no-argument constructor. It is called once while the actor system
 * starts, so it must not wait for anything in that system.
 *
 * <p>To give up the ids in {@code uitto.kryo.registrations}:
 *
 * <ol>
 *   <li>Let the classes implement {@link KryoSerializable}, rename the block to {@code former-ids}, and restart one process at a time. The
 *       classes are now written by name, and read either way.
 *   <li>Delete a line when {@code uitto status} shows no old version of its class. To restore an older backup, put the line back. Keep the
 *       lines of library classes and exceptions, which cannot be written by name.
 * </ol>
 */
public interface KryoRegistrar {
    /** Registers the classes, which must have the same ids at every start and on every node. */
    void register(KryoRegistrations registrations);
}
