package org.uitto.replicated;

/**
 * Kept for configurations that name this type.
 *
 * @deprecated remove {@code uitto.kryo.registrars.uitto-replicated} from your configuration
 */
@Deprecated
public final class ReplicatedRegistrar extends org.uitto.replicated.internal.protocol.ReplicatedRegistrar {}
