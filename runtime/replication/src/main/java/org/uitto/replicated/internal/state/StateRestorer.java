package org.uitto.replicated.internal.state;

import java.util.Map;
import java.util.Optional;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.log.EntryMetadata;
import org.uitto.log.LogPosition;
import org.uitto.log.internal.LineageFormat;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.internal.codec.PerTermEventSchemas;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.erasure.Erasures;
import org.uitto.replicated.internal.machine.InheritedState;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.release.MissingData;
import org.uitto.replicated.internal.release.RemovedFields;
import org.uitto.replicated.internal.release.StateOrigin;
import org.uitto.replicated.internal.release.UnknownDataTracker;
import org.uitto.replicated.internal.release.UnknownDataTracker.Extent;

/** Replaces a {@link CommittedState} with a snapshot, or with the state that another group hands over. */
public final class StateRestorer<State> {
    private static final byte[] NO_BYTES = {};

    private final CommittedState<?, State> applied;
    private final StateMachine<?, ?, State> machine;
    private final LogEventReader<?, State> reader;
    private final ValueCodec codec;
    private Map<String, Long> unpurgedIndexes = Map.of();

    public StateRestorer(CommittedState<?, State> applied) {
        this.applied = applied;
        this.machine = applied.machine;
        this.reader = applied.reader;
        this.codec = applied.codec();
    }

    /**
     * Records that the store has started to open a snapshot. What it finds there concerns the state after the next
     * restore.
     */
    public void onOpening() {
        applied.isOpening = true;
    }

    /** Returns the parts of a shared log whose files in the restored snapshot have erased entities, each with the lowest index of those. */
    public Map<String, Long> unpurgedIndexes() {
        return unpurgedIndexes;
    }

    /** Returns the state for a new group; empty if whole events are missing. */
    public Optional<InheritedState> handOver() {
        applied.storeVersions();
        return reader.skipped.isBehind()
                ? Optional.empty()
                : Optional.of(new InheritedState(applied.state, applied.origin, applied.classes.names()));
    }

    /** Takes over what is known about an inherited state. */
    public void inheritMetadata(InheritedState inherited) {
        applied.origin = inherited.origin();
        inherited.classNames().forEach(applied.classes::restore);
    }

    /** Replaces the empty state with one that the group has inherited. No entry may have been applied. */
    public void inherit(Object inherited) {
        applied.state = machine.restore(inherited);
        applied.passToStore();
    }

    /** Replaces the state and the sessions with those of a snapshot at {@code position}. */
    public void restore(LogPosition position, SnapshotBytes bytes) throws CodecException {
        SnapshotCodec layout = new SnapshotCodec(codec);
        SnapshotCodec.Opened snapshot = SnapshotCodec.open(bytes);
        restoreHeader(position, snapshot);
        applied.state = machine.emptyState(); // Releases the old state first, because two may not fit into memory.
        try {
            applied.state = machine.restore(layout.readState(snapshot, applied.roomCheck, reader.stateListener));
            SnapshotCodec.schemasOnDisk(applied.state).forEach(stored -> applied.restoredSchemas.addAll(stored.all()));
            restoreBuiltViews(snapshot);
        } catch (CodecException e) {
            if (!reader.skipped.needsOtherSnapshot()) {
                reader.skip(Extent.STATE, reader.unknownIn(e, applied.index));
            }
        }
    }

    /** Like {@link #restore(LogPosition, SnapshotBytes)}, after the store has opened the snapshot. */
    public void restore(LogPosition position, OpenedSnapshot snapshot) throws CodecException {
        restoreHeader(position, snapshot.header);
        snapshot.schemasOnDisk.forEach(stored -> applied.restoredSchemas.addAll(stored.all()));
        snapshot.differences.drainTo(reader.stateListener);
        applied.state = machine.restore(snapshot.state);
        if (machine.parts() != null) { // Some of its parts may be on the heap.
            restoreBuiltViews(snapshot.header);
        }
    }

    private void restoreBuiltViews(SnapshotCodec.Opened snapshot) {
        snapshot.metadata()
                .get(EntryMetadata.VIEW_CHECKSUMS)
                .ifPresent(views -> applied.store().ifPresent(store -> store.restoreBuiltViews(views)));
    }

    private void restoreHeader(LogPosition position, SnapshotCodec.Opened snapshot) throws CodecException {
        applied.isDiscarded = false;
        applied.isOpening = false;
        applied.sessions = snapshot.sessions();
        EntryMetadata metadata = snapshot.metadata();
        codec.restoreVersions(metadata, false);
        metadata.get(EntryMetadata.SESSION_OWNERS).ifPresent(applied.sessions::restoreOwners);
        // A snapshot from Uitto 0.2 has no lineage; the one that was applied here describes a prefix of it.
        applied.lineage =
                metadata.get(EntryMetadata.LINEAGE).map(LineageFormat::ofBytes).orElse(applied.lineage);
        applied.erasures =
                metadata.get(EntryMetadata.ERASURES).map(Erasures::ofBytes).orElse(Erasures.NONE);
        if (machine.parts() != null) { // A shared log has no handover. Its copies are in the files of this snapshot.
            unpurgedIndexes = applied.erasures.firstHeldIndexesBy(InPart::partOf);
            applied.erasures = applied.erasures.withoutHeld();
        }
        Optional<byte[]> logSchemas = metadata.get(EntryMetadata.LOG_SCHEMAS);
        applied.schemas = logSchemas.isEmpty()
                ? PerTermEventSchemas.unknown(position.term())
                : PerTermEventSchemas.ofBytes(logSchemas.get(), codec);
        applied.earlierSchemas.restore(metadata.get(EntryMetadata.EARLIER_LOG_SCHEMAS), applied.schemas, codec);
        byte[] ofState = metadata.get(EntryMetadata.CLASS_SCHEMAS).orElse(NO_BYTES);
        applied.restoredSchemas.clear();
        applied.restoredSchemas.addAll(
                codec.readSchemas(ofState, 0, ofState.length).all());
        reader.skipped = new UnknownDataTracker();
        applied.index = position.index();
        applied.moves().restore(metadata.get(EntryMetadata.MOVE_BOUNDARIES).orElse(new byte[0]));
        metadata.get(EntryMetadata.EVENTLESS_RANGES)
                .ifPresentOrElse(
                        ranges -> applied.eventless.restore(ranges, applied.index),
                        () -> applied.eventless.forgetUpTo(applied.index));
        applied.origin = metadata.get(EntryMetadata.STATE_ORIGIN)
                .map(new StateOrigin(codec, applied.classes)::restore)
                .orElse(StateOrigin.INITIAL);
        reader.versions.onRestoring(applied.index);
        for (MissingData missing : RemovedFields.missingFrom(metadata)) {
            Omission omission = missing.stored();
            if (missing.isRemovedField() && machine.parts() != null) {
                applied.removedFields.onRestored(missing); // Only the entities whose values lack it fail.
            } else if (applied.removedFields.isNeeded(omission)) {
                reader.skipped.record(Extent.SNAPSHOT, omission);
            } else if (missing.isRemovedField() || codec.isDeclaredRemoved(omission)) {
                applied.removedFields.onRestored(missing);
            } else if (omission.part().isEmpty()) {
                reader.skip(Extent.EVENTS, omission); // It lacks the events of an unknown class.
            } else {
                reader.skipped.record(Extent.SNAPSHOT, omission); // Uitto 0.8 has skipped the values of a field.
            }
        }
    }
}
