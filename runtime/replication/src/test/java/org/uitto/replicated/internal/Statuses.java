package org.uitto.replicated.internal;

import java.util.List;
import java.util.Optional;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.LogStatus;

/** Creates statuses for tests to which the details do not matter. */
public final class Statuses {
    private Statuses() {}

    /** Returns the status of a follower whose log ends with {@code last} and is fully committed. */
    public static GroupStatus follower(LogPosition last) {
        return of(GroupStatus.Role.FOLLOWER, Configuration.of(List.of(new NodeId("a"))), last);
    }

    /** Returns the status of node a. */
    public static GroupStatus of(GroupStatus.Role role, Configuration members, LogPosition last) {
        return new GroupStatus(
                new GroupId("g"),
                new NodeId("a"),
                1,
                role,
                1,
                Optional.empty(),
                Optional.empty(),
                new LogStatus(LogPosition.ZERO, last, last.index(), last.index(), Optional.empty(), 0, 0),
                new DiskStatus(0, 0, 0),
                members,
                0,
                List.of(),
                Optional.empty(),
                false,
                Optional.empty(),
                ProtocolVersion.FIRST,
                false);
    }
}
