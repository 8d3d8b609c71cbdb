package org.uitto.tools.operations;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.tools.commandline.JsonLine;
import org.uitto.tools.operations.ClusterView.Replica;

/** Renders members and membership changes as JSON. */
final class MembersJson {
    private MembersJson() {}

    /** Returns one line for each member of the leader's group. */
    static List<JsonLine> of(Replica leader, Set<NodeId> unresponsive) {
        Configuration configuration = leader.configuration();
        return configuration.members().entrySet().stream()
                .map(member -> {
                    String[] part = MembersCommand.roleText(configuration, member.getKey())
                            .split(", ", 2);
                    return new JsonLine()
                            .put("group", leader.group())
                            .put("node", member.getKey())
                            .put("part", part[0])
                            .put("change", part.length == 1 ? null : part[1].replace(' ', '-'))
                            .put("contact", member.getValue().contact())
                            .put("leads", member.getKey().equals(leader.node()))
                            .put("answers", !unresponsive.contains(member.getKey()));
                })
                .toList();
    }

    /** Returns the outcome of a change. */
    static JsonLine of(GroupId group, MembershipOutcome outcome) {
        Optional<Configuration> members = outcome.configuration();
        return new JsonLine()
                .put("group", group)
                .put("result", StatusTable.kebabCase(outcome.result()))
                .put("voters", members.map(Configuration::voters))
                .put("learners", members.map(Configuration::learners))
                .put("reason", outcome.reason());
    }
}
