package org.uitto.entity.internal.host;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.rebuild.EntityHistory;
import org.uitto.entity.internal.split.GroupUsage;
import org.uitto.entity.internal.split.Handovers;
import org.uitto.entity.internal.split.SplitHandler;

/**
 * The startup parameters of a group that hosts entities.
 *
 * @param range the slices that it starts with; null for the first group of a type, whose log determines the number of
 *     groups
 * @param groups the number of groups that this node proposes if none is set yet
 * @param onLayout receives each committed layout, in the first group
 * @param onLeadership receives whether this node leads the group
 * @param handovers shared by this node's groups of the type
 * @param usage receives its size and load; null unless automatic splitting is on
 * @param history its retained events; null in a test kit
 * @param isCopied whether a move creates it, and copies the entities through its log
 */
public record EntityHostParameters(
        @Nullable SliceRange range,
        int groups,
        Consumer<GroupLayout> onLayout,
        Consumer<Boolean> onLeadership,
        Handovers handovers,
        SplitHandler.NodeState splits,
        @Nullable GroupUsage usage,
        @Nullable EntityHistory history,
        boolean isCopied) {
    /** Creates the parameters of a group that is never split. */
    public EntityHostParameters(@Nullable SliceRange range, int groups, Consumer<GroupLayout> onLayout) {
        this(range, groups, onLayout, _ -> {}, new Handovers(), SplitHandler.NodeState.NONE, null, null, false);
    }

    /** Returns the parameters for all entities of a type in one group. */
    public static EntityHostParameters singleGroup() {
        return new EntityHostParameters(null, 1, _ -> {});
    }
}
