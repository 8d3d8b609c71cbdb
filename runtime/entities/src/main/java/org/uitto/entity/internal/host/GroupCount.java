package org.uitto.entity.internal.host;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityCommand.GetGroups;
import org.uitto.entity.EntityCommand.Ring;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Divided;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EffectFactory;
import org.uitto.replicated.Timers;

/**
 * Sets the initial number of groups of an entity type. The first group of the type has that number in its log: its leader
 * persists the configured value when it is first asked, or at once if the value is more than one. No caller is given a
 * number that is not in the log.
 */
final class GroupCount {
    /** The key and entity id of the timer that persists the count. No entity has this id. */
    static final String TIMER_ID = "";

    private final EntityHostParameters setup;
    private final EffectFactory<EntityEvent, EntityTable> effects;

    /** The splits of the layout that was reported last; null before the first. */
    private @Nullable List<Split> reported;

    GroupCount(EntityHostParameters setup, EffectFactory<EntityEvent, EntityTable> effects) {
        this.setup = setup;
        this.effects = effects;
    }

    int configured() {
        return setup.groups();
    }

    /** Returns whether several groups are configured and the count is not in the log yet. */
    boolean isPending(EntityTable entities) {
        return entities.groups() == 0 && setup.groups() > 1;
    }

    /** Returns the timer that persists a pending count. */
    <Command> Timers<EntityCommand<Command>> timers(EntityTable entities) {
        Timers<EntityCommand<Command>> none = Timers.none();
        return isPending(entities) ? none.at(TIMER_ID, Instant.EPOCH, new Ring<>(TIMER_ID, 0)) : none;
    }

    Effect<EntityEvent, EntityTable> onTimer(EntityTable entities) {
        return isPending(entities) ? persist() : effects.none();
    }

    Effect<EntityEvent, EntityTable> onQuery(EntityTable entities, GetGroups<?> query) {
        return entities.groups() == 0 && query.settles()
                ? persist().thenReply(query.replyTo(), EntityTable::groups)
                : effects.reply(query.replyTo(), entities.groups());
    }

    /** Reports the layout to the node when it is committed, and whenever it changes. */
    @SuppressWarnings("ReferenceEquality") // This runs for each commit, and a repeated report does no harm.
    void onCommitted(EntityTable entities) {
        List<Split> splits = entities.splitState().splits();
        if (entities.range() != null && splits != reported) {
            reported = splits;
            setup.onLayout().accept(entities.layout());
        }
    }

    private Effect<EntityEvent, EntityTable> persist() {
        return effects.persist(new Divided(setup.groups()));
    }
}
