package org.uitto.journal.segment;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * An intact record of a segment.
 *
 * @param segment the number of the segment
 * @param offset the offset of the record in the segment file
 * @param type the type of the record
 * @param persistenceId empty if the record belongs to none, or if the record that defines it is lost
 * @param number the number that stands for the persistence id in this segment
 * @param firstSequenceNr the first sequence number of {@link RecordType#EVENTS}; otherwise 0
 * @param lastSequenceNr the last sequence number of {@link RecordType#EVENTS}, inclusive, or the highest one of
 *     {@link RecordType#STATE}; otherwise 0
 * @param deletedTo the sequence number up to which {@link RecordType#STATE} deletes events; otherwise 0
 * @param payload the encoded events, or the body of another type of record; valid until the next record is read
 */
public record JournalRecord(
        long segment,
        int offset,
        RecordType type,
        Optional<String> persistenceId,
        int number,
        long firstSequenceNr,
        long lastSequenceNr,
        long deletedTo,
        ByteBuffer payload) {}
