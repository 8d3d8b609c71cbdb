package org.uitto.entity.transactions;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.records.RecordCommand;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.internal.part.ProcedureCall.Interruption;

/**
 * Runs a procedure in its caller up to its first read or write, because only the types that it uses tell its log.
 *
 * <p>Remembering the last log of the procedure's class would make a call depend on a log that it does not use.
 */
final class FirstTypeSearch implements Reads {
    /** It has no state and no stack trace. */
    @SuppressWarnings("StaticAssignmentOfThrowable")
    private static final Interruption END = new Interruption();

    private @Nullable EntityTypeKey<?> found;

    private FirstTypeSearch() {}

    /** Returns null if the procedure returns or throws before it uses an entity type. */
    static @Nullable EntityTypeKey<?> run(
            TransactionClient client, Procedure<?> procedure, WriteSteps.Purpose purpose) {
        FirstTypeSearch search = new FirstTypeSearch();
        WriteSteps writes = new WriteSteps(client, purpose);
        writes.onUse = () -> {
            if (!writes.steps.isEmpty()) {
                throw END;
            }
        };
        Attempt attempt = new Attempt(client, writes, search, Set.of());
        Procedure<?> copy = client.results.copy(procedure); // The caller may pass the same object again.
        try {
            var _ = writes.collect(() -> copy.run(attempt));
        } catch (Interruption _) {
            // As intended.
        } catch (Throwable thrown) {
            ApplicationExceptionPolicy.contain(thrown); // The next run throws it again.
        }
        return writes.steps.isEmpty() ? search.found : writes.steps.getFirst().type();
    }

    private Interruption end(EntityTypeKey<?> type) {
        found = found == null ? type : found;
        return END;
    }

    @Override
    public Object read(EntityTypeKey<?> type, EntityCommand<?> command) {
        throw end(type);
    }

    @Override
    public RecordCommand.Current<?> get(EntityTypeKey<?> type, String id) {
        throw end(type);
    }

    @Override
    public List<RecordCommand.Current<?>> getSelected(EntityTypeKey<?> type, List<String> ids) {
        throw end(type);
    }

    @Override
    public <Value> List<ViewRow<Value>> rows(ViewQuery<Value> query, OptionalInt limit) {
        throw end(query.view().typeKey());
    }

    @Override
    public <Value> ViewPage<Value> page(PageRequest<Value> request) {
        throw end(request.query.view().typeKey());
    }

    @Override
    public long count(ViewQuery<?> query) {
        throw end(query.view().typeKey());
    }

    @Override
    public List<String> entityIds(EntityTypeKey<?> type) {
        throw end(type);
    }

    @Override
    public Optional<String> lookup(Unique<?> unique, Key key) {
        throw end(unique.typeKey());
    }

    @Override
    public HeldReads held(EntityTypeKey<?> type, WriteSteps writes) {
        throw end(type);
    }
}
