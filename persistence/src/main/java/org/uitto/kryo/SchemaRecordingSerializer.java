package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.uitto.kryo.internal.schema.ClassSchema;

/** A layout without parts of its own, such as an enum's or a collection's, that notes its shape whenever it writes. */
final class SchemaRecordingSerializer<T> extends Serializer<T> {
    private final Serializer<T> layout;
    private final SchemaCollector notes;
    private final SchemaCollector.Mark mark;
    private final ReadPlanCache plans;

    SchemaRecordingSerializer(Class<?> type, ClassSchema.Form form, Serializer<T> layout, UittoKryo kryo) {
        super(layout.getAcceptsNull(), layout.isImmutable());
        this.layout = layout;
        this.notes = kryo.notes();
        ClassSchema shape = kryo.shapes().local(type, form, List.of());
        this.mark = new SchemaCollector.Mark(shape);
        this.plans =
                new ReadPlanCache(type, shape, kryo.reading(), kryo.shapes().table());
    }

    @Override
    public void write(Kryo kryo, Output output, T value) {
        notes.note(mark);
        layout.write(kryo, output, value);
    }

    @Override
    public T read(Kryo kryo, Input input, Class<? extends T> type) {
        plans.next(); // Refuses what was written under this id by a class of another form.
        return layout.read(kryo, input, type);
    }
}
