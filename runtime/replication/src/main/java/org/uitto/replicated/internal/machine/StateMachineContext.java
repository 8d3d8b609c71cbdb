package org.uitto.replicated.internal.machine;

import java.io.NotSerializableException;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.StoredValue;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.codec.CheckBudget;
import org.uitto.replicated.internal.codec.CommandFieldCheck;
import org.uitto.replicated.internal.codec.OverwriteCheck;
import org.uitto.replicated.internal.protocol.DeadlockDetector;
import org.uitto.replicated.internal.protocol.ErrorCode;

/**
 * The services that a replica provides to its {@link StateMachine}.
 *
 * @param clock milliseconds since the epoch
 * @param protocolVersion the version that the group has agreed on
 * @param isMemoryFull whether a member of the group has reached its memory limit
 * @param hasMemoryReserve whether work that was accepted earlier may still grow the state
 * @param isStateTrusted whether the committed state is complete, and not known to have diverged
 * @param onIncompleteState called when a write is {@linkplain #incompleteState rejected}, so that a node with the complete state can lead
 * @param isDisputed whether the replicas' states differ, and none has a majority
 * @param changes receives every change that a handler makes to a state; null except in the test kit
 * @param storage null without a replica
 */
public record StateMachineContext(
        ActorSystem<?> system,
        LongSupplier clock,
        CheckBudget checks,
        IntSupplier protocolVersion,
        BooleanSupplier isMemoryFull,
        BooleanSupplier hasMemoryReserve,
        BooleanSupplier isStateTrusted,
        Runnable onIncompleteState,
        BooleanSupplier isDisputed,
        MutableStateCopier.@Nullable Listener changes,
        StateStore.@Nullable Setup storage) {
    /** Returns the context of a state machine without a replica. */
    public static StateMachineContext standalone(ActorSystem<?> system, LongSupplier clock) {
        return new StateMachineContext(
                system,
                clock,
                new CheckBudget(clock),
                () -> ProtocolVersion.PRESENT,
                () -> false,
                () -> true,
                () -> true,
                () -> {},
                () -> false,
                null,
                null);
    }

    /** Returns the rejection of a write that would replace the whole state of {@code subject} by an incomplete one. */
    public TemporaryRejectionException incompleteState(String subject) {
        onIncompleteState.run();
        return new TemporaryRejectionException(
                ErrorCode.INCOMPLETE_STATE,
                subject
                        + " was not changed, because that could lose values: the leader's release lacks a stored field, which its log names, or its state has diverged."
                        + " During a rolling update, retry the command. Otherwise deploy a release that has the field, or declares it as @Removed; see docs/reference/releases.md.");
    }

    /** Returns the rejection of a write to {@code subject} that {@link OverwriteCheck#refusalOfWrite} refuses. */
    public TemporaryRejectionException outdatedVersion(String subject, String refusal) {
        onIncompleteState.run();
        return new TemporaryRejectionException(
                ErrorCode.OUTDATED_VERSION, subject + " was not changed, because " + refusal);
    }

    /** Reads a stored command in order to handle it. Also fails if that would violate {@code RequiresAllFields}. */
    public Object readCommand(StoredValue stored) throws NotSerializableException {
        return CommandFieldCheck.read(stored, KryoCodec.get(system));
    }

    StateMachineContext reportingTo(MutableStateCopier.@Nullable Listener listener) {
        return new StateMachineContext(
                system,
                clock,
                checks,
                protocolVersion,
                isMemoryFull,
                hasMemoryReserve,
                isStateTrusted,
                onIncompleteState,
                isDisputed,
                listener,
                storage);
    }

    /** Returns whether the calling thread runs a state machine or one of its side effects. */
    public static boolean isOnReplicaThread() {
        return DeadlockDetector.isInReplica();
    }
}
