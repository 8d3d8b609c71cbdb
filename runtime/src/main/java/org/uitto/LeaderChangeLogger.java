package org.uitto;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.role.GroupStatus.Role;

/** Says in the log of a node who leads its groups: what an operator reads after a failover. Each group tells on a thread of its own. */
final class LeaderChangeLogger {
    private final Logger log;
    private final Map<GroupId, RoleChanged> last = new ConcurrentHashMap<>();

    LeaderChangeLogger(Logger log) {
        this.log = log;
    }

    /** Also of changes that are no news, such as another vote. */
    void tell(RoleChanged changed) {
        RoleChanged before = last.get(changed.group());
        Optional<NodeId> leader = changed.role() == Role.LEADER ? Optional.of(changed.node()) : changed.leader();
        if (changed.role() == Role.HALTED) {
            last.remove(changed.group()); // Why, is said where it is known.
        } else if (leader.isPresent()) {
            last.put(changed.group(), changed);
            boolean isNews = before == null
                    || before.role() == Role.LEADER != (changed.role() == Role.LEADER)
                    || !before.leader().equals(changed.leader());
            if (isNews && changed.role() == Role.LEADER) {
                log.info(
                        "Node {} leads group {} from now on, in term {}",
                        changed.node(),
                        changed.group(),
                        changed.term());
            } else if (isNews) {
                log.info(
                        "Node {} follows {} in group {} from now on, in term {}",
                        changed.node(),
                        leader.get(),
                        changed.group(),
                        changed.term());
            }
        } else if (before != null && before.role() == Role.LEADER) {
            last.remove(changed.group());
            log.info(
                    "Node {} no longer leads group {}, as it did in term {}",
                    changed.node(),
                    changed.group(),
                    before.term());
        } else if (before != null && changed.role() == Role.PRE_CANDIDATE) {
            last.remove(changed.group());
            log.info(
                    "Node {} misses {}, which led group {} in term {}, and asks the others for their votes",
                    changed.node(),
                    before.leader().map(NodeId::value).orElse("the node"),
                    changed.group(),
                    before.term());
        }
    }
}
