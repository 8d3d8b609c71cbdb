package org.uitto.kryo.internal.jackson;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.jackson.JacksonStructure.Declared;
import org.uitto.kryo.internal.release.FieldRemovals;
import org.uitto.kryo.internal.schema.ClassSchema;

/**
 * What a reader must know of the class that has written a Jackson value, and cannot see in its bytes. It is stored and sent among the schemas of
 * the value, as a {@linkplain ClassSchema#signature signature}. A reader with the same one checks nothing. Thread-safe.
 *
 * <p>Its first line is a hash of the {@link JacksonStructure}. If a class is <em>opaque</em>, so that the structure does not show all
 * properties, the hash also covers the code of the application. Each further line has a class, and its {@linkplain JacksonClass#defaults defaults}.
 */
public final class JacksonSignature {
    static final String SEPARATOR = "\t";

    /** The values of an unknown property that a reader drops, unless the writer's signature has a default for it. */
    static final Set<String> ASSUMED_DEFAULTS = Set.of("null", "0", "0.0", "false", "[]", "{}");

    private static final String OPAQUE = "?";

    /** Replaces a value that only looks like a default. */
    private static final String SIGNIFICANT = "(a value)";

    private final ClassSchema schema;
    private final FormerProperties objects;
    private final Set<String> classNames = new HashSet<>();
    private final Map<String, Map<String, String>> defaults = new TreeMap<>();
    private final boolean isOpaque;

    /** False if the hash should cover the code, and does not. */
    private final boolean isComplete;

    /**
     * @param code returns a text that changes with any class of the application; empty if there is none
     * @param interner returns the canonical instance of a schema
     */
    public JacksonSignature(
            JacksonMapper mapper, Class<?> type, Supplier<Optional<String>> code, UnaryOperator<ClassSchema> interner) {
        JacksonStructure structure = new JacksonStructure(mapper);
        String description = "";
        try {
            description = structure.describeWithFormerNames(type);
            Map<String, List<String>> derived = new TreeMap<>();
            boolean hasCustomCode = false;
            for (Declared each : List.copyOf(structure.described)) {
                Optional<JacksonSubtypes> subtypes = structure.subtypesOf(each);
                if (subtypes.isPresent()) {
                    structure.isOpaque |= subtypes.get().format.hasCustomResolver();
                } else if (!each.javaType().is("isContainerType")
                        && classNames.add(each.raw().getName())) {
                    JacksonClass found = new JacksonClass(structure, each);
                    hasCustomCode |= found.hasCustomCode();
                    structure.isOpaque |= found.hasSetterlessProperty();
                    defaults.put(each.raw().getName(), found.defaults());
                    derived.put(each.raw().getName(), found.derivedProperties());
                }
            }
            structure.isOpaque |= hasCustomCode;
            if (!hasCustomCode) { // That may read any property, also of a nested class.
                defaults.forEach((className, ofClass) -> derived.getOrDefault(className, List.of())
                        .forEach(name -> ofClass.putIfAbsent(name, JacksonClass.DERIVED)));
            }
        } catch (RuntimeException | LinkageError _) {
            structure.isOpaque = true; // JacksonVersionCheck warns of a class that cannot be described.
        }
        this.objects = new FormerProperties(mapper, type);
        this.isOpaque = structure.isOpaque;
        Optional<String> context = isOpaque ? code.get() : Optional.of("");
        this.isComplete = context.isPresent();
        long hash = UUID.nameUUIDFromBytes((description + context).getBytes(StandardCharsets.UTF_8))
                .getMostSignificantBits();
        List<String> lines = new ArrayList<>(
                List.of((isOpaque ? OPAQUE : "") + HexFormat.of().toHexDigits(hash)));
        defaults.forEach((className, ofClass) -> {
            List<String> fields = new ArrayList<>(List.of(className));
            ofClass.forEach((name, text) -> fields.addAll(List.of(name, text)));
            if (!ofClass.isEmpty()) {
                lines.add(String.join(SEPARATOR, fields));
            }
        });
        this.schema = interner.apply(ClassSchema.signature(type.getName(), lines));
    }

    public ClassSchema schema() {
        return schema;
    }

    /** Returns whether the schemas of a value show that this very class has written it. */
    public boolean isIn(IntFunction<@Nullable ClassSchema> writtenAs) {
        return isComplete && schema.equals(writtenAs.apply(schema.id()));
    }

    /** Returns the class that has written a value which this one reads. */
    public Writer writerOf(String manifest, IntFunction<@Nullable ClassSchema> writtenAs) {
        String className = JacksonMapper.classNameIn(manifest);
        ClassSchema written = writtenAs.apply(className.isEmpty() ? schema.id() : ClassSchema.signatureId(className));
        return new Writer(written == null ? List.of("") : written.signatureLines());
    }

    /** Another version of the class. Uitto 0.8 has written no signatures, so nothing may be known of it. */
    public final class Writer {
        private final List<String> lines;

        private Writer(List<String> lines) {
            this.lines = lines;
        }

        boolean isKnown() {
            return !lines.getFirst().isEmpty();
        }

        /** Applies the reader's declarations to a tree, and removes the properties that the reader derives. */
        @Nullable
        Object normalize(@Nullable Object tree) {
            objects.forEachObject(
                    objects.normalize(tree),
                    object -> defaultsOf(object).forEach((name, text) -> {
                        if (text.equals(JacksonClass.DERIVED)) {
                            object.properties().remove(object.storedName(name));
                        }
                    }));
            return tree;
        }

        private Map<String, String> defaultsOf(FormerProperties.Instance object) {
            return defaults.getOrDefault(object.type().getName(), Map.of());
        }

        /** Returns whether a comparison of the two structures may miss a property. */
        public boolean isOpaque() {
            return isOpaque || lines.getFirst().startsWith(OPAQUE);
        }

        /** Removes the unknown properties of a {@linkplain JacksonMapper#readTree tree} that are derived or have their default, and marks those that only seem to. */
        @Nullable
        Object applyDefaults(@Nullable Object tree) {
            forEachDefault(tree, (object, name, text, isSameClass) -> {
                String key = object.storedName(name);
                if (text.equals(JacksonClass.REMOVED)
                        || object.declares(name)
                        || !object.properties().containsKey(key)) {
                    return;
                }
                String value = String.valueOf(object.properties().get(key));
                if (text.equals(JacksonClass.DERIVED)) {
                    if (isSameClass && !defaultsOf(object).containsKey(name)) { // It may be a type id.
                        object.properties().remove(key);
                    }
                } else if (value.equals(text) && isSameClass) {
                    object.properties().remove(key);
                } else if (!value.equals(text) && ASSUMED_DEFAULTS.contains(value)) {
                    object.properties().put(key, SIGNIFICANT);
                }
            });
            return tree;
        }

        boolean hasRemovals() {
            return lines.stream().anyMatch(line -> (line + SEPARATOR).contains(SEPARATOR + SEPARATOR));
        }

        /** Describes a property that the reader needs, and that a tree lacks because the writer has removed it. */
        Optional<String> missingIn(@Nullable Object tree) {
            List<String> missing = new ArrayList<>();
            forEachDefault(tree, (object, name, text, _) -> {
                if (text.equals(JacksonClass.REMOVED) && object.lacks(name)) {
                    missing.add(FieldRemovals.missingField(object.type().getName(), name));
                }
            });
            return missing.stream().findFirst();
        }

        /** Jackson's bytes do not name a nested class, so one that the reader lacks may be any of the reader's under another name. */
        private void forEachDefault(@Nullable Object tree, DefaultVisitor visitor) {
            List<String[]> classes = lines.stream()
                    .skip(1)
                    .map(line -> line.split(SEPARATOR, -1))
                    .toList();
            if (classes.isEmpty()) {
                return;
            }
            objects.forEachObject(tree, object -> {
                for (String[] fields : classes) {
                    boolean isSameClass = fields[0].equals(object.type().getName());
                    for (int i = 2; i < fields.length && (isSameClass || !classNames.contains(fields[0])); i += 2) {
                        visitor.visit(object, fields[i - 1], fields[i], isSameClass);
                    }
                }
            });
        }
    }

    private interface DefaultVisitor {
        void visit(FormerProperties.Instance object, String name, String text, boolean isSameClass);
    }
}
