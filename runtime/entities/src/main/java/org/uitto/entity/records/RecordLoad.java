package org.uitto.entity.records;

import java.util.ArrayList;
import java.util.List;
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

    /** Builds records without storing them. Any entity of the type replies with the problem of each row, or an empty text. */
    record Check<T>(int hash, List<String> rows, ActorRef<List<String>> replyTo) implements RecordLoad<T> {
        List<String> problems(RowReader reader) {
            List<String> problems = new ArrayList<>(rows.size());
            for (String row : rows) {
                try {
                    var _ = reader.read(hash, row);
                    problems.add("");
                } catch (IllegalArgumentException e) {
                    problems.add(String.valueOf(e.getMessage()));
                }
            }
            return problems;
        }
    }

    /** Stores the record of a row. The reply is false if the id already has an equal record, and an error if it has another. */
    record Store<T>(int hash, String row, ActorRef<StatusReply<Boolean>> replyTo) implements RecordLoad<T> {}
}
