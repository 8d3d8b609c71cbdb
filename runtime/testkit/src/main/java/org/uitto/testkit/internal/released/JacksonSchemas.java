package org.uitto.testkit.internal.released;

import com.typesafe.config.Config;
import java.io.NotSerializableException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.uitto.kryo.internal.jackson.JacksonMapper;
import org.uitto.kryo.internal.jackson.JacksonObject;
import org.uitto.kryo.internal.jackson.JacksonStructure;
import scala.collection.immutable.List$;
import scala.reflect.ClassTag$;

/** Writes and checks the lines {@code jackson CLASS#VERSION SERIALIZER-ID STRUCTURE}, by the rules of Pekko's Jackson serializers. */
record JacksonSchemas(ExtendedActorSystem system, AddedFieldCheck addedFields) {
    static final Pattern LINE = Pattern.compile("jackson (\\S+)#(\\d{1,9}) (-?\\d{1,10}) (.+)");

    /** Returns the line of a class; empty unless it is bound to Jackson. */
    Optional<String> lineOf(Class<?> type) {
        return mapperOf(type)
                .map(mapper -> "jackson " + type.getName() + "#"
                        + versionOf(migrationOf(mapper, type.getName()), "currentVersion")
                        + " " + mapper.serializer().identifier() + " "
                        + new JacksonStructure(mapper).describe(type));
    }

    /** Returns a warning for each property of a new line that has another name in the {@code recorded} ones. */
    List<String> renamesIn(Matcher line, Collection<String> recorded) {
        String className = line.group(1);
        List<String> earlier = recorded.stream()
                .filter(each -> each.startsWith("jackson " + className + "#"))
                .toList();
        return load(className)
                .flatMap(type -> mapperOf(type).map(mapper -> new JacksonStructure(mapper).renamedSince(earlier, type)))
                .orElse(List.of())
                .stream()
                .map(name -> className + " now writes a property as \"" + name
                        + "\". Before a rolling update, all nodes and clients need a release with @JsonAlias(\"" + name
                        + "\") on the old property; see docs/reference/class-changes.md.")
                .toList();
    }

    private Optional<JacksonMapper> mapperOf(Class<?> type) {
        try {
            return JacksonMapper.of(SerializationExtension.get(system).serializerFor(type));
        } catch (NotSerializableException _) {
            return Optional.empty();
        }
    }

    /** Returns why the values that a match of {@link #LINE} describes are not read completely. */
    Optional<String> problemOf(Matcher line) {
        String stored = line.group(1);
        int version = Integer.parseInt(line.group(2));
        scala.Option<Serializer> serializer =
                SerializationExtension.get(system).serializerByIdentity().get(Integer.valueOf(line.group(3)));
        JacksonMapper mapper =
                serializer.isEmpty() ? null : JacksonMapper.of(serializer.get()).orElse(null);
        if (mapper == null) {
            return Optional.of(stored + " was written by the Jackson serializer with the id " + line.group(3)
                    + ". Restore it in pekko.actor.serializers.");
        }
        Optional<JacksonObject> migration = migrationOf(mapper, stored);
        if (version > versionOf(migration, "supportedForwardVersion")) {
            return Optional.of(stored + " was released with version " + version
                    + ". Keep its JacksonMigration, with at least that currentVersion.");
        }
        boolean isMigrated = version != versionOf(migration, "currentVersion");
        String name = isMigrated
                ? migration
                        .orElseThrow()
                        .get("transformClassName", version, stored)
                        .toString()
                : stored;
        Class<?> type = load(name).orElse(null);
        String migrate = "let a JacksonMigration for " + stored + " with a currentVersion above " + version;
        if (type == null) {
            return Optional.of(name + " no longer exists. Put it back, or " + migrate
                    + " return its new name from transformClassName.");
        } else if (mapperOf(type).isEmpty()
                && mapper.settings(system).getStringList("allowed-class-prefix").stream()
                        .noneMatch(name::startsWith)) {
            return Optional.of(
                    name
                            + " is no longer bound to Jackson, which therefore refuses it. List it in pekko.serialization.jackson.allowed-class-prefix.");
        }

        if (isMigrated) {
            return Optional.empty();
        }
        List<String> differences = new JacksonStructure(mapper).differences(line.group(4), type);
        return differences.isEmpty()
                ? new JacksonStructure(mapper)
                        .skippedMigration(line.group(4), type)
                        .or(() -> refusedDefaults(mapper, line.group(4), type))
                : Optional.of(
                        String.join("; ", differences)
                                + ". Declare an old name with @JsonAlias, and a removed property with @Removed; or "
                                + migrate
                                + " convert the data. A rolling update then needs two releases; see docs/reference/class-changes.md.");
    }

    /** An annotation of Jackson may select another constructor, name or default, so what has one is not checked. */
    private Optional<String> refusedDefaults(JacksonMapper mapper, String stored, Class<?> type) {
        if (Stream.<Executable>concat(Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
                        .anyMatch(creator -> hasAnnotation(creator, "JsonCreator"))
                || hasAnnotation(type, "JsonDeserialize")) {
            return Optional.empty();
        }
        String present = new JacksonStructure(mapper).describe(type);
        return addedFields.problemOf(type, component -> {
            String property = "\"" + component.getName() + "\":";
            return present.contains(property)
                    && !stored.contains(property)
                    && !hasAnnotation(component.getAccessor(), "Json");
        });
    }

    private static boolean hasAnnotation(AnnotatedElement element, String prefix) {
        return Stream.of(element.getAnnotations())
                .anyMatch(annotation ->
                        annotation.annotationType().getSimpleName().startsWith(prefix));
    }

    private static int versionOf(Optional<JacksonObject> migration, String method) {
        return migration.map(found -> (Integer) found.get(method).value()).orElse(1);
    }

    /** A serializer that writes no class names has its migration for a supertype. */
    private Optional<JacksonObject> migrationOf(JacksonMapper mapper, String className) {
        Config settings = mapper.settings(system);
        return settings.getObject("migrations").unwrapped().entrySet().stream()
                .filter(entry -> entry.getKey().equals(className)
                        || (!settings.getBoolean("type-in-manifest")
                                && load(entry.getKey())
                                        .flatMap(base -> load(className).filter(base::isAssignableFrom))
                                        .isPresent()))
                .findFirst()
                .map(entry -> new JacksonObject(system.dynamicAccess()
                        .createInstanceFor(
                                entry.getValue().toString(), List$.MODULE$.empty(), ClassTag$.MODULE$.AnyRef())
                        .get()));
    }

    private Optional<Class<?>> load(String name) {
        try {
            return Optional.of(Class.forName(name, false, system.dynamicAccess().classLoader()));
        } catch (ClassNotFoundException _) {
            return Optional.empty();
        }
    }
}
