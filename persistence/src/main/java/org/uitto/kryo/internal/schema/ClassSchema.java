package org.uitto.kryo.internal.schema;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The schema of one class, as it was when its objects were written.
 *
 * @param id the id of the class
 * @param parts the fields in the order in which they are written; empty unless the form is {@link Form#RECORD} or
 *     {@link Form#FIELDS}
 * @param removed the names of former fields, see {@link Removed}; the {@link #versionMarkers} and each {@link #defaultMarker}; and last the {@link RegisteredType#nameCheck}, if there is one
 */
public record ClassSchema(int id, Form form, List<FieldSchema> parts, List<String> removed) {
    private static final Form[] FORMS = Form.values();
    private static final int HAS_REMOVED = 0x10;
    private static final String VERSION = "version ";
    private static final String OLDEST_READABLE = "oldest ";
    private static final String DEFAULT = "default ";

    /** The id under which each {@link #signature} is written: that of the values of other serializers. Uitto 0.8 ignores its schema. */
    public static final int DELEGATED_ID = 99;

    /** The encoding of the objects. The order of the constants is part of the format. */
    public enum Form {
        /** The number of components, then each component. */
        RECORD,
        /** Each field. */
        FIELDS,
        /** A string. */
        CONSTANT,
        /** A count, then that many objects with their classes. */
        ROW,
        /** A count, then that many pairs of objects with their classes. */
        PAIRS
    }

    /** Returns the schema of a class that another serializer writes. It has a negative id, and {@code lines} in place of removed fields. */
    public static ClassSchema signature(String className, List<String> lines) {
        int id = signatureId(className);
        return new ClassSchema(
                id,
                Form.CONSTANT,
                List.of(),
                Stream.concat(Stream.of(HexFormat.of().toHexDigits(id)), lines.stream())
                        .toList());
    }

    /** Returns the id of the {@link #signature} of a class. */
    public static int signatureId(String className) {
        return className.hashCode() | Integer.MIN_VALUE;
    }

    public boolean isSignature() {
        return id < 0;
    }

    /** Returns the lines of a {@link #signature}. */
    public List<String> signatureLines() {
        return removed.subList(1, removed.size());
    }

    /** Returns whether the id is derived from a name of the class. */
    public boolean isNamed() {
        return RegisteredType.isInNamedRange(id) && removed.stream().anyMatch(name -> name.compareTo(" ") < 0);
    }

    /** Encodes declared versions as names that no field can have, which releases before 0.6 therefore ignore. */
    public static List<String> versionMarkers(int version, int oldestReadable) {
        return List.of(VERSION + version, OLDEST_READABLE + oldestReadable);
    }

    /** Encodes, like a version, the serialized constant that a class gives to a field which the data lacks. */
    public static String defaultMarker(String field, byte[] constant) {
        return DEFAULT + field + " " + HexFormat.of().formatHex(constant);
    }

    /** Returns the constant in the {@link #defaultMarker} of a field, if it has one. */
    public Optional<byte[]> constantOf(FieldSchema field) {
        for (String name : removed) {
            if (name.startsWith(DEFAULT) && name.startsWith(field.name() + " ", DEFAULT.length())) {
                return Optional.of(HexFormat.of().parseHex(name, name.lastIndexOf(' ') + 1, name.length()));
            }
        }
        return Optional.empty();
    }

    /** Returns the fields that are declared as removed, without the markers that are stored with them. */
    public List<String> removedFields() {
        return removed.stream()
                .filter(name -> name.compareTo(" ") > 0 && name.codePoints().allMatch(Character::isJavaIdentifierPart))
                .toList();
    }

    /** Returns the version that the class has declared; 1 by default. */
    public int version() {
        return removed.isEmpty() ? 1 : numberAfter(VERSION);
    }

    /** Returns the oldest version that the class reads; 1 by default. */
    public int oldestReadable() {
        return numberAfter(OLDEST_READABLE);
    }

    private int numberAfter(String prefix) {
        return removed.stream()
                .filter(name -> name.startsWith(prefix))
                .mapToInt(name -> Integer.parseInt(name.substring(prefix.length())))
                .findFirst()
                .orElse(1);
    }

    /** Returns whether both have the same fields, in any order and by any of their names. */
    public boolean hasFieldsOf(ClassSchema other) {
        return parts.size() == other.parts.size()
                && parts.stream().allMatch(part -> other.parts.stream().anyMatch(part::isSameField));
    }

    @SuppressWarnings("EnumOrdinal") // The order is part of the format.
    public void write(Output output) {
        output.writeVarInt(isSignature() ? DELEGATED_ID : id, true);
        output.writeByte(form.ordinal() | (removed.isEmpty() ? 0 : HAS_REMOVED));
        if (form == Form.RECORD || form == Form.FIELDS) {
            output.writeVarInt(parts.size(), true);
            parts.forEach(part -> part.write(output));
        }
        if (!removed.isEmpty()) {
            FieldSchema.writeNames(output, removed);
        }
    }

    public static ClassSchema read(Input input) {
        int id = input.readVarInt(true);
        int first = input.readByte();
        int ordinal = first & (HAS_REMOVED - 1);
        if (id < 0 || (first & ~(2 * HAS_REMOVED - 1)) != 0 || ordinal >= FORMS.length) {
            throw new KryoException("Class " + id + " has the unknown schema form " + first + ".");
        }
        Form form = FORMS[ordinal];
        List<FieldSchema> parts = form == Form.RECORD || form == Form.FIELDS ? readParts(input) : List.of();
        List<String> removed = (first & HAS_REMOVED) == 0 ? List.of() : FieldSchema.readNames(input);
        boolean isSignature = id == DELEGATED_ID && removed.size() > 1;
        return new ClassSchema(
                isSignature ? HexFormat.fromHexDigits(removed.getFirst()) | Integer.MIN_VALUE : id,
                form,
                parts,
                removed);
    }

    private static List<FieldSchema> readParts(Input input) {
        int count = input.readVarInt(true);
        if (count < 0 || count > input.limit() - input.position()) {
            throw new KryoException("Invalid schema: a class declares " + count
                    + " components, which the remaining bytes cannot hold.");
        }
        List<FieldSchema> parts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            parts.add(FieldSchema.read(input));
        }
        return List.copyOf(parts);
    }
}
