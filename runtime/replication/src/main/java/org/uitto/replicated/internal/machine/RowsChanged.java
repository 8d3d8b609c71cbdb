package org.uitto.replicated.internal.machine;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.format.internal.WireFormat;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.machine.EntityAddressing.Impact;
import org.uitto.store.internal.rows.RowKey;
import org.uitto.store.internal.rows.RowKind;
import org.uitto.store.internal.rows.Rows;

/**
 * An event that adds, replaces and removes rows, in any group. It follows the other events of its command, and is left out of event
 * pages.
 *
 * @param impact other than none if the replicas must purge the earlier rows from their logs and snapshots
 * @param erasureId stands for an entity id in the progress of that purge; otherwise empty
 */
public record RowsChanged(List<Change> changes, Impact impact, String erasureId) implements KryoSerializable {
    public static final int KRYO_ID = 610;

    public RowsChanged(List<Change> changes) {
        this(changes, Impact.NONE, "");
    }

    /**
     * The change of one row.
     *
     * @param value null to remove the row
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Change(RowKey key, byte @Nullable [] value) {}

    /** Returns the state of a group after this event. */
    public Object applyToState(Object state) {
        Rows after = applyTo(StoredValues.rowsOf(state));
        return state instanceof StoredValues values ? values.withRows(after) : new ActorWithRows(state, after);
    }

    /** Returns {@code decision} with this as its last event, unless it changes nothing. */
    public Decision<Object, Object> appendTo(Decision<Object, Object> decision) {
        return changes.isEmpty() ? decision : decision.andEvents(List.of(this), (state, _) -> applyToState(state));
    }

    public Rows applyTo(Rows rows) {
        Rows after = rows;
        for (Change change : changes) {
            after = change.value == null ? after.without(change.key) : after.with(change.key, change.value);
        }
        return after;
    }

    /** Layout: the count, then for each change its kind and slice (varints), its key, and its optional value; then the optional erasure. */
    public static WireFormat<RowsChanged> format(KryoLimits limits) {
        WireFormat<byte[]> bytes = WireFormat.bytes(limits);
        WireFormat<Optional<byte[]>> value = bytes.optional();
        WireFormat<List<Change>> changes = WireFormat.<Change>of(
                        (output, change) -> {
                            output.writeVarInt(change.key.kind().id(), true);
                            output.writeVarInt(change.key.slice(), true);
                            bytes.write(output, change.key.bytes());
                            value.write(output, Optional.ofNullable(change.value));
                        },
                        input -> new Change(
                                new RowKind(input.readVarInt(true)).key(input.readVarInt(true), bytes.read(input)),
                                value.read(input).orElse(null)))
                .list(limits, 4);
        WireFormat<Impact> impact = WireFormat.constant(Impact.class);
        return WireFormat.of(
                (output, event) -> {
                    changes.write(output, event.changes);
                    output.writeBoolean(event.impact != Impact.NONE);
                    if (event.impact != Impact.NONE) {
                        impact.write(output, event.impact);
                        output.writeString(event.erasureId);
                    }
                },
                input -> {
                    List<Change> read = changes.read(input);
                    return input.readBoolean()
                            ? new RowsChanged(read, impact.read(input), WireFormat.TEXT.read(input))
                            : new RowsChanged(read);
                });
    }
}
