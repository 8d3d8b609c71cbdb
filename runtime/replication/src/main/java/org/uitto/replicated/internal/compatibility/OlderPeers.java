package org.uitto.replicated.internal.compatibility;

import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.Lineage;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResults;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadResults;
import org.uitto.role.GroupStatus;

/** Decides which form of a message a peer can read. */
public final class OlderPeers {
    private static final String READS_LINEAGE = "~v3";

    /**
     * Ends the name of every proxy, to tell it from those of earlier releases. A proxy speaks first, and its address is the
     * only part of a request in which old nodes accept something new. Later releases need no further suffix, because a proxy
     * with this one skips unknown fields.
     */
    public static final String NAME_SUFFIX = "~v4" + READS_LINEAGE;

    private OlderPeers() {}

    /** Returns whether {@code proxy} reads error codes and tagged fields, and acknowledges replies. */
    public static boolean isCurrent(ActorRef<?> proxy) {
        return proxy.path().name().endsWith(NAME_SUFFIX);
    }

    private static boolean readsLineage(ActorRef<?> proxy) {
        return proxy.path().name().endsWith(READS_LINEAGE);
    }

    /** Returns {@code info} as {@code proxy} can read it. */
    public static LeaderInfo leaderFor(ActorRef<?> proxy, LeaderInfo info) {
        return isCurrent(proxy)
                ? info
                : new LeaderInfo(
                        info.term(),
                        info.contact(),
                        info.members(),
                        info.acceptsChunks(),
                        info.lineage().filter(_ -> readsLineage(proxy)));
    }

    /** Returns {@code message} with its results as {@code proxy} can read them. */
    public static ProxyInput resultsFor(ActorRef<?> proxy, ProxyInput message) {
        if (isCurrent(proxy) || proxy.path().address().hasLocalScope()) {
            return message;
        } else if (message instanceof CommandResults results) {
            return new CommandResults(RejectionText.encode(results.results()), results.appliedIndex());
        } else if (message instanceof ReadResults read) {
            Lineage lineage = readsLineage(proxy) ? read.lineage() : Lineage.UNKNOWN;
            return new ReadResults(RejectionText.encode(read.results()), read.appliedIndex(), lineage);
        }
        return message;
    }

    /**
     * Returns whether {@code status} lacks the old versions and the views, or has details that were parsed from a {@link StatusText}, or a version that may not
     * have fit into its {@link PaddedNumber}, although its node can send them as fields. The first request cannot ask for fields, because an old node would drop it.
     */
    public static boolean shouldRequestFields(ReplicaStatus status) {
        GroupStatus group = status.group();
        return group.version() >= ProtocolVersion.FOURTH
                && (group.version() >= ProtocolVersion.FIFTH
                        || StatusText.encode(status).isPresent()
                        || PaddedNumber.isFull(
                                group.configurationIndex(),
                                group.configuration().version()));
    }
}
