package org.uitto.role.internal;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.uitto.core.PeerMessage;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.log.internal.LogView;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/**
 * Drops the messages of peers that declare a protocol version below {@link ProtocolVersion#OLDEST}. While the group is old, it
 * also drops those of peers that declare exactly that version, because they would not raise the group. So only a majority of
 * updated nodes elects a leader that raises it, and a minority can return to its earlier release. Owned by one actor; not thread-safe.
 */
final class PeerVersionFilter {
    private final RaftSetup setup;
    private final Supplier<Logger> logger;
    private final LogView log;
    private final int oldest;

    /** The versions of the peers whose messages are dropped. */
    private final Map<NodeId, Integer> ignored = new TreeMap<>();

    /** The last term in which this node had all that the leader had committed, and the group was still old. */
    private long caughtUpTerm;

    PeerVersionFilter(RaftSetup setup, Supplier<Logger> logger, LogView log) {
        this.setup = setup;
        this.logger = logger;
        this.log = log;
        this.oldest = setup.settings().oldestVersion();
    }

    /** Returns whether the newest configuration in the log has a version that this node does not work with. */
    boolean isGroupOld() {
        return groupVersion() < oldest;
    }

    private int groupVersion() {
        var newest = log.configurationAt(Long.MAX_VALUE);
        return newest.isPresent() ? newest.get().version() : oldest;
    }

    /** Returns whether the sender must declare its version before {@code envelope} may count. */
    boolean needsDeclaration(PeerEnvelope envelope) {
        return envelope.senderInfo().kind() == SenderGroupAndVersion.Kind.SILENT
                && !ForeignGroupFilter.isHelloOrReply(envelope.message())
                && isGroupOld();
    }

    /** Returns whether {@code envelope} must not reach the rules. Logs each such sender once. */
    boolean drops(PeerEnvelope envelope) {
        int version = envelope.senderInfo().version();
        NodeId peer = envelope.message().from();
        if (version == SenderGroupAndVersion.UNKNOWN_VERSION) {
            return false;
        } else if (version > oldest || (version == oldest && !isGroupOld())) {
            ignored.remove(peer);
            return false;
        } else if (version == oldest && helpsToCatchUp(envelope.message())) {
            return false;
        }
        if (ignored.put(peer, version) == null) {
            logger.get()
                    .warn(
                            "Node {} ignores node {} in group {}: {}",
                            setup.self(),
                            peer,
                            setup.group(),
                            obstacle()
                                    .orElse("it declares protocol version " + version + ", and this node needs "
                                            + oldest + " or later. Update Uitto on that node."));
        }
        return true;
    }

    /** The group may have left its old version in entries that this node still lacks. */
    private boolean helpsToCatchUp(PeerMessage message) {
        // Only a leader that has committed an entry of its own term knows all that is committed (paper §8).
        if (message instanceof PeerMessage.AppendEntries request
                && log.contains(new LogPosition(request.term(), request.commitIndex()))) {
            caughtUpTerm = Math.max(caughtUpTerm, request.term());
        }
        return switch (message) {
            case PeerMessage.AppendEntries _, PeerMessage.InstallSnapshot _ -> message.term() > caughtUpTerm;
            default -> ForeignGroupFilter.isHelloOrReply(message);
        };
    }

    /** Returns why this node cannot join its group, if peers of an earlier release are the reason. */
    Optional<String> obstacle() {
        if (ignored.isEmpty() || !(isGroupOld() || log.configurationIndex() == 0)) {
            return Optional.empty();
        }
        String peers = ignored.entrySet().stream()
                .map(peer -> peer.getKey() + " declares " + peer.getValue())
                .collect(Collectors.joining(", "));
        return Optional.of("group " + setup.group()
                + (isGroupOld() ? " is on protocol version " + groupVersion() : " has peers on an old protocol version")
                + " (" + peers + "), and this node needs version " + oldest
                + " or later. Either go back to the earlier release, bring all nodes to Uitto 0.8 and run \"upgrade\";"
                + " or update all nodes, which raises the group permanently. See docs/operate/upgrade.md.");
    }
}
