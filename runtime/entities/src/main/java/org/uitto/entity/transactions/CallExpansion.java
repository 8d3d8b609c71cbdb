package org.uitto.entity.transactions;

import java.io.NotSerializableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.ProcedureCall.Expansion;
import org.uitto.replicated.internal.part.ProcedureRun;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;

/** One run of a procedure on a replica: an ordinary {@link Attempt}, whose reads are served from one state. */
final class CallExpansion {
    private static final Duration MAX_CPU_TIME = Duration.ofSeconds(1);

    private final TransactionClient client;
    private final CallRequest call;
    private final TransactionKey key;
    final WriteSteps writes;
    private final ProcedureCall.Source source;

    /** The procedure of a scheduled call, which was read by the rules for stored classes; otherwise null. */
    @Nullable
    Procedure<?> stored;

    CallExpansion(TransactionClient client, CallRequest call, TransactionKey key, ProcedureCall.Source source) {
        this.client = client;
        this.call = call;
        this.key = key;
        this.source = source;
        this.writes = new WriteSteps(client, call.isRead() ? WriteSteps.Purpose.READ : WriteSteps.Purpose.CALL);
    }

    private String partOf(EntityTypeKey<?> type) {
        String name = type.name();
        String part = call.partOf(name);
        if (part != null) {
            return part;
        }
        throw source.run().interrupt(new ProcedureRun.NeedsType(name));
    }

    /** @param wrapper can observe the reads */
    Expansion run(UnaryOperator<Reads> wrapper) {
        Procedure<?> procedure;
        try {
            procedure = stored != null ? stored : client.procedures.read(call.procedure());
        } catch (NotSerializableException e) {
            throw source.run().interrupt(new ProcedureRun.NeedsCaller(String.valueOf(e.getMessage())));
        }
        BooleanSupplier isOutOfTime = Platform.of(source.system()).cpuTimeLimit(MAX_CPU_TIME);
        writes.onUse = () -> {
            source.run().requireRunning();
            if (isOutOfTime.getAsBoolean()) {
                throw source.run().interrupt(new ProcedureRun.OutOfTime(thrown(outOfTime())));
            }
        };
        Reads reads = wrapper.apply(new StateReads(client, source, writes, this::partOf));
        Expansion expansion;
        try {
            Attempt attempt = new Attempt(client, writes, reads, Set.of(StateReads.VERSION));
            Object result = writes.collect(() -> procedure.run(attempt));
            expansion = commit(stored == null ? result : null); // The result of a scheduled call is dropped.
        } catch (ProcedureCall.Interruption e) {
            throw e;
        } catch (Throwable thrown) {
            expansion = Expansion.of(thrown(ApplicationExceptionPolicy.contain(thrown)));
        }
        source.run().requireRunning();
        return expansion;
    }

    boolean usesTime() {
        return writes.calls.usesTime();
    }

    private IllegalStateException outOfTime() {
        return new IllegalStateException(
                "The procedure " + call.name() + " had no effect, because it has used more than "
                        + MAX_CPU_TIME.toSeconds()
                        + " s of CPU time, during which its log handles nothing else. Check it for"
                        + " an endless loop, divide the work into several calls, or use stream in a procedure that only reads.");
    }

    static TransactionOutcome thrown(Throwable failure) {
        return new TransactionOutcome.Thrown(failure, RemoteStackTrace.of(failure));
    }

    private Expansion commit(@Nullable Object result) {
        int resultStep = writes.stepOf(result);
        byte[] encoded = client.sendable(TransactionKey.encode(result, client.resultsOnReplicas));
        if (writes.isEmpty() && !key.isPresent()) {
            return Expansion.of(new TransactionOutcome.Done(List.of(), encoded));
        }
        List<InPart> steps = new ArrayList<>(writes.steps.size());
        for (TransactionStep step : writes.steps) {
            steps.add(new InPart(partOf(step.type()), step.command()));
        }
        Transact request = key.committingEncoded(List.of(), writes, resultStep, encoded)
                .create(steps, call.mark(), call.replyTo());
        return new Expansion(request, outcome -> replyTo(outcome, resultStep, encoded));
    }

    /** The caller gets only the result, because it knows none of the steps. */
    private TransactionOutcome replyTo(TransactionOutcome outcome, int resultStep, byte[] encoded) {
        if (outcome instanceof TransactionOutcome.Refused(int write, Object reply, var _)) {
            return new TransactionOutcome.Refused(write, reply, writes.describeRefusal(write, reply));
        } else if (outcome instanceof TransactionOutcome.Done(List<Object> replies, var _)) {
            return new TransactionOutcome.Done(
                    resultStep == Transact.NO_STEP ? List.of() : List.of(replies.get(resultStep)), encoded);
        }
        return outcome;
    }
}
