package org.uitto.entity.internal.routing;

import java.util.function.Consumer;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.Recovery;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.internal.settings.StoredGroups;

/**
 * Persists the layout of an entity type in this node's journal. A restarted node can then start all groups at once,
 * even if it is not a member of the first group and no member is reachable. A layout without splits is stored as its
 * number of groups, which every release can read.
 */
public final class GroupCountStore extends AbstractPersistentActor {
    private final String persistenceId;
    private final Consumer<GroupLayout> whenRead;

    /** A single group is never written, because the first group always runs. */
    private GroupLayout written = GroupLayout.of(1);

    private GroupCountStore(String persistenceId, Consumer<GroupLayout> whenRead) {
        this.persistenceId = persistenceId;
        this.whenRead = whenRead;
    }

    /** Returns the store, which passes the latest stored layout to {@code whenRead} if there is one, and stores those that it receives. */
    public static Props props(String persistenceId, Consumer<GroupLayout> whenRead) {
        return Props.create(GroupCountStore.class, () -> new GroupCountStore(persistenceId, whenRead));
    }

    public static String persistenceId(EntityTypeKey<?> key, String node) {
        return StoredGroups.layoutId(key.group(), node);
    }

    @Override
    public String persistenceId() {
        return persistenceId;
    }

    @Override
    public String journalPluginId() {
        // Called by the superclass's constructor, when no field of this class is set yet.
        return getContext().getSystem().settings().config().getString("uitto.log.journal");
    }

    @Override
    public String snapshotPluginId() {
        return "pekko.persistence.no-snapshot-store";
    }

    @Override
    public Recovery recovery() {
        return Recovery.create(SnapshotSelectionCriteria.none());
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(Integer.class, count -> written = GroupLayout.of(count))
                .match(GroupLayout.class, layout -> written = layout)
                .match(RecoveryCompleted.class, _ -> {
                    if (written.nextNumber() > 1) {
                        whenRead.accept(written);
                    }
                })
                .build();
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder().match(GroupLayout.class, this::write).build();
    }

    private void write(GroupLayout layout) {
        boolean isFirst = written.nextNumber() == 1 && layout.nextNumber() > 1;
        if (isFirst || layout.isAfter(written)) {
            written = layout;
            Object event = layout.splits().isEmpty() ? layout.initialGroups() : layout;
            persist(event, _ -> {});
        }
    }
}
