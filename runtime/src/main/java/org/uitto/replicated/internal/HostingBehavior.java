package org.uitto.replicated.internal;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.uitto.log.internal.ProtocolVersion;
import org.uitto.role.internal.AgreedVersion;

/** A replicated behavior that runs others: their code, too, says what its state is. */
public interface HostingBehavior {
    /** The classes of the behaviors that it runs and of their states. */
    List<Class<?>> hostedClasses();

    /** Returns the guard of the behaviors that it runs; empty if it leaves them unguarded. */
    default Optional<StateGuard> guard() {
        return Optional.empty();
    }

    /** Has it go by the clock of its replica: milliseconds since 1970. */
    default void goBy(LongSupplier replicasClock) {}

    /** Returns the commands that correct the stored times of timers in {@code state}, after the clock was found to have been ahead. */
    default Iterator<?> timerCorrections(Object state) {
        return Collections.emptyIterator();
    }

    /** Passes the protocol version that the group has agreed on, before the first command or event. */
    default void useVersion(AgreedVersion version) {
        useThirdVersion(() -> version.isAtLeast(ProtocolVersion.THIRD));
    }

    /** Passes whether the group has agreed on version 3, to a behavior that may not depend on the Raft packages. */
    default void useThirdVersion(BooleanSupplier isAgreed) {}

    /**
     * These commands, or events, are about to be handled one after the other, beginning with {@code state}: what they need can be got ready for all
     * at once. Changes nothing that anybody could see.
     */
    void expect(Object state, List<?> coming);
}
