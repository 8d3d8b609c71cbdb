package org.uitto.replicated.internal.machine;

import java.io.NotSerializableException;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.codec.CheckBudget;
import org.uitto.replicated.internal.protocol.DeadlockDetector;

/**
 * The services that a replica provides to its {@link StateMachine}.
 *
 * @param clock milliseconds since the epoch
 * @param protocolVersion the version that the group has agreed on
 * @param isMemoryFull whether a member of the group has reached its memory limit
 * @param hasMemoryReserve whether work that was accepted earlier may still grow the state
 * @param isStateTrusted whether the committed state is complete, and not known to have diverged
 * @param onRejectedWrite called when a write is rejected because of this release, so that a node with another one can lead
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
        Runnable onRejectedWrite,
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

    /** Reads a stored command in order to handle it.  */
    public Object readCommand(StoredValue stored) throws NotSerializableException {
        return stored.value(KryoCodec.get(system), ReadMode.MESSAGE);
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
                onRejectedWrite,
                isDisputed,
                listener,
                storage);
    }

    /** Returns whether the calling thread runs a state machine or one of its side effects. */
    public static boolean isOnReplicaThread() {
        return DeadlockDetector.isInReplica();
    }
}
