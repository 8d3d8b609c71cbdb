package org.uitto.role.internal;

import java.util.Optional;
import org.uitto.log.Configuration;

/**
 * The group has agreed on a version of Uitto that this node does not speak. So it takes no part any more, and ends before it writes or says
 * anything in the group again.
 */
final class OutdatedException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final String reason;

    private OutdatedException(String reason) {
        super(reason);
        this.reason = reason;
    }

    /** What to say of it. */
    String reason() {
        return reason;
    }

    /** Why the node that {@code given} is of can't go by {@code configuration}; empty if it can. */
    static Optional<OutdatedException> of(RaftSetup given, Configuration configuration) {
        int spoken = given.settings().version();
        return configuration.version() <= spoken
                ? Optional.empty()
                : Optional.of(new OutdatedException("its members have agreed on version " + configuration.version()
                        + " of what they write and say, from which there is no way back, and this node speaks version "
                        + spoken + ". Update Uitto on this node, and start it again"));
    }
}
