package org.uitto.entity.transactions;

import java.io.NotSerializableException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Sink;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.scan.ChunkReader;
import org.uitto.entity.internal.scan.HeldEntities;
import org.uitto.entity.internal.scan.ScanMessage;
import org.uitto.entity.internal.scan.Scanner;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.idempotency.ResultCodec;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.ProcedureRun;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;

/**
 * The run of a procedure that streams, on held states and on another thread than the replica's. The replica replies at
 * once, and the caller gets the outcome from a {@link Scanner}.
 */
final class HeldCall {
    /** The most that run at once in one process. */
    static final int MAX_RUNNING = 4;

    private HeldCall() {}

    /**
     * Holds the states of all parts of the log, so that the procedure does not start again at each type that its call has
     * not named. Called on the replica's thread.
     */
    static TransactionOutcome start(TransactionClient client, CallRequest call, ProcedureCall.Source source) {
        Map<String, HeldEntities> held = new LinkedHashMap<>();
        var hold = new ScanMessage.Hold<>(EntityTypeKey.SLICES, false);
        try {
            for (String part : new LinkedHashSet<>(call.parts())) {
                held.put(part, (HeldEntities) source.read(new InPart(part, hold)));
            }
            source.readOtherParts(call.parts(), hold).forEach((part, state) -> held.put(part, (HeldEntities) state));
            return new TransactionOutcome.Running(
                    Scanner.ofResult(List.copyOf(held.values()), () -> run(client, call, held)));
        } catch (RuntimeException | ProcedureCall.Interruption e) {
            held.values().forEach(HeldEntities::close);
            throw e;
        }
    }

    private static byte[] run(TransactionClient client, CallRequest call, Map<String, HeldEntities> held) {
        if (!client.heldCalls.tryAcquire()) {
            throw new RejectionException(new Rejection(
                    ErrorCode.READ_DELAYED,
                    "The node already runs " + MAX_RUNNING + " procedures that stream. Retry later."));
        }
        try {
            ResultCodec results = new ResultCodec(client.node.system()); // A large result would block a shared one.
            return results.write(outcomeOf(client, call, held, results));
        } finally {
            client.heldCalls.release();
        }
    }

    private static TransactionOutcome outcomeOf(
            TransactionClient client, CallRequest call, Map<String, HeldEntities> held, ResultCodec results) {
        WriteSteps writes = new WriteSteps(client, WriteSteps.Purpose.READ);
        ProcedureRun run = new ProcedureRun();
        Map<String, HeldEntities> byType = new HashMap<>();
        held.values().forEach(state -> byType.putIfAbsent(state.key().name(), state));
        HeldReads reads = new HeldReads(client, writes, run, type -> byType.get(type.name()));
        TransactionOutcome outcome;
        try {
            outcome = outcomeOf(client, client.procedures.read(call.procedure()), writes, reads, results);
        } catch (NotSerializableException e) {
            outcome = CallExpansion.thrown(e);
        }
        if (run.cause() instanceof ProcedureRun.Failed(RuntimeException failure)) {
            throw failure;
        }
        return run.cause() instanceof ProcedureRun.NeedsType(String type)
                ? new TransactionOutcome.NeedsType(type)
                : outcome;
    }

    /** Runs a procedure on this thread. The outcome is meaningless if the run was interrupted. */
    static TransactionOutcome outcomeOf(
            TransactionClient client, Procedure<?> procedure, WriteSteps writes, Reads reads, ResultCodec results) {
        try {
            Attempt attempt = new Attempt(client, writes, reads, Set.of(StateReads.VERSION));
            return new TransactionOutcome.Done(
                    List.of(), TransactionKey.encode(writes.collect(() -> procedure.run(attempt)), results));
        } catch (Throwable thrown) {
            return CallExpansion.thrown(ApplicationExceptionPolicy.contain(thrown));
        }
    }

    /**
     * Waits in the caller for the outcome of a procedure that is running. The timeout also ends the procedure, and so
     * does a cancellation of the caller's {@code result}.
     */
    static CompletionStage<TransactionOutcome> outcomeOf(
            TransactionClient client,
            TransactionOutcome.Running running,
            String name,
            Duration timeout,
            CompletionStage<?> result) {
        ScanMessage.Opened opened = (ScanMessage.Opened) running.scan();
        SharedKillSwitch cancellation = KillSwitches.shared(name);
        var _ = result.whenComplete((_, _) -> cancellation.shutdown());
        return CompletionStageConverter.direct(new ChunkReader(client.node, opened, name, ChunkReader.SHORT_SILENCE)
                        .pages(1)
                        .completionTimeout(timeout)
                        .via(cancellation.flow())
                        .runWith(Sink.last(), client.node.system()))
                .thenApplyAsync(page -> (TransactionOutcome) client.results.read(page.bytes()), client.callbacks);
    }

    /** Returns the failure that the caller gets. */
    static Throwable explain(Throwable cause, String name) {
        if (cause instanceof ChunkReader.Failure scan) {
            return scan.forCaller();
        }
        return cause instanceof TimeoutException
                ? new ReplicationException.NotLeader("The procedure " + name
                        + " had no effect, and was still running after its timeout. Raise that with withTimeout.")
                : cause;
    }
}
