package org.uitto.entity.internal.view;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.ArrayList;
import java.util.List;
import org.uitto.entity.ViewRow;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.StoredValue;

/**
 * The reply to a {@link ViewRequest}. It can be read without the application's classes.
 *
 * @param count the number of rows that were found
 * @param rows in the order of the request; empty for a count
 * @param stoppedAt the last position that was examined, or the end of its tie if that is complete; empty if the range has no further row
 * @param skipped the entities whose rows are unknown; only for an {@link ExtendedViewRequest}
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record ViewReply(int version, int count, List<Row> rows, byte[] stoppedAt, List<String> skipped)
        implements KryoSerializable {
    public ViewReply withSkipped(List<String> entityIds) {
        return new ViewReply(version, count, rows, stoppedAt, entityIds);
    }

    /** A row, with its position in the encoding of {@link ViewKeys}. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Row(byte[] position, StoredValue value) {
        public String entityId() {
            return ViewKeys.entityIdOf(position, 0);
        }

        /** Returns this row of a query for {@code range}, with its deserialized value. */
        public <Value> ViewRow<Value> decode(ViewRange range, Value decoded) {
            byte[] plain = range.unmerged(position);
            return new ViewRow<>(ViewKeys.entityIdOf(plain, 0), ViewKeys.keyOf(plain), decoded);
        }
    }

    /** Layout: the components in order. Numbers and the lengths of arrays and lists are varints. The skipped entities follow only a negated version. */
    public static final class Serializer extends ImmutableSerializer<ViewReply> {
        private final KryoLimits limits;

        public Serializer(KryoLimits limits) {
            this.limits = limits;
        }

        @Override
        public void write(Kryo kryo, Output output, ViewReply reply) {
            output.writeVarInt(reply.skipped.isEmpty() ? reply.version : -reply.version, true);
            output.writeVarInt(reply.count, true);
            limits.writeCount(output, reply.rows.size());
            List<ClassShapes> schemas = new ArrayList<>();
            for (Row row : reply.rows) {
                writeBytes(output, row.position);
                row.value.write(output, schemas);
            }
            writeBytes(output, reply.stoppedAt);
            if (!reply.skipped.isEmpty()) {
                limits.writeCount(output, reply.skipped.size());
                reply.skipped.forEach(output::writeString);
            }
        }

        private void writeBytes(Output output, byte[] bytes) {
            limits.writeCount(output, bytes.length);
            output.writeBytes(bytes);
        }

        @Override
        public ViewReply read(Kryo kryo, Input input, Class<? extends ViewReply> type) {
            int version = input.readVarInt(true);
            int count = input.readVarInt(true);
            List<ClassShapes> schemas = new ArrayList<>();
            List<Row> rows = new ArrayList<>();
            for (int left = limits.readCount(input, 1); left > 0; left--) {
                rows.add(new Row(readBytes(input), StoredValue.read(kryo, input, schemas)));
            }
            byte[] stoppedAt = readBytes(input);
            List<String> skipped = new ArrayList<>();
            for (int left = version < 0 ? limits.readCount(input, 1) : 0; left > 0; left--) {
                skipped.add(input.readString());
            }
            return new ViewReply(Math.abs(version), count, rows, stoppedAt, skipped);
        }

        private byte[] readBytes(Input input) {
            return input.readBytes(limits.readCount(input, 1));
        }
    }
}
