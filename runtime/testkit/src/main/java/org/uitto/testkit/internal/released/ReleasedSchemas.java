package org.uitto.testkit.internal.released;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.typesafe.config.ConfigException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.RecordAnalysis;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.ConstantNames;
import org.uitto.kryo.internal.schema.FieldMatching;
import org.uitto.kryo.internal.schema.FieldSchema;
import org.uitto.kryo.internal.schema.Incompatibility;
import org.uitto.kryo.internal.schema.RegisteredType;

/**
 * Describes classes as lines of text, and compares such lines with the present classes. The line of a Kryo class is {@code kryo
 * NAME(FIELDS) SCHEMA}. The hexadecimal schema and the {@link FieldClasses} after it are compared; the fields are for reviewers.
 */
public final class ReleasedSchemas {
    private static final Pattern KRYO_LINE = Pattern.compile("kryo ([^\\s(]+)\\(.*\\) (\\p{XDigit}+)((?:,\\S+)?)");

    private final KryoCodec codec;
    private final JacksonSchemas jackson;
    private final AddedFieldCheck addedFields;

    private record KryoLine(int number, String name, ClassSchema schema, String fieldClasses) {}

    /** Creates the comparison; {@code examples} are valid values, which supply arguments for the constructors of their classes. */
    public ReleasedSchemas(ClassicActorSystemProvider system, Collection<Object> examples) {
        this.addedFields = new AddedFieldCheck(examples);
        this.codec = KryoCodec.get(system);
        this.jackson = new JacksonSchemas((ExtendedActorSystem) system.classicSystem(), addedFields);
    }

    public static boolean isSchema(String line) {
        return KRYO_LINE.matcher(line).matches()
                || JacksonSchemas.LINE.matcher(line).matches();
    }

    /** Returns the sorted lines of the classes that {@code roots} lead to, without those that {@code recorded} has. */
    public List<String> newLines(List<Class<?>> roots, Collection<String> recorded) {
        Set<String> lines = new TreeSet<>();
        for (Class<?> root : roots) {
            List<String> found = StoredClasses.of(root, type -> schemaOf(type).isPresent()).stream()
                    .flatMap(type -> Stream.concat(
                            schemaOf(type).map(schema -> lineOf(type, schema)).stream(), jackson.lineOf(type).stream()))
                    .toList();
            if (found.isEmpty()) {
                throw new IllegalArgumentException(
                        root.getName() + " leads to no class that Kryo or Jackson serializes field by field."
                                + " Pass a behavior, or its commands, events and state. Pass bindings that are not in application.conf to config(...),"
                                + " and check the classes of other serializers with value(...).");
            }
            lines.addAll(found);
        }
        Set<String> known = recorded.stream().map(ReleasedSchemas::contentOf).collect(Collectors.toSet());
        return lines.stream().filter(line -> !known.contains(contentOf(line))).toList();
    }

    /** Describes the renames in {@code newLines} that the earlier releases may be unable to read. */
    public List<String> renamesIn(List<String> newLines, Collection<String> recorded) {
        return newLines.stream()
                .map(JacksonSchemas.LINE::matcher)
                .filter(Matcher::matches)
                .flatMap(line -> jackson.renamesIn(line, recorded).stream())
                .toList();
    }

    private static String contentOf(String line) {
        Matcher kryo = KRYO_LINE.matcher(line);
        return kryo.matches() ? kryo.group(2) + kryo.group(3) : line;
    }

    private Optional<ClassSchema> schemaOf(Class<?> type) {
        return Optional.ofNullable(codec.registrations().find(type))
                .filter(registered -> registered.id() >= RegisteredType.FIRST_USER_ID && registered.type() == type)
                .map(registered -> codec.describe(registered.id()));
    }

    private String lineOf(Class<?> type, ClassSchema schema) {
        List<String> parts =
                new ArrayList<>(ConstantNames.in(schema).formerNames().keySet());
        schema.parts().forEach(field -> parts.add(field.describe(codec.registrations()) + " " + field.name()));
        Output output = new Output(256, -1);
        schema.write(output);
        return "kryo " + KryoCodec.firstNameOf(type) + "(" + String.join(", ", parts)
                + (schema.version() == 1 ? "" : "; version " + schema.version()) + ") "
                + HexFormat.of().formatHex(output.toBytes())
                + fieldClassesOf(type).describe();
    }

    private FieldClasses fieldClassesOf(Class<?> type) {
        return new FieldClasses(type, each -> schemaOf(each).isPresent());
    }

    /** Returns all incompatibilities of the present classes with {@code lines}, which are given by their numbers. */
    public List<String> problemsOf(Map<Integer, String> lines) {
        List<String> problems = new ArrayList<>();
        List<KryoLine> ofKryo = new ArrayList<>();
        lines.forEach((number, line) -> {
            Matcher kryo = KRYO_LINE.matcher(line);
            Matcher other = JacksonSchemas.LINE.matcher(line);
            try {
                if (kryo.matches()) {
                    ofKryo.add(new KryoLine(
                            number,
                            kryo.group(1),
                            ClassSchema.read(new Input(HexFormat.of().parseHex(kryo.group(2)))),
                            kryo.group(3)));
                } else if (other.matches()) {
                    jackson.problemOf(other).ifPresent(text -> problems.add("Line " + number + ": " + text));
                }
            } catch (KryoException | IllegalArgumentException | ConfigException e) {
                problems.add("Line " + number + " cannot be checked. If it was edited, restore it: " + e.getMessage());
            }
        });
        Set<Integer> unneeded = classesOfRemovedFields(ofKryo);
        for (Incompatibility found :
                codec.incompatibilities(ofKryo.stream().map(KryoLine::schema).toList())) {
            if (unneeded.contains(found.classId())) {
                continue;
            }
            problems.add(describe(
                    found,
                    ofKryo.stream()
                            .filter(line -> line.schema.id() == found.classId())
                            .toList()));
        }
        for (KryoLine line : ofKryo) {
            ClassSchema own = codec.describe(line.schema.id());
            if (own != null) {
                narrowedFields(line, own, ofKryo).forEach(text -> problems.add("Line " + line.number + ": " + text));
                changedConstants(line, own).forEach(text -> problems.add("Line " + line.number + ": " + text));
                refusedDefaults(line, own).ifPresent(text -> problems.add("Line " + line.number + ": " + text));
            }
        }
        return problems;
    }

    private Optional<String> refusedDefaults(KryoLine line, ClassSchema own) {
        FieldMatching matching = new FieldMatching(own, line.schema);
        List<String> added = IntStream.range(0, own.parts().size())
                .filter(i -> !matching.isStored(i))
                .mapToObj(i -> own.parts().get(i).name())
                .toList();
        return addedFields.problemOf(
                Objects.requireNonNull(codec.registrations().byId(own.id())).type(),
                component -> added.contains(component.getName()));
    }

    /** A release without a field drops its constant, and relies on the class to restore it. */
    private List<String> changedConstants(KryoLine line, ClassSchema own) {
        Class<?> type =
                Objects.requireNonNull(codec.registrations().byId(own.id())).type();
        FieldMatching matching = new FieldMatching(own, line.schema);
        List<String> problems = new ArrayList<>();
        for (int i = 0; i < line.schema.parts().size(); i++) {
            byte[] released = line.schema.constantOf(line.schema.parts().get(i)).orElse(null);
            if (released != null && matching.target(i) != FieldMatching.NONE) {
                FieldSchema field = own.parts().get(matching.target(i));
                if (own.constantOf(field)
                        .map(constant -> !Arrays.equals(constant, released))
                        .orElseGet(() -> type.isRecord() && RecordAnalysis.keepsComponents(type))) {
                    problems.add("The default of " + field.name() + " in " + line.name
                            + " has changed, so data without that field would get another value. Restore the constant,"
                            + " and pass the new value where you create the object.");
                }
            }
        }
        return problems;
    }

    /** Returns the ids of the deleted classes that only removed fields have held. A schema does not name those in an array or a sealed family. */
    private Set<Integer> classesOfRemovedFields(List<KryoLine> lines) {
        Set<Integer> found = new HashSet<>();
        for (int before = -1; before != found.size(); ) {
            before = found.size();
            Set<String> skipped = new HashSet<>();
            Set<String> read = new HashSet<>();
            for (KryoLine line : lines) {
                ClassSchema own = codec.describe(line.schema.id());
                for (int i = 0;
                        i < line.schema.parts().size() && (own != null || found.contains(line.schema.id()));
                        i++) {
                    boolean isRead = own != null && new FieldMatching(own, line.schema).target(i) != FieldMatching.NONE;
                    FieldClasses.namesIn(
                                    line.fieldClasses,
                                    line.schema.parts().get(i).name())
                            .forEach((isRead ? read : skipped)::add);
                }
            }
            skipped.removeAll(read);
            lines.stream()
                    .filter(line ->
                            !codec.knows(line.schema.id()) && skipped.contains(FieldClasses.plainName(line.name)))
                    .forEach(line -> found.add(line.schema.id()));
        }
        return found;
    }

    /** Returns whether a line is of one of {@code classes}, which reads different values of it as equal ones. */
    private boolean mergesValues(KryoLine line, Set<Class<?>> classes) {
        ClassSchema own = codec.describe(line.schema.id());
        if (own == null
                || !classes.contains(
                        Objects.requireNonNull(codec.registrations().byId(own.id()))
                                .type())) {
            return false;
        }
        ConstantNames stored = ConstantNames.in(line.schema);
        List<String> constants = stored.formerNames().keySet().stream()
                .flatMap(name -> ConstantNames.in(own).resolve(name, stored).stream())
                .toList();
        FieldMatching matching = new FieldMatching(own, line.schema);
        return Set.copyOf(constants).size() < constants.size()
                || IntStream.range(0, line.schema.parts().size())
                        .anyMatch(i -> matching.target(i) == FieldMatching.NONE);
    }

    /** Returns the changes of types that the comparison of the schemas does not find. */
    private List<String> narrowedFields(KryoLine line, ClassSchema own, List<KryoLine> all) {
        FieldClasses classes = fieldClassesOf(
                Objects.requireNonNull(codec.registrations().byId(own.id())).type());
        List<String> reported = codec.incompatibilities(List.of(line.schema)).stream()
                .map(Incompatibility::part)
                .toList();
        FieldMatching matching = new FieldMatching(own, line.schema);
        List<String> problems = new ArrayList<>();
        for (int i = 0; i < line.schema.parts().size(); i++) {
            String field = matching.target(i) == FieldMatching.NONE
                    ? null
                    : own.parts().get(matching.target(i)).name();
            if (field != null && !reported.contains(field)) {
                problems.addAll(classes.problemsOf(
                        line.fieldClasses, line.schema.parts().get(i).name(), field));
                Set<Class<?>> keys = classes.keyClassesOf(field);
                all.stream()
                        .filter(key -> mergesValues(key, keys))
                        .forEach(key -> problems.add(
                                "Keys of the map in " + field + " of " + line.name + " may become equal, because "
                                        + key.name + " has lost a field or a constant since line " + key.number
                                        + ". Keep it while such maps are stored."));
            }
        }
        return problems;
    }

    /** Adds the lines that cause an incompatibility, and the name of an unknown class, of which a node has only the hash. */
    private String describe(Incompatibility found, List<KryoLine> versions) {
        List<KryoLine> causes = versions.stream()
                .filter(line -> codec.incompatibilities(List.of(line.schema)).stream()
                        .anyMatch(alone -> alone.text().equals(found.text())))
                .toList();
        String name = versions.getFirst().name;
        return (causes.isEmpty() ? versions : causes)
                        .stream().map(line -> "" + line.number).collect(Collectors.joining(", ", "Line ", ": "))
                + (codec.knows(found.classId())
                        ? found.text()
                        : name + " is missing. " + found.text().replace("its.old.Name", name));
    }
}
