package org.uitto.role.internal;

import java.util.Optional;
import org.uitto.log.GroupIdentity;
import org.uitto.log.ProtocolVersion;

/**
 * The group identity and protocol version that a message declares for its sender.
 *
 * @param kind how much the message declares
 * @param group the identity of the sender's group; empty if the sender does not know or declare it
 * @param version the {@link ProtocolVersion} that the sender accepts, see {@link DeclaredVersion}; {@link #UNKNOWN_VERSION} if it is not declared
 */
public record SenderGroupAndVersion(Kind kind, Optional<GroupIdentity> group, int version) {
    /** The amount of information that a message has about its sender's group. */
    public enum Kind {
        /** None: the sender runs Uitto 0.1, which identifies groups by name only. */
        UNAWARE,
        /** None yet: the sender does not know whether the receiver supports group identities. */
        SILENT,
        /** The sender declares its identity, or that it knows of none. */
        TOLD
    }

    /** The value of an undeclared version. */
    public static final int UNKNOWN_VERSION = 0;

    /** The info of a message from Uitto 0.1. */
    public static final SenderGroupAndVersion UNAWARE =
            new SenderGroupAndVersion(Kind.UNAWARE, Optional.empty(), ProtocolVersion.FIRST);

    /** The info for a receiver that may run Uitto 0.1. */
    public static final SenderGroupAndVersion SILENT =
            new SenderGroupAndVersion(Kind.SILENT, Optional.empty(), UNKNOWN_VERSION);

    /** Returns the info for a receiver that supports group identities. */
    public static SenderGroupAndVersion declaring(Optional<GroupIdentity> group) {
        return new SenderGroupAndVersion(Kind.TOLD, group, ProtocolVersion.PRESENT);
    }

    /** Returns a copy with {@code newVersion}, if this info declares a version at all. */
    public SenderGroupAndVersion withVersion(int newVersion) {
        return kind == Kind.TOLD && version != newVersion ? new SenderGroupAndVersion(kind, group, newVersion) : this;
    }
}
