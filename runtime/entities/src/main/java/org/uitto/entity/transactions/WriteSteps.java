package org.uitto.entity.transactions;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.records.RecordCommand;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.idempotency.ResultCodec;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;
import org.uitto.replicated.internal.part.TransactionScope;

/** The writes of one attempt, and their replies. Not thread-safe. */
final class WriteSteps implements Writes {
    /** The method whose function adds the steps. */
    enum Purpose {
        /** {@code run} or {@code submit}. */
        CLOSURE,
        CALL,
        READ
    }

    static final String DEFAULT_REMEDY = "Divide the work into several; see \"Bulk work\" in docs/guide/recipes.md.";

    final Purpose purpose;
    final List<TransactionStep> steps = new ArrayList<>(4);

    /** Also has the entities that the attempt has read. */
    final UsedEntities used = new UsedEntities();

    final CallSteps calls;

    private final List<Pending<?>> replies = new ArrayList<>(4);
    private final TransactionClient client;
    private final Thread owner = Thread.currentThread();
    private volatile boolean isClosed;

    /** Why a step is missing. The attempt must not commit without it, even if its function catches this. */
    private volatile @Nullable RuntimeException failure;

    /** Runs on the function's thread before each use of the transaction, and may end the attempt. */
    Runnable onUse = () -> {};

    /** Ends the message about too many reads or writes. */
    String remedy = DEFAULT_REMEDY;

    WriteSteps(TransactionClient client, Purpose purpose) {
        this.purpose = purpose;
        this.client = client;
        this.calls = new CallSteps(client);
    }

    @Override
    public <Command, Reply> Pending<Reply> write(
            EntityRef<Command> entity, Function<ActorRef<Reply>, Command> command) {
        return add(entity.getTypeKey(), entity.getEntityId(), command.apply(client.noReplyTo()), false);
    }

    @Override
    public <Command> Pending<Done> tell(EntityRef<Command> entity, Command command) {
        return add(entity.getTypeKey(), entity.getEntityId(), command, true);
    }

    @Override
    public <T> Pending<Done> create(EntityTypeKey<RecordCommand<T>> type, String id, T value) {
        return add(
                type,
                id,
                new RecordCommand.Create<>(
                        client.results.copyOfRecord(Objects.requireNonNull(value, "The record to create is null")),
                        client.noReplyTo()),
                true);
    }

    <Command, Reply> Pending<Reply> add(EntityTypeKey<Command> type, String id, Command command, boolean isTell) {
        beforeWrite(type.name(), id);
        steps.add(client.step(type, new ShardingEnvelope<>(id, command)));
        used.add(type, id);
        Pending<Reply> reply = new Pending<>(isTell);
        replies.add(reply);
        return reply;
    }

    @Override
    public void schedule(String name, Instant time, Procedure<?> procedure) {
        beforeWrite("the scheduled call", name);
        calls.schedule(name, time, procedure);
    }

    @Override
    public void unschedule(String name) {
        beforeWrite("the scheduled call", name);
        calls.unschedule(name);
    }

    @Override
    public Instant now() {
        beforeHarmlessUse();
        return calls.now();
    }

    private void beforeWrite(String kind, String id) {
        requireOpen();
        if (purpose == Purpose.READ) {
            throw abort(new IllegalStateException("The procedure had no effect, because it writes to " + kind + " \""
                    + id + "\", but was passed to read. Use call."));
        }
        requireRoom(steps.size() + calls.addedCount(), "writes");
    }

    /** Returns whether there is nothing to commit. */
    boolean isEmpty() {
        return steps.isEmpty() && calls.isEmpty();
    }

    void requireRoom(int count, String kind) {
        if (count >= MAX_STEPS) {
            throw abort(new IllegalStateException(
                    "A transaction can have at most " + MAX_STEPS + " " + kind + ". " + remedy));
        }
    }

    RuntimeException tooMany(String subject) {
        return abort(
                new IllegalStateException(
                        "A transaction cannot read more than " + ViewQuery.MAX_PAGE_ROWS + " " + subject
                                + " at once. Use list with a limit, or stream in a procedure that only reads; see \"Bulk work\" in docs/guide/recipes.md."));
    }

    void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("The function of this transaction has returned. Use tx only inside of it.");
        } else if (!owner.equals(Thread.currentThread())) {
            throw abort(new IllegalStateException("The transaction had no effect, because tx was used on the thread "
                    + Thread.currentThread().getName()
                    + ". Use it only on the thread of its function, and not in a parallel stream or a callback."));
        }
        onUse.run();
    }

    /** Precedes a method that is also allowed on other threads, and after the function has returned. */
    void beforeHarmlessUse() {
        if (!isClosed && owner.equals(Thread.currentThread())) {
            onUse.run();
        }
    }

    /** Prevents the commit of this attempt, and returns {@code cause}. */
    RuntimeException abort(RuntimeException cause) {
        failure = cause;
        return cause;
    }

    /** Like {@link #abort} for a broken rule, which the function of {@code run} may catch. */
    RuntimeException abortIfProcedure(RuntimeException cause) {
        return purpose == Purpose.CLOSURE ? cause : abort(cause);
    }

    /** Runs the function of the transaction, after which no step can be added. */
    <R> R collect(Supplier<R> function) {
        TransactionScope own =
                purpose == Purpose.CLOSURE ? TransactionScope.CLOSURE : TransactionScope.ofProcedure(this::abort);
        TransactionScope outer = own.enter();
        try {
            R result = function.get();
            RuntimeException caught = failure;
            if (caught != null) {
                throw caught;
            } else if (result instanceof CompletionStage || result instanceof scala.concurrent.Future) {
                throw new IllegalStateException(
                        "The transaction had no effect, because its function has returned a future, whose steps would miss the commit."
                                + " Add all steps before the function returns, and use runAsync if the caller must not block.");
            } else if (result instanceof scala.util.Failure<?> failed && !isEmpty()) {
                throw new IllegalStateException(
                        "The transaction had no effect, because its function has returned a Failure after a write. Put the Try around the transaction.",
                        failed.exception());
            } else if (purpose == Purpose.CALL && !steps.isEmpty() && containsPending(result)) {
                throw new IllegalStateException(
                        "The procedure had no effect, because its result contains a Pending, whose copy would never get the reply."
                                + " Return one Pending itself, or a value without any.");
            }
            return result;
        } catch (Throwable thrown) {
            if (ApplicationExceptionPolicy.contain(thrown) instanceof scala.util.control.ControlThrowable
                    && !isEmpty()) {
                throw new IllegalStateException(
                        "The transaction had no effect, because return or break has left its function after a write. Let the function end with its result.");
            }
            throw thrown;
        } finally {
            outer.enter();
            isClosed = true;
        }
    }

    private static boolean containsPending(@Nullable Object result) {
        return result != null && !(result instanceof Pending) && ResultCodec.hasMutablePart(result, Pending.class);
    }

    /** Returns the write whose reply is needed for {@code result}, if there is one. */
    int stepOf(@Nullable Object result) {
        if (!(result instanceof Pending<?> pending)) {
            return Transact.NO_STEP;
        }
        int step = replies.lastIndexOf(pending);
        if (step < 0) {
            throw new IllegalStateException(
                    "The function of a transaction has returned the Pending of another transaction or attempt.");
        }
        return pending.isTell ? Transact.NO_STEP : step;
    }

    /** Passes on the replies of a commit, or throws its refusal. */
    void complete(TransactionOutcome outcome) {
        if (outcome instanceof TransactionOutcome.Refused(int step, Object reply, var _)) {
            throw refusal(describeRefusal(step, reply), step, reply);
        }
        for (int i = 0; i < replies.size(); i++) {
            replies.get(i).complete(outcome.values().get(i));
        }
    }

    /** Quotes no reply that may be a state. */
    String describeRefusal(int index, Object reply) {
        TransactionStep step = steps.get(index);
        Object command = ((ShardingEnvelope<?>) step.command()).message();
        String reason;
        if (command instanceof RecordCommand.Create) {
            reason = "the record already exists";
        } else if (reply instanceof StatusReply<?> status) {
            reason = "it has replied with the error \"" + status.getError().getMessage() + "\"";
        } else {
            reason = "it has persisted nothing, and has not replied with StatusReply.success";
        }
        return "The transaction had no effect, because " + step.target() + " has refused "
                + command.getClass().getName() + ": " + reason + ".";
    }

    static ReplicationException refusal(String message, int index, Object reply) {
        return new ReplicationException.Refused(
                message, index, reply == TransactionOutcome.NoReply.INSTANCE ? Optional.empty() : Optional.of(reply));
    }
}
