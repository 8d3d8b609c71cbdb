package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.RoundTripComparisonRules;
import org.uitto.kryo.internal.schema.ClassSchema;

/**
 * Wraps a serializer of a class without fields, such as an array or a collection, and records its schema on every write.
 */
final class SchemaRecordingSerializer<T> extends Serializer<T> {
    private final Serializer<T> delegate;
    private final SchemaCollector collector;
    private final SchemaCollector.Handle handle;
    private final ReadPlanCache plans;
    private final boolean hasFields;

    SchemaRecordingSerializer(Class<?> type, ClassSchema.Form form, Serializer<T> delegate, UittoKryo kryo) {
        super(delegate.getAcceptsNull(), delegate.isImmutable());
        this.delegate = delegate;
        this.hasFields = RoundTripComparisonRules.hasFieldsBesideElements(type);
        this.collector = kryo.collector();
        ClassSchema schema = kryo.schemas().local(type, form, List.of());
        this.handle = new SchemaCollector.Handle(schema);
        this.plans = kryo.newPlans(type, schema);
    }

    @Override
    public void write(Kryo kryo, Output output, T value) {
        if (hasFields) {
            requireNoLostField(KryoCodec.of(kryo), value);
        }
        collector.collect(handle);
        delegate.write(kryo, output, value);
    }

    @Override
    public T read(Kryo kryo, Input input, Class<? extends T> type) {
        plans.next(); // Rejects data that a class of another form has written under this id.
        return delegate.read(kryo, input, type);
    }

    /** Only the elements of a collection are written, so its fields must follow from them. */
    private static void requireNoLostField(KryoCodec codec, Object value) {
        ClassModel model = ClassModel.of(value.getClass());
        Object[] elements = value instanceof Map<?, ?> map
                ? map.entrySet().stream()
                        .flatMap(entry -> Stream.of(entry.getKey(), entry.getValue()))
                        .toArray()
                : ((Collection<?>) value).toArray();
        Optional<String> loss = model.builder()
                .newOtherCollection(value, elements, new Object[0])
                .flatMap(copy -> new RoundTripComparisonRules(
                                codec::hasCustomSerializer,
                                false,
                                codec.bindings().unchecked())
                        .loss(value, copy));
        if (loss.isPresent()) {
            throw new KryoException("It would not be read back as it was: " + loss.get());
        }
    }
}
