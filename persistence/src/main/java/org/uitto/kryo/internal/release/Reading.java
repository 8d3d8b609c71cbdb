package org.uitto.kryo.internal.release;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.FieldSchema;

/**
 * The fact that one version of a class has read the data of another, or of itself, and has filled some fields from others.
 *
 * @param inputs the fields of the reader on which the outputs depend
 * @param outputs the fields that got another value than the stored one
 * @param oldSchemas identifies the data if an output was stored with a value: the {@linkplain ClassVersions#oldSchemasIn old schemas} of
 *     other classes that came with it. Otherwise empty
 */
public record Reading(
        ClassSchema written, ClassSchema reader, Set<String> inputs, Set<String> outputs, Set<String> oldSchemas) {
    /** Starts the key of a schema. No field has such a name, so Uitto 0.5 ignores these keys among the outputs. */
    private static final String KEY_PREFIX = "#";

    /** Returns the reading by a version of which only the schema is known. */
    static Reading ofUnknownCode(ClassSchema written, ClassSchema reader) {
        Set<String> all = reader.form() == ClassSchema.Form.RECORD
                ? reader.parts().stream().map(FieldSchema::name).collect(Collectors.toSet())
                : Set.of();
        return new Reading(written, reader, all, all, Set.of());
    }

    /** Returns a short text that identifies a schema. */
    public static String keyOf(ClassSchema schema) {
        Output output = new Output(64, -1);
        schema.write(output);
        return KEY_PREFIX + schema.id() + KEY_PREFIX + Arrays.hashCode(output.toBytes());
    }

    /** Returns whether a field, of any version, is one of the inputs. */
    public boolean hasInput(FieldSchema field) {
        return isAmong(inputs, field);
    }

    public boolean hasOutput(FieldSchema field) {
        return isAmong(outputs, field);
    }

    private boolean isAmong(Set<String> names, FieldSchema field) {
        return reader.parts().stream().anyMatch(own -> names.contains(own.name()) && own.isSameField(field));
    }

    /** Returns whether a class is that of a rollback. One from which the migration is removed keeps the declared version. */
    public boolean isNewerThan(ClassSchema own) {
        return reader.version() > own.version();
    }

    /** Returns whether the data had the output, so that only its values show whether it is migrated. */
    boolean fillsStoredField() {
        return !inputs.isEmpty()
                && outputs.size() == 1
                && Collections.disjoint(inputs, outputs)
                && written.parts().stream().anyMatch(this::hasOutput);
    }

    void write(Output output) {
        written.write(output);
        reader.write(output);
        FieldSchema.writeNames(output, inputs.stream().sorted().toList());
        FieldSchema.writeNames(
                output,
                Stream.concat(outputs.stream(), oldSchemas.stream()).sorted().toList());
    }

    static Reading read(Input input) {
        ClassSchema written = ClassSchema.read(input);
        ClassSchema reader = ClassSchema.read(input);
        Set<String> inputs = Set.copyOf(FieldSchema.readNames(input));
        Set<String> outputs = new HashSet<>(FieldSchema.readNames(input));
        Set<String> keys =
                outputs.stream().filter(name -> name.startsWith(KEY_PREFIX)).collect(Collectors.toSet());
        outputs.removeAll(keys);
        return new Reading(written, reader, inputs, outputs, keys);
    }
}
