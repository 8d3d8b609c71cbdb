package org.uitto.internal.hosting;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.uitto.folder.FolderLock;
import org.uitto.folder.internal.PrivateFolders;
import org.uitto.internal.settings.StoredGroups;
import org.uitto.journal.EncodedEvent;
import org.uitto.journal.segment.JournalInspection;
import org.uitto.journal.segment.JournalRecord;
import org.uitto.journal.segment.ReadOnlyDirectory;
import org.uitto.journal.segment.RecordType;
import org.uitto.log.LogMutation;
import org.uitto.log.NodeId;
import org.uitto.log.store.LogMutations;

/**
 * The embedded journal of a node that was started, but has never stored a log entry, as when its cluster did not bootstrap. A restore may
 * replace it. The journal must not be open. All methods block.
 */
final class UnusedJournal {
    private UnusedJournal() {}

    /** Returns false if the journal has an entry, or an event of the application or of another node, or cannot be read. Stops at the first such record. */
    static boolean isAt(Path folder, ActorSystem<?> system, NodeId node) {
        Serialization serialization = SerializationExtension.get(system);
        try (JournalInspection journal = JournalInspection.of(new ReadOnlyDirectory(folder))) {
            return journal.records(record -> {
                        if (isData(record, serialization, node)) {
                            throw new IllegalStateException("The journal has data");
                        }
                    })
                    .isSound();
        } catch (IOException | RuntimeException _) {
            return false;
        }
    }

    private static boolean isData(JournalRecord record, Serialization serialization, NodeId node) {
        String id = record.persistenceId().orElse("uitto/" + node);
        if (!id.startsWith("uitto/") || !id.endsWith("/" + node) || record.deletedTo() > 0) {
            return true;
        } else if (record.type() != RecordType.EVENTS
                || StoredGroups.groupsOf(node, List.of(id)).isEmpty()) {
            return false;
        }
        List<Object> events = new ArrayList<>();
        EncodedEvent.readAll(id, record.firstSequenceNr(), record.payload(), event -> {
            EncodedEvent.Content content = event.payload();
            events.add(serialization
                    .deserialize(content.toArray(), content.serializerId(), content.manifest())
                    .get());
        });
        return !events.stream()
                .allMatch(event -> event instanceof LogMutations log
                        && log.mutations().stream().allMatch(UnusedJournal::isBeforeEntries));
    }

    private static boolean isBeforeEntries(LogMutation mutation) {
        return mutation instanceof LogMutation.Started
                || mutation instanceof LogMutation.StorageSaved
                || mutation instanceof LogMutation.TermAndVoteSaved;
    }

    /** Empties the journal's folder, and that of a snapshot store without snapshots. The former is renamed first, so that a crash leaves no part of a journal. */
    static void discard(Path folder, Optional<Path> snapshots) throws IOException {
        if (snapshots.isPresent()) {
            Path identity = snapshots.get().resolve("identity");
            try (Stream<Path> files = Files.list(snapshots.get())) {
                if (files.allMatch(file -> file.equals(identity) || file.endsWith(FolderLock.FILE))) {
                    Files.deleteIfExists(identity);
                }
            }
        }
        Path discarded = folder.resolveSibling(folder.getFileName() + ".discarded");
        delete(discarded);
        Files.move(folder, discarded, StandardCopyOption.ATOMIC_MOVE);
        PrivateFolders.create(folder);
        delete(discarded);
    }

    private static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
