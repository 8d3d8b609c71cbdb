package org.uitto.role.internal;

import java.util.Optional;
import org.uitto.log.internal.GroupIdentity;
import org.uitto.log.internal.ProtocolVersion;

/**
 * Of which group a message says that its sender is, and which version it speaks.
 *
 * @param kind how much it can say
 * @param group the identity of the sender's group; empty if the sender does not know it, or does not say it
 * @param version the {@link ProtocolVersion} that the sender speaks; {@link #UNSAID} if it does not say it
 */
public record SenderInfo(Kind kind, Optional<GroupIdentity> group, int version) {
    /** How much a message says of its sender's group. */
    public enum Kind {
        /** Nothing: version 0.1 has sent it, to which groups are their names. */
        UNAWARE,
        /** Nothing yet: the sender has not heard whether the receiver understands more. */
        SILENT,
        /** All that the sender knows. */
        TOLD
    }

    /** Stands for a version that is not known. */
    public static final int UNSAID = 0;

    /** Of a message of version 0.1. */
    public static final SenderInfo UNAWARE = new SenderInfo(Kind.UNAWARE, Optional.empty(), ProtocolVersion.FIRST);

    /** To a receiver that may be of version 0.1. */
    public static final SenderInfo SILENT = new SenderInfo(Kind.SILENT, Optional.empty(), UNSAID);

    /** To a receiver that understands it. */
    public static SenderInfo told(Optional<GroupIdentity> group) {
        return new SenderInfo(Kind.TOLD, group, ProtocolVersion.PRESENT);
    }

    /** The same from a sender that speaks {@code newVersion}, if it says so at all. */
    public SenderInfo speaking(int newVersion) {
        return kind == Kind.TOLD && version != newVersion ? new SenderInfo(kind, group, newVersion) : this;
    }
}
