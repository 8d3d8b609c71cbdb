package org.uitto.internal.admin;

import java.util.List;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.GroupId;
import org.uitto.node.GroupDirectory.Groups;

/**
 * Asks a node of which groups its journal has data, whether or not it has started them.
 *
 * @param named the groups to check
 * @param includesUnstarted whether to check also all groups that the node does not run. If its journal cannot list them, the reply has {@link Groups#more}
 */
public record ListStoredGroups(List<GroupId> named, boolean includesUnstarted, ActorRef<Groups> replyTo)
        implements NoSerializationVerificationNeeded {
    public static final String ACTOR = "uitto-stored-groups";
}
