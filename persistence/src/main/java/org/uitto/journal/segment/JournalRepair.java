package org.uitto.journal.segment;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.uitto.folder.internal.IdentityFile;
import org.uitto.journal.segment.JournalFinding.Range;
import org.uitto.journal.segment.JournalFinding.Severity;
import org.uitto.journal.segment.internal.index.EventStream;
import org.uitto.journal.segment.internal.repair.JournalVerifier;
import org.uitto.journal.segment.internal.repair.LostEvents;
import org.uitto.journal.segment.internal.repair.RepairedJournalInstaller;
import org.uitto.journal.segment.internal.repair.SalvagedJournal;

/**
 * Repairs a corrupt journal so that it opens again, without deleting anything: the old files are moved to a subfolder,
 * and their readable records are written to new files. Not thread-safe.
 * <h2>Persistence ids that lost events</h2>
 * A truncated log looks complete to a replay, so an acknowledged event or a vote would be lost silently. Therefore a
 * persistence id that lost any acknowledged events is <em>refused</em> from then on: its replays and writes fail with a
 * {@link JournalDamagedException} that names the lost events. Its actor does not start, and a Raft replica does not
 * participate. Its remaining events stay in the journal and can be inspected. Events that had been deleted or copied
 * elsewhere do not count as lost.
 *
 * <p>The index of a sealed segment shows which events were where. Without an index, as for the active segment, it is
 * unknown which persistence ids lost events, or whether one is gone entirely. Then every persistence id is refused,
 * including those that were never in the journal.
 *
 * <p>To use a refused persistence id again, <em>discard</em> it. This deletes all its events and keeps its highest
 * sequence number, so that no sequence number is reused. Its actor starts empty, or from its last snapshot without the
 * later events: the journal knows nothing of snapshots. <b>For a Raft log this is safe only after the node's replica
 * has been removed from the group</b>, because an empty log has lost its votes.
 */
public final class JournalRepair implements Closeable {
    private final Path folder;
    private final Directory directory;
    private final SalvagedJournal salvage;

    /** The kind of repair that is needed. */
    public enum Kind {
        /** The journal is intact. */
        NONE,
        /** No event is affected; the corrupt files are rebuilt, as they would be when the journal is opened. */
        MEND,
        /** The readable records are written to new files, and the old files are moved to a subfolder. */
        REWRITE
    }

    /**
     * The plan of a repair.
     *
     * @param kind the kind of repair
     * @param findings the reasons for it
     * @param lost the lost events, whose persistence ids are refused afterwards
     * @param refusesEveryone whether it is unknown whose events are lost, so that every persistence id is refused
     * @param discarded the discarded persistence ids, each with its highest sequence number, which is kept
     * @param kept the persistence ids whose events are complete or, if all are refused, all that remain
     */
    public record Plan(
            Kind kind,
            List<JournalFinding> findings,
            List<Range> lost,
            boolean refusesEveryone,
            Map<String, Long> discarded,
            List<String> kept) {
        public Plan {
            findings = List.copyOf(findings);
            lost = List.copyOf(lost);
            discarded = Map.copyOf(discarded);
            kept = List.copyOf(kept);
        }
    }

    private JournalRepair(Path folder, Directory directory, SalvagedJournal salvage) {
        this.folder = folder;
        this.directory = directory;
        this.salvage = salvage;
    }

    /** Opens the journal read-only, to plan a repair. */
    public static JournalRepair toLookAt(Path folder) throws IOException {
        return of(folder, new ReadOnlyDirectory(folder));
    }

    /**
     * Locks the journal until {@link #close}, resumes an interrupted repair, and reads the journal.
     *
     * @throws JournalRefusedException if the journal is in use or does not exist
     */
    public static JournalRepair toChange(Path folder) throws IOException {
        new ReadOnlyDirectory(folder).close();
        return of(folder, new FileDirectory(folder));
    }

    private static JournalRepair of(Path folder, Directory directory) throws IOException {
        directory.lock();
        try {
            if (directory instanceof FileDirectory) {
                RepairedJournalInstaller.resume(folder);
                RepairedJournalInstaller.removeLeftovers(folder);
            }
            return new JournalRepair(folder, directory, new SalvagedJournal(directory));
        } catch (IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    /** Plans a repair that discards the persistence ids in {@code discard}. */
    public Plan plan(Set<String> discard) {
        JournalVerifier verifier = salvage.verifier;
        boolean isDamaged = verifier.findings.stream().anyMatch(found -> found.severity() == Severity.DAMAGE);
        Kind kind = verifier.findings.isEmpty() ? Kind.NONE : Kind.MEND;
        LostEvents lost = salvage.lost(discard);
        List<String> kept = new ArrayList<>(salvage.streams.keySet());
        kept.removeIf(
                persistenceId -> lost.byPersistenceId().containsKey(persistenceId) || discard.contains(persistenceId));
        Map<String, Long> discarded = new TreeMap<>();
        discard.forEach(persistenceId -> discarded.put(persistenceId, salvage.highest(persistenceId)));
        return new Plan(
                isDamaged || !discard.isEmpty() ? Kind.REWRITE : kind,
                verifier.findings,
                lost.ranges(),
                lost.affectsAll(),
                discarded,
                kept);
    }

    /**
     * Executes the {@link #plan}.
     *
     * @param stamp the suffix of the folder for the old files, which is named {@code damaged-<stamp>}
     * @param journalId the id of the new journal
     * @return the folder with the old files; empty if none were moved
     */
    public Optional<Path> run(Set<String> discard, String stamp, UUID journalId) throws IOException {
        Plan plan = plan(discard);
        RepairedJournalInstaller swap = new RepairedJournalInstaller(folder, stamp);
        return switch (plan.kind()) {
            case NONE -> Optional.empty();
            case MEND -> rebuildIndexes(plan, swap, journalId);
            case REWRITE -> {
                try {
                    write(discard, swap.prepared(), journalId);
                } catch (IOException | RuntimeException e) {
                    swap.abandon();
                    throw e;
                }
                yield Optional.of(swap.run());
            }
        };
    }

    private Optional<Path> rebuildIndexes(Plan plan, RepairedJournalInstaller swap, UUID journalId) throws IOException {
        Set<String> corruptIndexes = new TreeSet<>();
        for (JournalFinding found : plan.findings()) {
            if (found.severity() == Severity.HARMLESS && found.file().endsWith(".index")) {
                corruptIndexes.add(found.file());
            }
        }
        Optional<Path> moved =
                corruptIndexes.isEmpty() ? Optional.empty() : Optional.of(swap.moveAside(corruptIndexes));
        directory.close();
        SegmentStore.open(new FileDirectory(folder), settings(journalId), Runnable::run, _ -> {})
                .close();
        return moved;
    }

    private StoreSettings settings(UUID journalId) {
        String owner = salvage.verifier.identity.map(IdentityFile::owner).orElse("");
        int size = salvage.verifier.segmentSizeBytes;
        boolean isValid = size >= StoreSettings.LEAST_SEGMENT_BYTES && size <= StoreSettings.MOST_SEGMENT_BYTES;
        return new StoreSettings(owner, journalId, isValid ? size : 64 << 20, 0);
    }

    private void write(Set<String> discard, Path target, UUID journalId) throws IOException {
        LostEvents lost = salvage.lost(discard);
        try (SegmentStore store =
                SegmentStore.open(new FileDirectory(target), settings(journalId), Runnable::run, _ -> {})) {
            if (!lost.isNone()) {
                store.recordLost(lost);
            }
            for (EventStream stream : salvage.streams.values()) {
                if (!discard.contains(stream.persistenceId)) {
                    copy(stream, store);
                }
            }
            for (String persistenceId : discard) {
                long highest = salvage.highest(persistenceId);
                if (highest > 0) {
                    store.restore(persistenceId, highest, highest);
                }
            }
            store.commit();
        }
    }

    private void copy(EventStream stream, SegmentStore store) throws IOException {
        long last = 0;
        try (Replay replay = new Replay(directory, stream, 1, Long.MAX_VALUE)) {
            for (Optional<StoredEvents> next = replay.next(); next.isPresent(); next = replay.next()) {
                StoredEvents events = next.get();
                byte[] bytes = new byte[events.payload().remaining()];
                events.payload().get(bytes);
                store.copyIn(new EventWrite(
                        stream.persistenceId, events.firstSequenceNr(), events.lastSequenceNr(), List.of(bytes)));
                last = events.lastSequenceNr();
            }
        }
        if (stream.deletedTo() > 0 || stream.highest() > last) {
            store.restore(stream.persistenceId, stream.highest(), stream.deletedTo());
        }
    }

    @Override
    public void close() throws IOException {
        directory.close();
    }
}
