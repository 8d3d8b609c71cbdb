package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.ConstantNames;

/**
 * Serializes an enum constant by name. Kryo's default is the ordinal, which silently changes its meaning when a
 * constant is inserted. The schema lists the {@linkplain ConstantNames renamed constants}, so older versions read them too.
 */
@SuppressWarnings("ReferenceEquality") // A plan is cached for as long as the writer's schema is the same.
final class EnumByNameSerializer<E extends Enum<E>> extends ImmutableSerializer<E> {
    private final Class<E> type;
    private final int id;
    private final ConstantNames names;
    private final SchemaCollector collector;
    private final SchemaCollector.Handle handle;
    private final ReadContext context;
    private final ReadPlanCache plans;

    /** The constants of data without a schema, by their present and former names. */
    private final Map<String, E> byName = new HashMap<>();

    /** The constants that were read with {@link #latestPlan}, by their stored names. */
    private final Map<String, E> resolved = new HashMap<>();

    private @Nullable SchemaFieldMapping latestPlan;

    EnumByNameSerializer(Class<E> type, UittoKryo kryo) {
        this.type = type;
        this.id = kryo.schemas().idOf(type);
        this.names = namesOf(type);
        this.collector = kryo.collector();
        this.context = kryo.readContext();
        ClassSchema schema = kryo.schemas().local(type, ClassSchema.Form.CONSTANT, List.of());
        this.handle = new SchemaCollector.Handle(schema);
        this.plans = kryo.newPlans(type, schema);
        names.formerNames().forEach((name, formerNames) -> {
            E constant = Enum.valueOf(type, name);
            byName.put(name, constant);
            formerNames.forEach(former -> byName.putIfAbsent(former, constant));
        });
    }

    /** Returns all constants of an enum of Java or Scala. */
    static ConstantNames namesOf(Class<?> type) {
        Map<String, List<String>> formerNames = new TreeMap<>();
        if (type.isEnum()) {
            Stream.of(type.getDeclaredFields())
                    .filter(Field::isEnumConstant)
                    .forEach(field -> formerNames.put(field.getName(), NamedFieldSerializer.formerNames(field)));
        } else {
            ScalaClasses.constantsOf(type).keySet().stream()
                    .filter(name -> !name.isEmpty())
                    .forEach(name -> formerNames.put(name, List.of()));
        }
        return new ConstantNames(formerNames);
    }

    /** Returns the error message for a stored name that means no constant of {@code type}. */
    static String describeUnknown(Class<?> type, String name, ConstantNames writer) {
        ConstantNames own = namesOf(type);
        Optional<String> renamed = own.lostRename(name, writer);
        if (renamed.isPresent()) {
            return "The name " + name + " has belonged to two constants of " + type.getName() + ". Keep @Formerly(\""
                    + name + "\") on " + renamed.get() + ", which tells them apart.";
        } else if (own.formerNames().values().stream()
                        .filter(former -> former.contains(name))
                        .count()
                > 1) {
            return "Several constants of " + type.getName() + " have the former name " + name
                    + ". Give it to only one.";
        } else if (own.formerNames().containsKey(name)) {
            return "The stored constant " + name + " of " + type.getName()
                    + " is a new one that reuses this name: update this node.";
        } else if (!type.isEnum()) {
            return type.getName() + " has no case " + name + " on this node. If it was renamed or removed, put it"
                    + " back; if it is new, update this node.";
        }
        return type.getName() + " has no constant " + name + " on this node. If it was renamed,"
                + " annotate it with @Formerly(\"" + name + "\"); if it was removed, put it back, or"
                + " annotate the one that replaces it; if it is new, update this node.";
    }

    @Override
    public void write(Kryo kryo, Output output, E constant) {
        collector.collect(handle);
        output.writeString(constant.name());
    }

    @Override
    public E read(Kryo kryo, Input input, Class<? extends E> same) {
        SchemaFieldMapping plan = plans.next();
        if (plan != null && plan != latestPlan) {
            latestPlan = plan;
            resolved.clear();
        }
        String name = String.valueOf(input.readString());
        E constant = (plan == null ? byName : resolved).get(name);
        if (constant == null) {
            ConstantNames writer = plan == null ? names : ConstantNames.in(plan.written());
            constant = Enum.valueOf(
                    type,
                    names.resolve(name, writer)
                            .orElseThrow(() -> new UnknownTypeException(
                                    Omission.ofPart(id, type, name), describeUnknown(type, name, writer))));
            resolved.put(name, constant);
        }
        if (!constant.name().equals(name)) {
            context.reportOtherVersion(type);
        }
        return constant;
    }
}
