package org.uitto.backup.internal;

import java.util.List;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;

/** The protocol of the actor {@link #ACTOR}, which only nodes with continuous backups have. Look it up first, because earlier releases cannot read these messages. */
public sealed interface BackupStatusMessage extends NoSerializationVerificationNeeded, DeadLetterSuppression {
    String ACTOR = "uitto-backups";

    /**
     * The actor that replies to {@link GetReport} only after it has stored a restore point that started after the request, or else with an error. The
     * reply's omitted groups include those of the preceding point.
     */
    String POINT_ACTOR = "uitto-backup-points";

    record GetReport(ActorRef<Report> replyTo) implements BackupStatusMessage {}

    /**
     * One node's view of the backups. Points in time are in milliseconds since 1970.
     *
     * @param sequence that of the newest restore point that the node knows; 0 if it knows none
     * @param error why its last attempt has failed; empty if there is a newer restore point. Further lines are about its location
     */
    record Report(
            String node,
            boolean holdsLease,
            String location,
            long intervalMillis,
            long sequence,
            long pointMillis,
            long ageMillis,
            long expiryMillis,
            String error,
            List<String> omitted)
            implements BackupStatusMessage {}
}
