package org.uitto.entity.records;

import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.entity.internal.columns.Column;
import org.uitto.entity.internal.columns.RowReader;
import org.uitto.kryo.KryoSerializable;

/**
 * The commands of {@code uitto load}, which lacks the application's classes, and so lets the nodes build the records. A
 * <em>row</em> is the text that a {@link RowReader} reads. They need protocol version 9. Not for users.
 *
 * @param <T> the record class
 * @hidden
 */
@InternalApi
public sealed interface RecordLoad<T> extends RecordCommand<T> {
    /** The reason to refuse a row that is {@link Match#DIFFERENT}. */
    String TAKEN_ID = "its id already has a record with other values";

    /** Reads the columns of the record class. Any entity of the type replies. */
    record Describe<T>(ActorRef<Schema> replyTo) implements RecordLoad<T> {}

    /**
     * The reply to {@link Describe}.
     *
     * @param columns the cells of a row, which has no id
     * @param optional the names of those that a file may lack
     * @param hash identifies the columns, which another release may have changed
     */
    record Schema(List<Column> columns, List<String> optional, int hash) implements KryoSerializable {
        static Schema of(RowReader reader) {
            return new Schema(reader.columns(), reader.optionalColumns(), reader.hash());
        }
    }

    /** Builds records without storing them. Any entity of the type replies. */
    record Check<T>(int hash, List<String> ids, List<String> rows, ActorRef<Findings> replyTo)
            implements RecordLoad<T> {}

    /**
     * The reply to {@link Check}. A row is its index in that command.
     *
     * @param problems the reason for each row that no group would store
     * @param indexKeys the first key of each row in the type's first view; empty if it has none
     */
    record Findings(Map<Integer, String> problems, List<KeyUse> keys, List<ParentUse> parents, List<byte[]> indexKeys)
            implements KryoSerializable {}

    /**
     * The unique key of a row.
     *
     * @param key its bytes in Base64
     */
    record KeyUse(int row, String constraint, int version, String key) implements KryoSerializable {}

    /** A parent of a row. */
    record ParentUse(int row, String field, String type, String id) implements KryoSerializable {}

    /** Compares a row with the stored record. An empty row equals none. */
    record Compare<T>(int hash, String row, ActorRef<Match> replyTo) implements RecordLoad<T> {}

    /** The reply to {@link Compare}. */
    enum Match implements KryoSerializable {
        ABSENT,
        EQUAL,
        DIFFERENT
    }

    /** Stores the record of a row. The reply is false if the id already has an equal record, and an error if it has another. */
    record Store<T>(int hash, String row, ActorRef<StatusReply<Boolean>> replyTo) implements RecordLoad<T> {}
}
