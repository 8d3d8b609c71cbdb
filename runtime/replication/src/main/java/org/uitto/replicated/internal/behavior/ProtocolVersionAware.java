package org.uitto.replicated.internal.behavior;

import java.util.function.IntSupplier;
import org.uitto.replicated.ReplicatedBehavior;

/**
 * Implemented by a {@link ReplicatedBehavior} that ships with Uitto and introduces a format of events or states together with one of
 * Uitto's protocol versions. It must not use that format before the group has agreed on the version, which {@code upgrade} does.
 */
public interface ProtocolVersionAware {
    /**
     * Receives the version that the group has agreed on, before the first command or event. Any thread may read it, and it never
     * decreases.
     *
     * <p>The command handler may use it. The event handler must not, because replicas learn of an agreement at different log positions.
     */
    void useProtocolVersion(IntSupplier agreed);
}
