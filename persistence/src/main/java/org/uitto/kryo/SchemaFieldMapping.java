package org.uitto.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.release.FieldRemovals;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.kryo.internal.release.UnknownTypeException;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.FieldConversion;
import org.uitto.kryo.internal.schema.FieldMatching;
import org.uitto.kryo.internal.schema.FieldSchema;
import org.uitto.kryo.internal.schema.Incompatibility;
import org.uitto.kryo.internal.schema.Incompatibility.Kind;
import org.uitto.kryo.internal.schema.RecordField;
import org.uitto.kryo.internal.schema.RegistrationTable;

/**
 * Maps the fields that another version of a class has written to the fields of the local version. The reader and {@link
 * SchemaComparison} both use it, so they apply the same rules.
 *
 * <p>Fields are {@linkplain FieldMatching matched by name}, and their values {@linkplain FieldConversion converted}. A field that exists
 * only locally gets its default, and one that exists only in the data must have its default or be {@link Removed}. If there is one of each with the same type, it may have
 * been renamed, so the data is rejected until {@link Formerly} or {@link Removed} resolves the ambiguity.
 */
final class SchemaFieldMapping {
    /** The target of a field that the local class does not have. */
    static final int SKIPPED = FieldMatching.NONE;

    /**
     * How one written field is read.
     *
     * @param conversion null if it is skipped
     * @param omission null if it is declared as removed
     * @param checked the local type, if its elements may have been stored as other classes
     */
    private record Step(
            int target,
            @Nullable FieldConversion conversion,
            @Nullable Omission omission,
            @Nullable DeclaredType checked) {}

    private final Class<?> type;
    private final ClassSchema own;
    private final ClassSchema written;
    private final RegistrationTable table;
    private final List<Step> steps = new ArrayList<>();
    private final List<Incompatibility> incompatibilities = new ArrayList<>();
    private boolean isSame = true;
    private @Nullable String refusal;
    private boolean isNewer;

    private SchemaFieldMapping(Class<?> type, ClassSchema own, ClassSchema written, RegistrationTable table) {
        this.type = type;
        this.own = own;
        this.written = written;
        this.table = table;
    }

    /**
     * Creates the plan for objects of {@code type}.
     *
     * @param own the local schema of the class
     * @param written the writer's schema; null if the writer had none for this id
     */
    static SchemaFieldMapping of(
            Class<?> type, ClassSchema own, @Nullable ClassSchema written, RegistrationTable table) {
        SchemaFieldMapping plan = new SchemaFieldMapping(type, own, written == null ? own : written, table);
        if (written == null || (written.form() != own.form() && !(hasFields(own) && hasFields(written)))) {
            plan.add(Kind.UNREADABLE, "", plan.wrongClassMessage());
        } else if (!own.equals(written)) {
            plan.isNewer = written.version() > own.version();
            ClassVersions.refusal(type, own, written).ifPresent(text -> plan.add(Kind.UNREADABLE, "", text));
            plan.mapFields();
        }
        return plan;
    }

    private static boolean hasFields(ClassSchema schema) {
        return schema.form() == ClassSchema.Form.RECORD || schema.form() == ClassSchema.Form.FIELDS;
    }

    /** Returns whether the data has exactly the fields of the local class, in the same order and encoding. */
    boolean isSame() {
        return isSame;
    }

    ClassSchema written() {
        return written;
    }

    List<Incompatibility> incompatibilities() {
        return incompatibilities;
    }

    /** Throws if the data is incompatible or ambiguous. */
    void requireReadable() {
        if (refusal != null) {
            throw isNewer
                    ? new UnknownTypeException(Omission.ofAnything(refusal), refusal)
                    : new KryoException(refusal);
        }
    }

    /** Returns the index of the local field for the {@code i}th written one, or {@link #SKIPPED}. */
    int target(int i) {
        return isSame ? i : steps.get(i).target;
    }

    /** Reads the number of components, if a record has written the object, and checks it. */
    void readHeader(Input input) {
        if (written.form() == ClassSchema.Form.RECORD) {
            int count = input.readVarInt(true);
            if (count != written.parts().size()) {
                throw new KryoException("A " + type.getName() + " has " + Integer.toUnsignedString(count)
                        + " components, but its schema has " + written.parts().size() + ".");
            }
        }
    }

    /** Returns whether the serializer of the local field can read the {@code i}th written one by itself. */
    boolean isUnchanged(int i) {
        FieldSchema stored = written.parts().get(i);
        Step step = steps.get(i);
        return step.conversion != null
                && step.conversion.fit() == FieldConversion.Fit.ALL
                && !step.conversion.isNumeric()
                && step.checked == null
                && stored.kind() == own.parts().get(step.target).kind();
    }

    /**
     * Reads the {@code i}th written field for its {@linkplain #target target}; or skips it, if that loses no value.
     *
     * @return for a skipped field, its schema; or null if it had its default
     */
    @Nullable
    Object read(int i, UittoKryo kryo, Input input) {
        FieldSchema stored = written.parts().get(i);
        Step step = steps.get(i);
        if (step.conversion == null && step.omission == null) {
            return kryo.skipper().skip(kryo, input, stored) ? null : stored;
        } else if (step.conversion == null) {
            if (!kryo.skipper().skipUnused(kryo, input, written, stored)) {
                throw new UnknownTypeException(Objects.requireNonNull(step.omission), unknownFieldMessage(stored));
            }
            return null;
        }
        Object value = RecordField.read(stored.kind(), kryo, input);
        if (!step.conversion.accepts(value) || (step.checked != null && !step.checked.isInstance(value))) {
            throw new UnknownTypeException(
                    Objects.requireNonNull(step.omission),
                    retypedMessage(stored, own.parts().get(step.target))
                            + (value == null ? " The stored null" : " The stored value")
                            + " does not fit. Restore the type; if it is new, update this node.");
        }
        return step.conversion.apply(value);
    }

    private void mapFields() {
        FieldMatching matching = new FieldMatching(own, written);
        for (String name : matching.ambiguousNames()) {
            add(
                    Kind.UNREADABLE,
                    name,
                    "The name " + name + " has belonged to two components of " + type.getName()
                            + ", and it is unclear which one is meant. Keep @Formerly on components that have exchanged their names,"
                            + " and give a former name to only one component.");
        }
        List<FieldSchema> gone = new ArrayList<>();
        isSame = own.form() == written.form()
                && own.parts().size() == written.parts().size();
        for (int i = 0; i < written.parts().size(); i++) {
            FieldSchema stored = written.parts().get(i);
            int target = matching.target(i);
            if (target != SKIPPED) {
                addConversion(stored, target);
            } else if (own.removed().contains(stored.name())) {
                steps.add(new Step(SKIPPED, null, null, null));
            } else {
                steps.add(new Step(SKIPPED, null, omissionOf(stored), null));
                gone.add(stored);
            }
            isSame &= target == i && isUnchanged(i);
        }
        List<FieldSchema> added = addedFields(matching);
        gone.forEach(stored -> addUnknown(stored, added));
        if (!gone.isEmpty()
                && !added.isEmpty()
                && steps.stream().allMatch(step -> step.target == SKIPPED)
                && (refusal == null || own.form() != written.form())) {
            add(Kind.UNREADABLE, "", wrongClassMessage());
        }
    }

    private void addConversion(FieldSchema stored, int target) {
        FieldSchema local = own.parts().get(target);
        FieldConversion conversion =
                FieldConversion.of(stored, local, fieldOf(local).getType(), table);
        DeclaredType declared = DeclaredType.of(fieldOf(local).getGenericType());
        boolean checksElements = !declared.arguments().isEmpty()
                && !Arrays.equals(
                        stored.declaredIds().toArray(), local.declaredIds().toArray());
        steps.add(new Step(
                target,
                conversion,
                new Omission(
                        own.id(), local.name(), "a value that does not fit " + local.name() + " of " + type.getName()),
                checksElements ? declared : null));
        String remedy = " Restore its type, and add a component with a new name instead.";
        if (conversion.fit() == FieldConversion.Fit.NONE) {
            add(Kind.UNREADABLE, local.name(), retypedMessage(stored, local) + remedy);
        } else if (conversion.fit() == FieldConversion.Fit.SOME) {
            add(
                    Kind.SOME_VALUES,
                    local.name(),
                    retypedMessage(stored, local) + " Values that do not fit are refused." + remedy);
        }
    }

    /** A field that reuses a name goes by that of the renamed field, because the versions that lack it also have the reused name. */
    private Omission omissionOf(FieldSchema stored) {
        return written.parts().stream()
                .filter(other -> !other.equals(stored) && other.formerNames().contains(stored.name()))
                .findFirst()
                .map(renamed ->
                        new Omission(own.id(), renamed.name(), "the new " + stored.name() + " of " + type.getName()))
                .orElseGet(() -> Omission.ofPart(own.id(), type, stored.name()));
    }

    /** Returns the local fields that the writer neither had nor declared {@link Removed}, and records the latter. */
    private List<FieldSchema> addedFields(FieldMatching matching) {
        List<FieldSchema> added = new ArrayList<>();
        for (int i = 0; i < own.parts().size(); i++) {
            FieldSchema local = own.parts().get(i);
            if (matching.isStored(i)) {
                continue;
            }
            if (!written.removed().contains(local.name())) {
                added.add(local);
            } else if (!own.removed().contains(local.name())) {
                add(Kind.DROPPED_FIELD, local.name(), FieldRemovals.missingField(type.getName(), local.name()));
            }
        }
        return added;
    }

    private void addUnknown(FieldSchema stored, List<FieldSchema> added) {
        Optional<FieldSchema> similar =
                added.stream().filter(local -> mayBeRenamed(stored, local)).findFirst();
        add(
                similar.isPresent() ? Kind.UNREADABLE : Kind.UNKNOWN_FIELD,
                stored.name(),
                "The component " + stored.name() + " (" + stored.describe(table) + ") of " + type.getName()
                        + " no longer exists"
                        + similar.map(local -> ", and " + local.name() + " is new")
                                .orElse("")
                        + ". If it was renamed, annotate "
                        + similar.map(FieldSchema::name).orElse("the new one")
                        + " with @Formerly(\"" + stored.name() + "\"); if not, annotate " + type.getSimpleName()
                        + " with @Removed(\"" + stored.name() + "\").");
    }

    private String unknownFieldMessage(FieldSchema stored) {
        return "The data has a value in the field " + stored.name() + ", which " + type.getName()
                + " lacks in this process. Deploy a release that has the field. To discard its values, annotate "
                + type.getSimpleName() + " with @Removed(\"" + stored.name() + "\").";
    }

    private boolean mayBeRenamed(FieldSchema stored, FieldSchema local) {
        Class<?> from = stored.valueClass(table);
        Class<?> to = local.valueClass(table);
        return local.isCompatibleWith(stored, table)
                || (from != null
                        && to != null
                        && (FieldConversion.widens(from, to) || (from == to && stored.kind() != local.kind())));
    }

    /** Returns a local field. A superclass may have another field with the same name. */
    private Field fieldOf(FieldSchema local) {
        return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .flatMap(holder -> Stream.of(holder.getDeclaredFields()))
                .filter(field -> field.getName().equals(local.name()) && !Modifier.isStatic(field.getModifiers()))
                .max(Comparator.comparing(field -> local.equals(NamedFieldSerializer.schemaOf(field, table))))
                .orElseThrow();
    }

    private void add(Kind kind, String part, String text) {
        incompatibilities.add(new Incompatibility(kind, written.id(), part, text));
        if (kind.refusesAll()) {
            refusal = refusal == null ? text : refusal + " " + text;
        }
    }

    private String retypedMessage(FieldSchema stored, FieldSchema local) {
        return "The component " + local.name() + " of " + type.getName()
                + " has another type here than where it was written: "
                + (local.declaredIds().count() == 1 && local.declaredId() == FieldSchema.ANY_CLASS
                        ? fieldOf(local).getType().getSimpleName()
                        : local.describe(table))
                + ", not " + stored.describe(table) + ".";
    }

    private String wrongClassMessage() {
        if (own.isNamed()) {
            return "The data written under the name of " + type.getName()
                    + " belongs to another class, or another kind of class."
                    + " If classes were renamed, annotate each with @Formerly and its old name; if not, restore the class, and give the"
                    + " new one another name.";
        }
        return "The data written under the id " + own.id() + " is not a " + type.getName()
                + ". Give that id back to its original class, and " + type.getName()
                + " another one, in uitto.kryo.registrations.";
    }
}
