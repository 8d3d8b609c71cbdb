package org.uitto;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.log.NodeId;
import org.uitto.role.internal.RoleObserver;

/**
 * What a node says of its groups in its log, for whoever reads it after a failover: who leads, who is missing, who is back. A few lines for
 * one group, and not many more for a thousand. Thread-safe.
 */
final class OperatorsLog {
    private static final Logger LOG = LoggerFactory.getLogger(Raft.class);

    private final RateLimitedLogger lines;
    private final LeaderChangeLogger leaders;
    private final SilentPeers peers;

    /** @param electionTimeout the longest: who is silent for twice as long is missing */
    OperatorsLog(ActorSystem<?> system, Duration electionTimeout) {
        this.lines = RateLimitedLogger.of(system);
        Logger log = lines.on(LOG);
        this.leaders = new LeaderChangeLogger(log);
        this.peers = new SilentPeers(log, System::nanoTime, electionTimeout.multipliedBy(2));
    }

    void tell(RoleChanged changed) {
        leaders.tell(changed);
    }

    /** Watches {@code self} in one group, and has what it says itself go the same way. */
    RoleObserver observer(NodeId self) {
        return peers.observer(self).and(new RoleObserver() {
            @Override
            public Logger log(Logger own) {
                return lines.on(own);
            }
        });
    }
}
