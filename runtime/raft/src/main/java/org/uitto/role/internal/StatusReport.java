package org.uitto.role.internal;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.uitto.core.Progress;
import org.uitto.core.RoleState;
import org.uitto.core.RoleState.Leader;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.internal.InMemoryLog;
import org.uitto.log.internal.LogView;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.LogStatus;
import org.uitto.role.PeerStatus;

/** Converts a replica's internal state to the public status types. */
final class StatusReport {
    private static final LogStatus UNKNOWN_LOG =
            new LogStatus(LogPosition.ZERO, LogPosition.ZERO, 0, 0, Optional.empty(), 0, 0);
    private static final DiskStatus UNUSED_DISK = new DiskStatus(0, 0, 0);

    private StatusReport() {}

    /** Returns the status of a replica whose log is not recovered yet or cannot be read. */
    static GroupStatus withoutLog(RaftSetup setup, GroupStatus.Role role, Optional<String> trouble) {
        return new GroupStatus(
                setup.group(),
                setup.self(),
                0,
                role,
                0,
                Optional.empty(),
                Optional.empty(),
                UNKNOWN_LOG,
                UNUSED_DISK,
                setup.configuration(),
                0,
                List.of(),
                Optional.empty(),
                false,
                trouble,
                setup.settings().version(),
                false);
    }

    static LogStatus ofLog(InMemoryLog log, long commitIndex, long durableIndex) {
        return new LogStatus(
                log.base(),
                log.last(),
                commitIndex,
                durableIndex,
                log.snapshot().map(StoredSnapshot::position),
                log.snapshot().map(kept -> kept.info().lengthBytes()).orElse(0L),
                log.lengthBytes());
    }

    /** Returns the status of all peers, ordered by id; empty unless {@code state} is a leader's. */
    static List<PeerStatus> ofPeers(RoleState state, LogView log, long nowNanos) {
        return state instanceof Leader leader
                ? leader.progress().entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .map(peer -> ofPeer(peer.getKey(), peer.getValue(), log, nowNanos))
                        .toList()
                : List.of();
    }

    private static PeerStatus ofPeer(NodeId peer, Progress progress, LogView log, long nowNanos) {
        return new PeerStatus(
                peer,
                progress.matchIndex(),
                progress.nextIndex(),
                mode(progress, log),
                standing(progress.trust()),
                log.last().index() - progress.matchIndex(),
                TimeUnit.NANOSECONDS.toMillis(nowNanos - progress.heardAtNanos()),
                progress.inFlight().size(),
                progress.inFlight().stream()
                        .mapToLong(Progress.InFlight::lengthBytes)
                        .sum());
    }

    private static PeerStatus.Mode mode(Progress progress, LogView log) {
        if (progress.nextIndex() <= log.base().index()) {
            return PeerStatus.Mode.SNAPSHOT;
        }
        return progress.mode() == Progress.Mode.PROBE ? PeerStatus.Mode.PROBE : PeerStatus.Mode.REPLICATE;
    }

    private static PeerStatus.Standing standing(Progress.Trust trust) {
        return switch (trust) {
            case COUNTS -> PeerStatus.Standing.COUNTS;
            case RESTARTED -> PeerStatus.Standing.RESTARTED;
            case NEWCOMER -> PeerStatus.Standing.NEWCOMER;
            case FORGETFUL -> PeerStatus.Standing.FORGETFUL;
        };
    }
}
