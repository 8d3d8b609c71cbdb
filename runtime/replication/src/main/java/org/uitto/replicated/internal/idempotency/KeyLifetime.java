package org.uitto.replicated.internal.idempotency;

import java.util.Objects;
import java.util.Optional;
import org.uitto.replicated.internal.idempotency.KeyRows.Schedule;
import org.uitto.replicated.internal.machine.RowsChanged.Change;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.store.internal.rows.Rows;

/** The time for which a new key is valid. */
record KeyLifetime(long millis) {
    private static final int SWEEP_COUNT = 4;

    static KeyLifetime of(StateMachineContext context) {
        return new KeyLifetime(context.system()
                .settings()
                .config()
                .getDuration(GroupKeys.EXPIRY_SETTING)
                .toMillis());
    }

    long sweepIntervalMillis() {
        return Math.max(1, millis / SWEEP_COUNT);
    }

    /** Returns the change of a slice's schedule for a new key. It covers some later keys too, so that most need none. */
    Optional<Change> scheduleFor(Rows rows, int slice, long expiresAtMillis) {
        long latestMillis = expiresAtMillis + sweepIntervalMillis();
        Schedule before =
                Objects.requireNonNullElse(Schedule.in(rows, slice), new Schedule(Long.MAX_VALUE, Long.MIN_VALUE));
        return before.sweepAtMillis() <= latestMillis && before.emptyAtMillis() >= expiresAtMillis
                ? Optional.empty()
                : Optional.of(new Schedule(
                                Math.min(before.sweepAtMillis(), latestMillis),
                                Math.max(before.emptyAtMillis(), latestMillis))
                        .toRow(slice));
    }
}
