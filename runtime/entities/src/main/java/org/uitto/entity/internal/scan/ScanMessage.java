package org.uitto.entity.internal.scan;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.columns.Column;
import org.uitto.entity.internal.columns.RowWriter;
import org.uitto.entity.internal.rebuild.RebuildCommand.Response;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.view.ViewRange;
import org.uitto.entity.internal.view.ViewReply;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.machine.MultiPartRead;

/** The messages of a scan, which streams what is read from a held state. All need protocol version 8, and a {@link HeldRead} 9. */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public interface ScanMessage {
    /** The form of the lines. */
    enum Format {
        /** Those of {@code uitto export}. */
        EXPORT,
        /** The same, each with its entity type. */
        EXPORT_WITH_TYPE,
        /** Those of a {@link RowWriter}. */
        ROWS,
        /** No text, but a serialized {@link StatePage} for each page. Only for records, and needs no login. */
        RECORDS,
        /** None; only the {@link Chunk#shapes}. */
        COLUMNS,
        /** Like {@link #ROWS}, but with columns that change no value. It needs protocol version 9. */
        EXACT_ROWS
    }

    /**
     * The entities of one group that a scan reads.
     *
     * @param afterId the id in the first slice after which it starts; empty for none
     * @param endSlice exclusive
     * @param view the view whose {@code range} selects and orders the entities; empty for all
     */
    record Selection(
            String group, int firstSlice, String afterId, int endSlice, String view, int version, ViewRange range) {}

    /** Some records. Each is the value of a row, whose position is that of its first row in the view, or empty. */
    record StatePage(List<String> ids, ViewReply values) {
        /** Reads a page of a scan in {@link Format#RECORDS}. */
        public static StatePage of(Chunk chunk, KryoCodec codec) throws KryoSerializationException {
            return (StatePage) StoredValue.reader(codec).apply(chunk.bytes()).value(codec);
        }

        /** Deserializes the records, which needs their class. */
        public List<ListedRecord> decode(EntityTypeKey<?> type, KryoCodec codec) {
            List<ListedRecord> found = new ArrayList<>(ids.size());
            for (ViewReply.Row row : values.rows()) {
                String id = ids.get(found.size());
                try {
                    Object value = row.value().value(codec, ReadMode.MESSAGE);
                    found.add(new ListedRecord(id, row.position(), value));
                } catch (KryoSerializationException e) {
                    throw new ReplicationException.Rejected("The read has failed, because this process cannot read "
                            + type.name() + " \"" + id + "\": " + e.getMessage());
                }
            }
            return found;
        }
    }

    /**
     * Holds the states of some groups, which are one group or parts of one log. Only as a read of the first. Without
     * selections, it asks whether the group has protocol version 9; the reply then has {@link Status#CHANGED}.
     *
     * @param needsFollower whether the leader refuses it
     * @param token that of an operator's login at the receiving node, or empty
     */
    record Open<Command>(
            List<Selection> selections, Format format, boolean needsFollower, String token, ActorRef<Opened> replyTo)
            implements EntityCommand<Command>, MultiPartRead {
        @Override
        public Object withParts(BiFunction<String, Object, Object> parts) {
            return new OpenInLog<>(this, parts);
        }

        /** Omits the token, which is a secret. */
        @Override
        public String toString() {
            return "Open" + selections.stream().map(Selection::group).toList();
        }
    }

    /** A read of one moment of a group that needs no login, and that its sender repeats if the state is released. */
    sealed interface HeldRead<Command> extends EntityCommand<Command> {
        /** Returns the end of the slices to read, exclusive, which the group must own. */
        int endSlice();

        ActorRef<?> replyTo();
    }

    /** Reads those of some records that exist. */
    record GetRecords<Command>(int endSlice, List<String> ids, ActorRef<Listed> replyTo) implements HeldRead<Command> {}

    /**
     * Reads the selected records.
     *
     * @param skipsFailed whether the entities whose rows are unknown are listed in the reply, instead of failing it
     */
    record ListRecords<Command>(Selection selection, boolean skipsFailed, ActorRef<Listed> replyTo)
            implements HeldRead<Command> {
        @Override
        public int endSlice() {
            return selection.endSlice();
        }
    }

    /** Counts the selected rows of a view. Each page of the scan is the number of some of them (4 bytes). */
    record CountRows<Command>(Selection selection, boolean skipsFailed, ActorRef<Opened> replyTo)
            implements HeldRead<Command> {
        @Override
        public int endSlice() {
            return selection.endSlice();
        }
    }

    /**
     * The reply to a read of records.
     *
     * @param rest the scan of the further pages; empty if there are none
     */
    record Listed(StatePage first, Optional<Opened> rest) implements KryoSerializable {}

    /** An {@link Open} with access to the other parts of its log. Never sent. */
    record OpenInLog<Command>(Open<Command> request, BiFunction<String, Object, Object> parts)
            implements EntityCommand<Command> {}

    /**
     * Makes a group reply with its {@link HeldEntities}, if it owns the slices before {@code endSlice}. Never sent.
     *
     * @param isBorrowed see {@link HoldRegistry#borrow}
     */
    record Hold<Command>(int endSlice, boolean isBorrowed) implements EntityCommand<Command> {}

    /**
     * The reply to {@link Open}.
     *
     * @param text the name of the node, or its address if it asks for a login
     * @param secret proves the login in each {@link Fetch}
     * @param timeMillis the moment of the state, by the node's clock
     */
    record Opened(Status status, String text, ActorRef<Fetch> scanner, String secret, long timeMillis)
            implements Response {
        @Override
        public String toString() {
            return "Opened[" + text + "]";
        }
    }

    /**
     * Requests a chunk. It may be repeated until {@link #WINDOW} later ones have been requested.
     *
     * @param number 0-based, or one of the negative constants, which have no reply
     */
    record Fetch(long number, String secret, ActorRef<Chunk> replyTo) implements KryoSerializable {
        static final int WINDOW = 4;
        static final long CLOSE = -1;

        /** Shows that the reader is alive. Uitto 0.8 ignores it. */
        public static final long HEARTBEAT = -2;

        /** The receive timeout of a {@link Scanner}. Never sent. */
        static final long SILENCE = -3;

        @Override
        public String toString() {
            return "Fetch[" + number + "]";
        }
    }

    /**
     * A part of a page, such as one of lines in UTF-8. The other components describe the whole page.
     *
     * @param text the id of the page's last entity, or the reason for a refusal
     * @param selection the index of the page's {@link Selection}; their number after the last page
     * @param omissionCount how many lines stand for an entity that cannot be read
     * @param shapes the columns of the rows, in the last chunk of a selection; see {@link RowWriter}
     */
    record Chunk(
            Status status, String text, int selection, byte[] bytes, End end, int omissionCount, List<Column> shapes)
            implements Response {
        static Chunk of(Status status, String text, int selection) {
            return new Chunk(status, text, selection, new byte[0], End.NOTHING, 0, List.of());
        }

        Chunk withBytes(byte[] others) {
            return new Chunk(status, text, selection, others, end, omissionCount, shapes);
        }
    }

    /** The largest unit that ends with a chunk. */
    enum End {
        NOTHING,
        PAGE,
        SELECTION
    }
}
