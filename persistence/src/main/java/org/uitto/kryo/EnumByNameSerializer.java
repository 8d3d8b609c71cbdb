package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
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
import org.slf4j.LoggerFactory;
import org.uitto.kryo.internal.ScalaClasses;
import org.uitto.kryo.internal.release.ClassFacts;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.kryo.internal.release.UnknownTypeException;
import org.uitto.kryo.internal.release.VersionExchange;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.ConstantNames;
import org.uitto.kryo.internal.schema.RegisteredType;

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
    private final ClassFacts facts;
    private final VersionExchange exchange;

    /** The facts that the latest constant was checked against. An event stream may have more than a replica. */
    private ClassFacts visibleFacts;

    /** The error for each constant that has reused a name and has lost the annotation for that, according to {@link #latestFacts}. */
    private final Map<String, String> ambiguous = new HashMap<>();

    private List<String> latestFacts = List.of();

    /** The constants of data without a schema, by their present and former names. */
    private final Map<String, E> byName = new HashMap<>();

    /** The constants that were read with {@link #latestPlan}, by their stored names. */
    private final Map<String, E> resolved = new HashMap<>();

    private @Nullable SchemaFieldMapping latestPlan;
    private boolean hasWarned;

    EnumByNameSerializer(Class<E> type, UittoKryo kryo) {
        this.type = type;
        this.id = kryo.schemas().idOf(type);
        this.names = namesOf(type);
        this.facts = kryo.schemas().versions().facts();
        this.exchange = kryo.schemas().versions().exchange();
        this.visibleFacts = facts;
        this.collector = kryo.collector();
        this.context = kryo.readContext();
        ClassSchema schema = kryo.schemas().local(type, ClassSchema.Form.CONSTANT, List.of());
        this.handle = new SchemaCollector.Handle(schema);
        this.plans = kryo.newPlans(type, schema);
        names.formerNames().forEach((name, formerNames) -> {
            E constant = Enum.valueOf(type, name);
            byName.put(name, constant);
            names.successorsOf(name)
                    .forEach(renamed -> facts.add(ClassFacts.Kind.REUSED_CONSTANT, id + " " + name + " " + renamed));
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
        useFacts(facts);
        requireUnambiguous(constant.name());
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
        useFacts(exchange.visibleTo(context.versionListener()).facts());
        requireUnambiguous(name);
        E constant = (plan == null ? byName : resolved).get(name);
        if (constant == null) {
            ConstantNames writer = plan == null ? names : namesOfWriter(plan.written(), name);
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

    /** Releases before 0.6 preferred a present name to a former one, and their data does not show whether a name was reused. */
    private ConstantNames namesOfWriter(ClassSchema written, String name) {
        ConstantNames writer = ConstantNames.in(written);
        if (id < RegisteredType.FIRST_USER_ID
                || !writer.formerNames().isEmpty()
                || written.removed().contains(ConstantNames.MARKER)
                || !names.formerNames().containsKey(name)) {
            return writer;
        } else if (names.successorsOf(name).isEmpty()) {
            facts.addForStoredData(ClassFacts.Kind.UNIQUE_CONSTANT, id + " " + name);
            return writer;
        } else if (visibleFacts.has(ClassFacts.Kind.UNIQUE_CONSTANT, id + " " + name)) {
            throw new KryoException(
                    "The constant " + name + " of " + type.getName()
                            + " was stored before Uitto 0.6, so its name cannot be reused. Give the new constant another name.");
        } else if (!hasWarned) {
            hasWarned = true;
            LoggerFactory.getLogger(EnumByNameSerializer.class)
                    .warn(
                            "The constant {} of {} was stored before Uitto 0.6. As in those versions, it is read under that name, and not as {}; see \"Steps for older data\" in CHANGELOG.md.",
                            name,
                            type.getName(),
                            names.successorsOf(name));
        }
        return names;
    }

    private void useFacts(ClassFacts visible) {
        if (visible != visibleFacts) {
            visibleFacts = visible;
            latestFacts = List.of();
            ambiguous.clear();
            resolved.clear();
        }
    }

    /** Without the annotation, new values would look like those from before the rename, so they are not written either. */
    private void requireUnambiguous(String name) {
        List<String> known = visibleFacts.known();
        if (known != latestFacts) {
            latestFacts = known;
            for (String fact : visibleFacts.find(ClassFacts.Kind.REUSED_CONSTANT, id + " ")) {
                String[] words = fact.split(" ", 2);
                ConstantNames earlier = new ConstantNames(Map.of(words[1], List.of(words[0])));
                if (names.lostRename(words[0], earlier).isPresent()) {
                    ambiguous.put(words[0], describeUnknown(type, words[0], earlier));
                }
            }
        }
        if (!ambiguous.isEmpty() && ambiguous.containsKey(name)) {
            throw new KryoException(ambiguous.get(name));
        }
    }
}
