package org.uitto.entity.internal.table;

import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Indexed;
import org.uitto.entity.References;
import org.uitto.entity.Table;
import org.uitto.entity.Unique;
import org.uitto.entity.UniqueKey;
import org.uitto.entity.View;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.PrivateAccess;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.replicated.InvalidArgumentException;
import org.uitto.text.internal.NameSuggester;

/** The declarations in the annotations of one {@link Table}. Immutable. */
public final class TableModel {
    private static final ClassValue<TableModel> MODELS = new ClassValue<>() {
        @Override
        protected TableModel computeValue(Class<?> type) {
            return new TableModel(type);
        }
    };

    private final Class<?> type;
    private final EntityTypeKey<?> key;
    private final Map<String, TableField> fields = new LinkedHashMap<>();

    // By their first fields.
    private final Map<TableField, TableKey.Index> indexes = new LinkedHashMap<>();
    private final Map<TableField, TableKey.Constraint> constraints = new LinkedHashMap<>();
    private final Map<TableField, Unique<?>> uniques = new LinkedHashMap<>();

    private final List<Reference> references = new ArrayList<>();

    private TableModel(Class<?> type) {
        this.type = type;
        this.key = keyOf(type);
        fieldsOf(type).forEach(field -> fields.put(field.name(), field));
        fields.values().forEach(this::declare);
    }

    /** Throws an {@link IllegalArgumentException} if the class is no table, or its annotations are invalid. Initializes no class. */
    public static TableModel of(Class<?> type) {
        return MODELS.get(type);
    }

    /** Searches the class path for the table with a name. Throws an {@link IllegalArgumentException} if it has several. */
    public static Optional<TableModel> named(String name, ClassLoader loader) {
        return ClassPathIndex.tablesOf(loader).stream()
                .filter(type -> nameOf(type).equals(name))
                .reduce((one, other) -> {
                    throw sameName(one, other);
                })
                .map(TableModel::of);
    }

    static IllegalArgumentException sameName(Class<?> one, Class<?> other) {
        return new IllegalArgumentException("The tables " + one.getName() + " and " + other.getName()
                + " are both named " + nameOf(one) + ". Give one of them another name, with @Table(\"Name\").");
    }

    public static boolean isTable(Class<?> type) {
        return type.isAnnotationPresent(Table.class);
    }

    private static String nameOf(Class<?> type) {
        String name = Objects.requireNonNull(type.getAnnotation(Table.class)).value();
        return name.isEmpty() ? type.getSimpleName() : name;
    }

    static EntityTypeKey<?> keyOf(Class<?> type) {
        Table table = type.getAnnotation(Table.class);
        if (table == null) {
            throw new IllegalArgumentException(type.getName() + " is no table. Annotate it with @Table.");
        }
        String firstName = KryoCodec.firstNameOf(type);
        if (table.value().isEmpty() && !firstName.replaceFirst(".*[.$]", "").equals(type.getSimpleName())) {
            throw new IllegalArgumentException("The table " + type.getName() + " was renamed from " + firstName
                    + ", and would lose its records with its default name. Pass the name that it had to @Table.");
        }
        return new EntityTypeKey<>(nameOf(type));
    }

    /** Scala puts the annotations of a field on the parameter of the constructor. */
    private static List<TableField> fieldsOf(Class<?> type) {
        if (type.getTypeParameters().length > 0
                || Modifier.isAbstract(type.getModifiers())
                || !(type.isRecord() || scala.Product.class.isAssignableFrom(type))) {
            throw new IllegalArgumentException(
                    "The table " + type.getName() + " must be a record or a case class, without type parameters.");
        }
        Map<String, FieldModel> byName = ClassModel.of(type).fields().stream()
                .collect(Collectors.toMap(FieldModel::name, field -> field, (own, _) -> own));
        if (type.isRecord()) {
            return Stream.of(type.getRecordComponents())
                    .map(each -> new TableField(
                            type, Objects.requireNonNull(byName.get(each.getName())), each, each.getGenericType()))
                    .toList();
        }
        Constructor<?> primary = Stream.of(type.getDeclaredConstructors())
                .filter(each -> Stream.of(each.getParameters()).allMatch(one -> byName.containsKey(one.getName())))
                .max(Comparator.comparingInt(Constructor::getParameterCount))
                .orElseThrow(
                        () -> new IllegalArgumentException(
                                "The table " + type.getName()
                                        + " has a parameter that is no field. Declare the case class at the top level or in an object."));
        return Stream.of(primary.getParameters())
                .map(each -> new TableField(
                        type, Objects.requireNonNull(byName.get(each.getName())), each, each.getParameterizedType()))
                .toList();
    }

    private void declare(TableField field) {
        Optional<Indexed> indexed = field.annotation(Indexed.class);
        Optional<References> reference = field.annotation(References.class);
        if (indexed.isPresent() || reference.isPresent()) {
            TableKey.Index index = TableKey.Index.of(
                    key,
                    with(field, indexed.map(Indexed::then).orElse(new String[0])),
                    indexed.map(Indexed::version).orElse(1));
            indexes.put(field, index);
            reference.ifPresent(declared -> references.add(Reference.of(key, field, declared, index.view())));
        }
        field.annotation(UniqueKey.class).ifPresent(declared -> {
            TableKey.Constraint constraint = TableKey.Constraint.of(with(field, declared.with()), declared);
            constraints.put(field, constraint);
            uniques.put(field, constraint.toUnique(key));
        });
    }

    private List<TableField> with(TableField first, String[] others) {
        return Stream.concat(Stream.of(first), Stream.of(others).map(this::field))
                .toList();
    }

    public Class<?> type() {
        return type;
    }

    public EntityTypeKey<?> key() {
        return key;
    }

    /** Returns a field, or throws an {@link IllegalArgumentException}. */
    public TableField field(String name) {
        TableField field = fields.get(name);
        if (field == null) {
            throw new InvalidArgumentException("The table " + type.getName() + " has no field \"" + name + "\", only "
                    + fields.keySet() + "." + NameSuggester.didYouMean(name, fields.keySet()));
        }
        return field;
    }

    boolean hasField(String name) {
        return fields.containsKey(name);
    }

    TableKey.Index indexOf(TableField field) {
        return require(
                indexes.get(field),
                field,
                "has no index. Annotate it with @Indexed" + (uniques.containsKey(field) ? ", or use findBy." : "."));
    }

    TableKey.Constraint constraintOf(TableField field) {
        return require(
                constraints.get(field), field, "starts no unique key. Annotate it with @UniqueKey, or use listBy.");
    }

    Unique<?> uniqueOf(TableField field) {
        var _ = constraintOf(field);
        return Objects.requireNonNull(uniques.get(field));
    }

    private static <K> K require(@Nullable K found, TableField field, String predicate) {
        if (found == null) {
            throw new InvalidArgumentException("The field " + field + " " + predicate);
        }
        return found;
    }

    /** Returns the indexes and unique keys of its annotations. */
    public List<TableKey> keys() {
        return Stream.<TableKey>concat(indexes.values().stream(), constraints.values().stream())
                .toList();
    }

    /** Returns the references to its parents. */
    public List<Reference> references() {
        return List.copyOf(references);
    }

    /** Returns the views of its annotations and of its constants. Initializes the class. */
    public View<?, ?>[] views() {
        return Stream.concat(indexes.values().stream().map(TableKey.Index::view), constants(View.class))
                .toArray(View<?, ?>[]::new);
    }

    /** Like {@link #views}, for the unique constraints. */
    public Unique<?>[] uniques() {
        return Stream.concat(uniques.values().stream(), constants(Unique.class)).toArray(Unique<?>[]::new);
    }

    /** Reads the static fields with a type, and those of Scala's companion object. */
    private <C> Stream<C> constants(Class<C> kind) {
        Object companion = type.isRecord() ? null : companion();
        return Stream.concat(
                        Stream.of(type.getDeclaredFields()).filter(field -> Modifier.isStatic(field.getModifiers())),
                        Stream.ofNullable(companion)
                                .flatMap(own -> Stream.of(own.getClass().getDeclaredFields())))
                .filter(field -> field.getType() == kind)
                .map(field -> {
                    try {
                        PrivateAccess.open(field);
                        return kind.cast(Objects.requireNonNull(
                                field.get(companion), () -> field + " is null. Make it a final field or a plain val"));
                    } catch (IllegalAccessException e) {
                        throw new IllegalStateException("Cannot read " + field, e);
                    }
                })
                .distinct();
    }

    private @Nullable Object companion() {
        try {
            return ScalaClasses.moduleOf(Class.forName(type.getName() + "$", true, type.getClassLoader()));
        } catch (ClassNotFoundException _) {
            return null;
        }
    }
}
