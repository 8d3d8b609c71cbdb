package org.uitto.backup;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.backup.KeeperMessage.Entries;
import org.uitto.backup.KeeperMessage.Extent;
import org.uitto.backup.KeeperMessage.GetEntries;
import org.uitto.backup.KeeperMessage.GetExtent;
import org.uitto.backup.KeeperMessage.GetPiece;
import org.uitto.backup.KeeperMessage.Piece;
import org.uitto.kryo.ActorRefSerializer;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.log.store.LogLayout;

/** Registers the serializers of the backup protocol, {@link KeeperMessage}. Listed in {@code uitto.kryo.registrars}. */
@InternalApi
public final class KeeperRegistrar implements KryoRegistrar {
    /** Called when the actor system starts. */
    public KeeperRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        KryoLimits limits = registrations.limits();
        ActorRefSerializer refs = registrations.actorRefs();
        registrations.register(
                GetExtent.class,
                240,
                new FunctionSerializer<GetExtent>(
                        (output, request) -> {
                            LogLayout.writeGroup(output, request.group());
                            refs.writeRef(output, request.replyTo());
                        },
                        input -> new GetExtent(LogLayout.readGroup(input), refs.readRef(input))));
        registrations.register(
                Extent.class,
                241,
                new FunctionSerializer<Extent>(
                        (output, extent) -> {
                            output.writeString(extent.cluster());
                            output.writeString(extent.node());
                            output.writeBoolean(extent.leads());
                            output.writeBoolean(extent.sound());
                            LogLayout.writePosition(output, extent.base());
                            LogLayout.writePosition(output, extent.last());
                            output.writeVarLong(extent.commitIndex(), true);
                            writeBytes(output, limits, extent.configuration());
                            writeBytes(output, limits, extent.snapshot());
                        },
                        input -> new Extent(
                                LogLayout.text(input),
                                LogLayout.text(input),
                                input.readBoolean(),
                                input.readBoolean(),
                                LogLayout.readPosition(input),
                                LogLayout.readPosition(input),
                                input.readVarLong(true),
                                readBytes(input, limits),
                                readBytes(input, limits))));
        registrations.register(
                GetEntries.class,
                242,
                new FunctionSerializer<GetEntries>(
                        (output, request) -> {
                            LogLayout.writeGroup(output, request.group());
                            output.writeVarLong(request.firstIndex(), true);
                            output.writeVarLong(request.lastIndex(), true);
                            refs.writeRef(output, request.replyTo());
                        },
                        input -> new GetEntries(
                                LogLayout.readGroup(input),
                                input.readVarLong(true),
                                input.readVarLong(true),
                                refs.readRef(input))));
        registrations.register(
                Entries.class,
                243,
                new FunctionSerializer<Entries>(
                        (output, entries) -> {
                            output.writeVarLong(entries.firstIndex(), true);
                            writeBytes(output, limits, entries.batches());
                        },
                        input -> new Entries(input.readVarLong(true), readBytes(input, limits))));
        registrations.register(
                GetPiece.class,
                244,
                new FunctionSerializer<GetPiece>(
                        (output, request) -> {
                            LogLayout.writeGroup(output, request.group());
                            writeBytes(output, limits, request.snapshot());
                            output.writeVarLong(request.offset(), true);
                            refs.writeRef(output, request.replyTo());
                        },
                        input -> new GetPiece(
                                LogLayout.readGroup(input),
                                readBytes(input, limits),
                                input.readVarLong(true),
                                refs.readRef(input))));
        registrations.register(
                Piece.class,
                245,
                new FunctionSerializer<Piece>(
                        (output, piece) -> writeBytes(output, limits, piece.bytes()),
                        input -> new Piece(readBytes(input, limits))));
    }

    private static void writeBytes(Output output, KryoLimits limits, byte[] bytes) {
        limits.writeCount(output, bytes.length);
        output.writeBytes(bytes);
    }

    private static byte[] readBytes(Input input, KryoLimits limits) {
        return input.readBytes(limits.readLength(input));
    }

    private static final class FunctionSerializer<T> extends ImmutableSerializer<T> {
        private final BiConsumer<Output, T> writer;
        private final Function<Input, T> reader;

        FunctionSerializer(BiConsumer<Output, T> writer, Function<Input, T> reader) {
            this.writer = writer;
            this.reader = reader;
        }

        @Override
        public void write(Kryo kryo, Output output, T value) {
            writer.accept(output, value);
        }

        @Override
        public T read(Kryo kryo, Input input, Class<? extends T> type) {
            return reader.apply(input);
        }
    }
}
