package org.uitto;

import java.util.Map;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/** Has every line that is logged on behalf of a group say which it is, and on which node: those of an application's handlers too. */
final class GroupMdc {
    /** The keys in the MDC, see docs/operate/runbook.md. */
    static final String GROUP = "uittoGroup";

    static final String NODE = "uittoNode";

    private final Map<String, String> marks;

    GroupMdc(GroupId group, NodeId node) {
        this.marks = Map.of(GROUP, group.value(), NODE, node.value());
    }

    <T> Behavior<T> on(Class<T> messages, Behavior<T> behavior) {
        return Behaviors.withMdc(messages, marks, behavior);
    }
}
