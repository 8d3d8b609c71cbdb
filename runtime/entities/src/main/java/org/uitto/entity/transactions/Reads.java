package org.uitto.entity.transactions;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.records.RecordCommand;

/** Serves the reads of one {@link Attempt}. A read that fails aborts the attempt. Not thread-safe. */
interface Reads {
    /** Returns the reply to a command that persists nothing. */
    Object read(EntityTypeKey<?> type, EntityCommand<?> command);

    RecordCommand.Current<?> get(EntityTypeKey<?> type, String id);

    /** Reads records that an earlier query has selected. They do not count as further reads. */
    List<RecordCommand.Current<?>> getSelected(EntityTypeKey<?> type, List<String> ids);

    /** Runs a query. Without a limit, it must have at most one page. */
    <Value> List<ViewRow<Value>> rows(ViewQuery<Value> query, OptionalInt limit);

    <Value> ViewPage<Value> page(PageRequest<Value> request);

    /** Counts the rows of a query, as they are before the attempt's writes. */
    long count(ViewQuery<?> query);

    /** Lists all entities of a type, in the order of their ids. They must fit into one page. */
    List<String> entityIds(EntityTypeKey<?> type);

    /** Returns the owner of a unique key. */
    Optional<String> lookup(Unique<?> unique, Key key);

    /** Returns the reads that can stream {@code type}. Other than those, it ends the attempt. */
    default HeldReads held(EntityTypeKey<?> type, WriteSteps writes) {
        throw writes.abort(new IllegalStateException(
                writes.purpose == WriteSteps.Purpose.READ
                        ? "The procedure streams " + type.name()
                                + ", which needs a replica whose release has the"
                                + " procedure's class. Finish the rolling update, and repeat it."
                        : "Only a procedure that is passed to Transactions.read can stream " + type.name()
                                + ". To change many records, see \"Bulk work\" in docs/guide/recipes.md."));
    }

    /** Called for each read that the attempt has served from its own cache. */
    default void onRepeatedRead() {}
}
