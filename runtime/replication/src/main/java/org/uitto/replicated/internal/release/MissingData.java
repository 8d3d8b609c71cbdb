package org.uitto.replicated.internal.release;

import java.util.stream.Stream;
import org.uitto.kryo.internal.release.Omission;

/** A field or class that a snapshot lacks, and the reason. */
public record MissingData(Omission subject, Cause cause) {

    /** A snapshot stores the cause as the end of the omission's text, so these suffixes must not change. */
    public enum Cause {
        /** A field that is declared with {@code @Removed}. */
        DECLARED(" (declared with @Removed)"),
        DROPPED_BY_JACKSON(" (a removed Jackson property)"),
        /** No further data is missing. Before protocol version 6, the entry made earlier releases refuse the snapshot. */
        DOWNGRADE_GUARD(" (removed while Uitto 0.6 ran; if no peer has that data,"
                + " start 0.6 again instead of the steps below, and see its docs/operate/upgrade.md)"),
        /** The writer of the snapshot did not know the data. */
        SKIPPED("");

        private final String suffix;

        Cause(String suffix) {
            this.suffix = suffix;
        }
    }

    public static MissingData ofStored(Omission stored) {
        String text = stored.text();
        Cause cause = Stream.of(Cause.values())
                .filter(each -> text.endsWith(each.suffix))
                .findFirst()
                .orElseThrow();
        return new MissingData(
                new Omission(stored.classId(), stored.part(), text.substring(0, text.length() - cause.suffix.length())),
                cause);
    }

    /** Returns the form that snapshots and messages have. */
    public Omission stored() {
        return new Omission(subject.classId(), subject.part(), subject.text() + cause.suffix);
    }

    /** Returns whether the writer's release has removed the field. */
    public boolean isRemovedField() {
        return cause == Cause.DECLARED || cause == Cause.DROPPED_BY_JACKSON;
    }
}
