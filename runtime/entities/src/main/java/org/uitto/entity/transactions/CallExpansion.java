package org.uitto.entity.transactions;

import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.ProcedureCall.Expansion;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;

/** One run of a procedure on a replica: an ordinary {@link Attempt}, whose reads are served from one state. */
final class CallExpansion {
    private final TransactionClient client;
    private final CallRequest call;
    private final WriteSteps writes;
    private final ProcedureCall.Source source;
    private final StateReads reads;

    /** The first entity type that the procedure has used, and whose part the call does not name. */
    private @Nullable String missingType;

    CallExpansion(TransactionClient client, CallRequest call, ProcedureCall.Source source) {
        this.client = client;
        this.call = call;
        this.source = source;
        this.writes = new WriteSteps(client, call.isRead() ? WriteSteps.Purpose.READ : WriteSteps.Purpose.CALL);
        this.reads = new StateReads(client, source, writes, this::partOf);
    }

    private String partOf(EntityTypeKey<?> type) {
        String name = type.name();
        String part = call.partOf(name);
        if (part != null) {
            return part;
        }
        missingType = missingType == null ? name : missingType;
        throw new ProcedureCall.Interruption();
    }

    Expansion run() {
        Procedure<?> procedure;
        try {
            procedure = client.procedures.read(call.procedure());
        } catch (NotSerializableException e) {
            return Expansion.of(new TransactionOutcome.Fallback(String.valueOf(e.getMessage())));
        }
        Expansion expansion;
        try {
            Attempt attempt = new Attempt(client, writes, reads, Set.of(StateReads.VERSION));
            expansion = commit(writes.collect(() -> procedure.run(attempt)));
        } catch (ProcedureCall.Interruption e) {
            if (missingType == null && reads.fallbackReason == null && !reads.needsHeldState) {
                throw e;
            }
            expansion = Expansion.of(new TransactionOutcome.Done(List.of())); // Replaced below.
        } catch (Throwable thrown) {
            expansion = Expansion.of(thrown(ApplicationExceptionPolicy.contain(thrown)));
        }
        // The procedure may have caught the interruption.
        if (missingType != null) {
            return Expansion.of(new TransactionOutcome.NeedsType(missingType));
        } else if (reads.needsHeldState) {
            return Expansion.of(HeldCall.start(client, call, source));
        }
        return reads.fallbackReason == null
                ? expansion
                : Expansion.of(new TransactionOutcome.Fallback(reads.fallbackReason));
    }

    static TransactionOutcome thrown(Throwable failure) {
        return new TransactionOutcome.Thrown(failure, RemoteStackTrace.of(failure));
    }

    private Expansion commit(@Nullable Object result) {
        int resultStep = writes.stepOf(result);
        byte[] encoded = client.sendable(TransactionKey.encode(result, client.resultsOnReplicas));
        if (writes.steps.isEmpty() && call.key().isEmpty()) {
            return Expansion.of(new TransactionOutcome.Done(List.of(), encoded));
        }
        List<InPart> steps = new ArrayList<>(writes.steps.size());
        for (TransactionStep step : writes.steps) {
            steps.add(new InPart(partOf(step.type()), step.command()));
        }
        Transact.Header header =
                call.transactionKey().committing(List.of(), resultStep, encoded).with(call.replyTo());
        return new Expansion(
                new Transact(header, steps, call.mark()), outcome -> replyTo(outcome, resultStep, encoded));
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
