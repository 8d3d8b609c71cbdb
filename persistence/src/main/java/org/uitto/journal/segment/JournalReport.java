package org.uitto.journal.segment;

import java.util.List;

/**
 * The result of {@link JournalInspection#verify}.
 *
 * @param findings in the order of the files
 * @param segmentCount the number of readable segments in use
 * @param readBytes the total size of their intact records
 * @param eventCount the number of events in these records, including deleted events and copies
 * @param persistenceIds the number of persistence ids that have records
 */
public record JournalReport(
        List<JournalFinding> findings, int segmentCount, long readBytes, long eventCount, int persistenceIds) {
    public JournalReport {
        findings = List.copyOf(findings);
    }

    /** Returns whether all acknowledged data is present and intact. */
    public boolean isSound() {
        return findings.stream().noneMatch(finding -> finding.severity() == JournalFinding.Severity.DAMAGE);
    }
}
