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
import org.uitto.log.internal.LogView;
import org.uitto.log.internal.LogWindow;
import org.uitto.log.internal.StoredSnapshot;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.LogStatus;
import org.uitto.role.PeerStatus;

/** What a node knows, as users are told it in its status. */
final class StatusReport {
    private static final LogStatus UNKNOWN_LOG =
            new LogStatus(LogPosition.ZERO, LogPosition.ZERO, 0, 0, Optional.empty(), 0, 0);
    private static final DiskStatus UNUSED_DISK = new DiskStatus(0, 0, 0);

    private StatusReport() {}

    /** Of a node that does not know its log: it has yet to read it, or can't. */
    static GroupStatus withoutLog(RaftSetup given, GroupStatus.Role role, Optional<String> trouble) {
        return new GroupStatus(
                given.group(),
                given.self(),
                0,
                role,
                0,
                Optional.empty(),
                Optional.empty(),
                UNKNOWN_LOG,
                UNUSED_DISK,
                given.configuration(),
                0,
                List.of(),
                Optional.empty(),
                false,
                trouble,
                given.settings().version());
    }

    /** How far {@code log} reaches. */
    static LogStatus ofLog(LogWindow log, long commitIndex, long durableIndex) {
        return new LogStatus(
                log.base(),
                log.last(),
                commitIndex,
                durableIndex,
                log.snapshot().map(StoredSnapshot::position),
                log.snapshot().map(kept -> kept.info().lengthBytes()).orElse(0L),
                log.lengthBytes());
    }

    /** All that {@code state} knows of others, in the order of their ids; nothing unless it leads. */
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
