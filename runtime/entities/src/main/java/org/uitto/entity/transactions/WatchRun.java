package org.uitto.entity.transactions;

import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.internal.live.ReadSet;
import org.uitto.entity.internal.live.ReadSets;
import org.uitto.entity.internal.live.WatchMessage.Refusal;
import org.uitto.entity.internal.live.WatchSessions.Dependency;
import org.uitto.entity.internal.scan.HeldEntities;
import org.uitto.entity.records.RecordCommand;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.platform.Platform;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.idempotency.ResultCodec;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.part.ProcedureCall.Interruption;
import org.uitto.replicated.internal.part.ProcedureRun;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;

/** One run of a live query on held states. It passes from the replica's thread to another, and back. */
final class WatchRun {
    /** The state of one type, and its place among the changes. */
    record Input(HeldEntities entities, ReadSets.Cursor cursor) {}

    final WatchRequest request;

    /** Completed on the replica's thread. A cancellation ends the procedure. */
    final CompletableFuture<TransactionOutcome> outcome = new CompletableFuture<>();

    /** The time for which the procedure has run. */
    long nanos;

    boolean usesTime;

    private final TransactionClient client;
    private final Map<String, Input> inputs;
    private final Map<String, ReadSet> byType = new LinkedHashMap<>(4);
    private TransactionOutcome result = WatchHandler.refusal(Refusal.HELD_READ_FAILED);
    private boolean streams;
    private boolean needsReplica;

    /** @param inputs by the name of their type */
    WatchRun(TransactionClient client, WatchRequest request, Map<String, Input> inputs) {
        this.client = client;
        this.request = request;
        this.inputs = inputs;
    }

    /** Runs the procedure. Blocks. */
    void execute(ResultCodec results) {
        Platform platform = Platform.of(client.node.system());
        long startNanos = platform.nanoTime();
        try {
            result = attempt(results);
        } catch (NotSerializableException e) {
            result = new TransactionOutcome.Fallback(String.valueOf(e.getMessage()));
        } catch (Throwable thrown) {
            result = CallExpansion.thrown(ApplicationExceptionPolicy.contain(thrown));
        }
        nanos = platform.nanoTime() - startNanos;
        byType.values().forEach(ReadSet::compact);
        dependencies().forEach(each -> each.cursor().advance(each.reads()));
    }

    /** Like a read, it has the limits of a procedure until its first stream, at which it starts again without them. */
    private TransactionOutcome attempt(ResultCodec results) throws NotSerializableException {
        WriteSteps writes = new WriteSteps(client, WriteSteps.Purpose.READ);
        ProcedureRun run = new ProcedureRun();
        writes.onUse = () -> {
            run.requireRunning();
            if (needsReplica || outcome.isCancelled()) {
                throw new Interruption();
            }
        };
        HeldReads held = new HeldReads(client, writes, run, this::stateOf);
        Reads reads = streams ? held : new LimitedReads(held, run);
        TransactionOutcome own =
                HeldCall.outcomeOf(client, client.procedures.read(request.call().procedure()), writes, reads, results);
        usesTime = writes.calls.usesTime();
        if (inputs.values().stream().anyMatch(input -> input.entities.isReleased())) {
            return WatchHandler.refusal(Refusal.RELEASED); // Its result may have an erased entity.
        } else if (needsReplica) {
            return WatchHandler.refusal(Refusal.NEEDS_REPLICA);
        }
        return switch (run.cause()) {
            case null -> {
                if (own instanceof TransactionOutcome.Done done && !streams) {
                    var _ = client.sendable(done.bytes());
                }
                yield own;
            }
            case ProcedureRun.NeedsType(String type) -> new TransactionOutcome.NeedsType(type);
            case ProcedureRun.NeedsHeldState _ -> {
                streams = true;
                yield attempt(results);
            }
            case ProcedureRun.Failed(RejectionException failure)
            when streams -> CallExpansion.thrown(failureOfStream(failure.rejection()));
            case ProcedureRun.Failed _, ProcedureRun.NeedsCaller _, ProcedureRun.Waits _, ProcedureRun.OutOfTime _ ->
                WatchHandler.refusal(Refusal.HELD_READ_FAILED);
        };
    }

    /** A procedure that streams cannot run on the replica's thread, and so fails as in a read. */
    private static ReplicationException failureOfStream(Rejection rejection) {
        return rejection.code() == ErrorCode.READ_DELAYED
                ? new ReplicationException.NotLeader(rejection.message())
                : new ReplicationException.Rejected(rejection.message());
    }

    private @Nullable HeldEntities stateOf(EntityTypeKey<?> type) {
        if (streams) {
            byType.computeIfAbsent(type.name(), _ -> new ReadSet()).addWholeType();
        }
        Input input = inputs.get(type.name());
        return input == null ? null : input.entities;
    }

    TransactionOutcome result() {
        return result;
    }

    List<Dependency> dependencies() {
        List<Dependency> all = new ArrayList<>(byType.size());
        byType.forEach((type, reads) -> {
            Input input = inputs.get(type);
            if (input != null) { // Otherwise the read was refused as invalid.
                all.add(new Dependency(reads, input.cursor));
            }
        });
        return all;
    }

    void closeCursors() {
        inputs.values().forEach(input -> input.cursor.close());
    }

    /** Ends the run at a stream, and at each read that needs a handler. */
    private final class LimitedReads extends RecordedReads {
        private final ProcedureRun run;

        LimitedReads(HeldReads source, ProcedureRun run) {
            super(source, byType);
            this.run = run;
        }

        private Interruption needsReplica() {
            needsReplica = true;
            return new Interruption();
        }

        private void requireRecords(EntityTypeKey<?> type) {
            HeldEntities state = stateOf(type);
            if (state != null && !state.type().hasRecords()) {
                throw needsReplica();
            }
        }

        @Override
        public Object read(EntityTypeKey<?> type, EntityCommand<?> command) {
            throw needsReplica();
        }

        @Override
        public Optional<String> lookup(Unique<?> unique, Key key) {
            throw needsReplica();
        }

        @Override
        public RecordCommand.Current<?> get(EntityTypeKey<?> type, String id) {
            requireRecords(type);
            return super.get(type, id);
        }

        @Override
        public List<RecordCommand.Current<?>> getSelected(EntityTypeKey<?> type, List<String> ids) {
            requireRecords(type);
            return super.getSelected(type, ids);
        }

        @Override
        public HeldReads held(EntityTypeKey<?> type, WriteSteps writes) {
            throw run.interrupt(new ProcedureRun.NeedsHeldState());
        }
    }
}
