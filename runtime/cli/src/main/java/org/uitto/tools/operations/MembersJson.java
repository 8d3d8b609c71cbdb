package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.tools.commandline.OutputFormat;
import org.uitto.tools.operations.ClusterView.Replica;

/** Renders members and membership changes as JSON. */
final class MembersJson {
    private MembersJson() {}

    /** Returns one line for each member of the leader's group. */
    static List<ObjectNode> of(Replica leader, Set<NodeId> unresponsive) {
        Configuration configuration = leader.configuration();
        return configuration.members().entrySet().stream()
                .map(member -> {
                    String[] part = MembersCommand.roleText(configuration, member.getKey())
                            .split(", ", 2);
                    return jsonObject()
                            .put("group", leader.group().toString())
                            .put("node", member.getKey().toString())
                            .put("part", part[0])
                            .put("change", part.length == 1 ? null : part[1].replace(' ', '-'))
                            .put("contact", member.getValue().contact().orElse(null))
                            .put("leads", member.getKey().equals(leader.node()))
                            .put("answers", !unresponsive.contains(member.getKey()));
                })
                .toList();
    }

    /** Returns the outcome of a change. */
    static ObjectNode of(GroupId group, MembershipOutcome outcome) {
        Optional<Configuration> members = outcome.configuration();
        return jsonObject()
                .put("group", group.toString())
                .put("result", StatusTable.kebabCase(outcome.result()))
                .putPOJO(
                        "voters",
                        members.map(Configuration::voters)
                                .map(OutputFormat::jsonStrings)
                                .orElse(null))
                .putPOJO(
                        "learners",
                        members.map(Configuration::learners)
                                .map(OutputFormat::jsonStrings)
                                .orElse(null))
                .put("reason", outcome.reason());
    }
}
