package org.uitto.replicated.internal.replica;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.log.EntryKind;
import org.uitto.log.EntryMetadata;
import org.uitto.log.Payloads;
import org.uitto.replicated.internal.protocol.ReplicaInput.ContinueClockCorrection;
import org.uitto.replicated.internal.state.LeaderTermState;

/**
 * Corrects, on the leader, what was scheduled by a clock that was ahead: first the stored timers of entities, then the group's time. In
 * this order, the next leader still finds the group's time ahead if the correction is interrupted. Not thread-safe.
 */
final class ClockCorrection<Command, State> {

    private static final int TIMERS_PER_STEP = 256;
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final ReplicaContext<Command, ?, State> replica;
    private final LeaderTermState<Command, ?, State> leadership;
    private final Consumer<Payloads> proposer;

    /** The commands that are left; null unless a correction is in progress. */
    private @Nullable Iterator<Optional<Command>> remaining;

    ClockCorrection(
            ReplicaContext<Command, ?, State> replica,
            LeaderTermState<Command, ?, State> leadership,
            Consumer<Payloads> proposer) {
        this.proposer = proposer;
        this.replica = replica;
        this.leadership = leadership;
    }

    /** Starts a correction if the group's time is ahead of its clock. */
    void check() {
        long setbackMillis = leadership.takeSetback();
        if (setbackMillis > 0) {
            replica.actor
                    .getLog()
                    .warn(
                            "The time of group {} is {} ms ahead of the clock of its leader {}; its timers are rescheduled. A clock is or was wrong: check the time synchronization (NTP).",
                            replica.setup.consistencyCheck().group(),
                            setbackMillis,
                            replica.setup.self());
            remaining = replica.definition.hostsEntities()
                    ? replica.machine
                            .timers(leadership.speculativeState())
                            .corrections()
                            .get()
                    : Collections.emptyIterator();
            continueLater();
        }
    }

    private void continueLater() {
        replica.scheduler.startSingleTimer(new ContinueClockCorrection(), PAUSE);
    }

    /** Handles the next few commands, or finishes, unless timers are {@code held}. */
    void step(boolean held) {
        Iterator<Optional<Command>> commands = remaining;
        if (commands == null) {
            return; // An earlier leadership has scheduled this step.
        } else if (held || leadership.isFull()) {
            continueLater();
        } else if (commands.hasNext()) {
            for (int i = 0; i < TIMERS_PER_STEP && commands.hasNext(); i++) {
                commands.next().ifPresent(leadership.mailboxes()::add);
            }
            continueLater();
        } else {
            remaining = null;
            byte[] time = ByteBuffer.allocate(Long.BYTES)
                    .putLong(replica.setup.clock().getAsLong())
                    .array();
            proposer.accept(Payloads.single(
                    EntryKind.NO_OP,
                    EntryMetadata.NONE.with(EntryMetadata.TIME_SET_BACK, time).toBytes()));
        }
    }
}
