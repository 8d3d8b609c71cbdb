package org.uitto.entity.internal.routing;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityPage;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.machine.AlwaysAdmitted;

/** The commands that carry out a split, or query a type that has splits. All are idempotent. */
@AlwaysAdmitted
public sealed interface SplitCommand<Command> extends EntityCommand<Command> {
    /** Requests the layout from the first group. */
    record GetLayout<Command>(ActorRef<GroupLayout> replyTo) implements SplitCommand<Command> {}

    /** Requests the slices that a group takes itself to own. */
    record GetSlices<Command>(ActorRef<Slices> replyTo) implements SplitCommand<Command> {}

    /**
     * The reply to {@link GetSlices}.
     *
     * @param endSlice exclusive
     * @param problem why the pending split is stuck, on the leader of the first group; otherwise empty
     */
    record Slices(int firstSlice, int endSlice, boolean hasHandover, String problem) implements KryoSerializable {}

    /** Records a new split or its next phase in the first group, if the layout accepts it. The reply is the resulting layout. */
    record UpdateSplit<Command>(Split split, ActorRef<GroupLayout> replyTo) implements SplitCommand<Command> {}

    /** Makes the parent commit the cut. The reply is whether the slices have left it. */
    record MoveSlices<Command>(Split split, ActorRef<Boolean> replyTo) implements SplitCommand<Command> {}

    /** Makes the parent drop its handover for the new group with this number. The reply is always true. */
    record ReleaseSlices<Command>(int group, ActorRef<Boolean> replyTo) implements SplitCommand<Command> {}

    /** Erases the events that a group has of an entity that it no longer owns. The reply is always true. */
    record EraseMoved<Command>(String entityId, ActorRef<Boolean> replyTo) implements SplitCommand<Command> {}

    /** Like {@link EntityCommand.Count}, for the slices before {@code endSlice}, which the group must own. */
    record CountSlices<Command>(int endSlice, ActorRef<Integer> replyTo) implements SplitCommand<Command> {}

    /** Like {@link EntityCommand.ListIds}, for the slices before {@code endSlice}, which the group must own. */
    record ListSlices<Command>(int endSlice, Optional<String> after, int limit, ActorRef<EntityPage> replyTo)
            implements SplitCommand<Command> {}
}
