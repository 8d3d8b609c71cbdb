package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.uitto.kryo.internal.schema.ClassSchema;

/**
 * Wraps a serializer of a class without fields, such as an array or a collection, and records its schema on every write.
 */
final class SchemaRecordingSerializer<T> extends Serializer<T> {
    private final Serializer<T> delegate;
    private final SchemaCollector collector;
    private final SchemaCollector.Handle handle;
    private final ReadPlanCache plans;

    SchemaRecordingSerializer(Class<?> type, ClassSchema.Form form, Serializer<T> delegate, UittoKryo kryo) {
        super(delegate.getAcceptsNull(), delegate.isImmutable());
        this.delegate = delegate;
        this.collector = kryo.collector();
        ClassSchema schema = kryo.schemas().local(type, form, List.of());
        this.handle = new SchemaCollector.Handle(schema);
        this.plans = kryo.newPlans(type, schema);
    }

    @Override
    public void write(Kryo kryo, Output output, T value) {
        collector.collect(handle);
        delegate.write(kryo, output, value);
    }

    @Override
    public T read(Kryo kryo, Input input, Class<? extends T> type) {
        plans.next(); // Rejects data that a class of another form has written under this id.
        return delegate.read(kryo, input, type);
    }
}
