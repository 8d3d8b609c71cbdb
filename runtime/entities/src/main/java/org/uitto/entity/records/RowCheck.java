package org.uitto.entity.records;

import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.internal.columns.RowReader;
import org.uitto.entity.internal.table.Reference;
import org.uitto.entity.internal.table.TableCatalog;
import org.uitto.entity.records.RecordLoad.Findings;

/** Handles one {@link RecordLoad.Check}. It calls the functions that a write would call, and reads no stored record. */
final class RowCheck {
    private static final byte[] NO_KEY = {};

    private final List<View<?, ?>> views;
    private final List<Unique<?>> constraints;
    private final List<Reference> references;
    private final Findings findings =
            new Findings(new HashMap<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());

    RowCheck(ActorSystem<?> system, EntityTypeKey<?> type) {
        this.views = ClusterSharding.get(system).viewsOf(type);
        this.constraints = ClusterSharding.get(system).constraintsOf(type);
        this.references = TableCatalog.of(system).toParents(type);
    }

    Findings run(RecordLoad.Check<?> check, RowReader reader) {
        for (int row = 0; row < check.rows().size(); row++) {
            findings.indexKeys().add(NO_KEY);
            try {
                add(
                        row,
                        check.ids().get(row),
                        reader.read(check.hash(), check.rows().get(row)));
            } catch (IllegalArgumentException e) {
                findings.problems().put(row, String.valueOf(e.getMessage()));
            }
        }
        return findings;
    }

    @SuppressWarnings("unchecked") // They are functions of these records.
    private void add(int row, String id, Object value) {
        Object function = "";
        try {
            for (View<?, ?> view : views) {
                function = view;
                var rows = ((View<Object, ?>) view).rowsOf(id, value);
                if (view.equals(views.getFirst()) && !rows.isEmpty()) {
                    findings.indexKeys().set(row, rows.getFirst().key().toBytes());
                }
            }
            for (Unique<?> constraint : constraints) {
                function = constraint;
                ((Unique<Object>) constraint)
                        .keyOf(value)
                        .map(key -> Base64.getEncoder().encodeToString(key.toBytes()))
                        .ifPresent(key -> findings.keys()
                                .add(new RecordLoad.KeyUse(row, constraint.name(), constraint.version(), key)));
            }
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("the " + function + " cannot compute its key: " + e, e);
        }
        for (Reference reference : references) {
            for (String parent : reference.parentsOf(value)) {
                findings.parents()
                        .add(new RecordLoad.ParentUse(
                                row,
                                reference.field().name(),
                                reference.parent().name(),
                                parent));
            }
        }
    }
}
