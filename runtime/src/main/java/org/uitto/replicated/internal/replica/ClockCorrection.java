package org.uitto.replicated.internal.replica;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.uitto.log.EntryKind;
import org.uitto.log.EntryMetadata;
import org.uitto.log.Payloads;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.machine.Lifecycle;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.ContinueClockCorrection;
import org.uitto.replicated.internal.state.LeaderTermState;

/**
 * Corrects, on the leader, what was scheduled by a clock that was ahead: first the stored timers of entities, then the group's time. In
 * this order, the next leader still finds the group's time ahead if the correction is interrupted. Not thread-safe.
 */
final class ClockCorrection<Command, State> {

    private static final int TIMERS_PER_STEP = 256;
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final ReplicaSetup setup;
    private final Lifecycle<Command, State> lifecycle;
    private final CommandEndpoint<Command, ?, State> endpoint;
    private final BooleanSupplier holdsCommands;
    private final ActorContext<ReplicaInput> context;
    private final TimerScheduler<ReplicaInput> scheduler;

    /** The commands that are left; null unless a correction is in progress. */
    private @Nullable Iterator<Command> remaining;

    private long term;

    ClockCorrection(
            ReplicaSetup setup,
            Lifecycle<Command, State> lifecycle,
            CommandEndpoint<Command, ?, State> endpoint,
            BooleanSupplier holdsCommands,
            ActorContext<ReplicaInput> context,
            TimerScheduler<ReplicaInput> scheduler) {
        this.setup = setup;
        this.lifecycle = lifecycle;
        this.endpoint = endpoint;
        this.holdsCommands = holdsCommands;
        this.context = context;
        this.scheduler = scheduler;
    }

    /** Starts a correction if this node leads and the group's time is ahead of its clock. */
    void check() {
        LeaderTermState<Command, ?, State> leadership = endpoint.leadership();
        long setbackMillis = leadership == null ? 0 : leadership.takeSetback();
        if (leadership != null && setbackMillis > 0) {
            context.getLog()
                    .warn(
                            "The time of group {} is {} ms ahead of the clock of its leader {}; its timers are rescheduled. A clock is or was wrong: check the time synchronization (NTP).",
                            setup.consistencyCheck().group(),
                            setbackMillis,
                            setup.self());
            term = leadership.term();
            remaining = lifecycle.timerCorrections(leadership.speculativeState());
            continueLater();
        }
    }

    private void continueLater() {
        scheduler.startSingleTimer(new ContinueClockCorrection(), PAUSE);
    }

    /** Handles the next few commands, or finishes. */
    void step() {
        LeaderTermState<Command, ?, State> leadership = endpoint.leadership();
        Iterator<Command> commands = remaining;
        if (leadership == null || leadership.term() != term || commands == null) {
            remaining = null;
        } else if (endpoint.isTransferring() || holdsCommands.getAsBoolean()) {
            continueLater();
        } else if (commands.hasNext()) {
            for (int i = 0; i < TIMERS_PER_STEP && commands.hasNext() && !leadership.isFull(); i++) {
                leadership.handleInternal(commands.next(), context.getSystem().ignoreRef());
            }
            continueLater();
        } else {
            remaining = null;
            if (setup.version().isAtLeast(ProtocolVersion.THIRD)) {
                byte[] time = ByteBuffer.allocate(Long.BYTES)
                        .putLong(setup.clock().getAsLong())
                        .array();
                endpoint.proposeInternal(
                        Payloads.single(
                                EntryKind.NO_OP,
                                EntryMetadata.NONE
                                        .with(EntryMetadata.TIME_SET_BACK, time)
                                        .toBytes()),
                        term);
            }
        }
    }
}
