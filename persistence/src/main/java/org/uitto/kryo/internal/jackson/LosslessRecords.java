package org.uitto.kryo.internal.jackson;

import com.typesafe.config.Config;
import java.io.Serializable;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassFields;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.RecordAnalysis;
import org.uitto.kryo.internal.Reflection;

/**
 * Recognizes the immutable values that Pekko's Jackson serializers read back unchanged, so that no round trip is needed. These are
 * records of numbers, texts, enums, dates and other such records, without annotations, bean methods or computed components, if the
 * mapper has its default settings. The declarations decide that; a value is inspected only for Jackson's limits. Thread-safe.
 */
public final class LosslessRecords {
    private static final String SETUP = "org.apache.pekko.serialization.jackson.JacksonObjectMapperProviderSetup";

    /** The settings that change no value, and the defaults of the others. An application may have a {@code reference.conf} too. */
    private static final Pattern HARMLESS_SETTING =
            Pattern.compile("(.*\\.)?((migrations|compression|buffer-recycler)\\..*"
                    + "|(allowed-class-prefix|whitelist-class-prefix|verbose-debug-logging)=.*"
                    + "|jackson-modules=\\[(\\S+\\.(Pekko\\w*Jackson|ParameterNames|Jdk8|JavaTime|DefaultScala)Module(, )?)*]"
                    + "|max-(nesting-depth|number-length)=1000|max-string-length=20000000|max-name-length=50000"
                    + "|max-(document-length|token-count)=-1|FIELD=ANY|type-in-manifest=on|deserialization-type="
                    + "|(WRITE_(DATES|DURATIONS)_AS_TIMESTAMPS|FAIL_ON_(EMPTY_BEANS|UNKNOWN_PROPERTIES))=off)");

    private static final Pattern HARMLESS_ANNOTATION =
            Pattern.compile("java\\.lang\\..*|org\\.jspecify\\..*|org\\.uitto\\.replicated\\.Immutable");
    private static final Pattern BEAN_METHOD = Pattern.compile("(get|is|set).+");

    /** Far below the lengths that Jackson refuses to read. */
    private static final int MAX_CHARS = 100_000;

    private static final int MAX_DIGITS = 100;

    /** Years outside these bounds are written with a sign. */
    private static final Instant FIRST_INSTANT = Instant.parse("0001-01-01T00:00:00Z");

    private static final Instant LAST_INSTANT = Instant.parse("9999-12-31T00:00:00Z");

    private static final Set<Class<?>> UNLIMITED =
            Set.of(boolean.class, Boolean.class, int.class, Integer.class, long.class, Long.class, UUID.class);
    private static final Set<Class<?>> LIMITED =
            Set.of(double.class, Double.class, String.class, BigDecimal.class, Instant.class, LocalDate.class);

    /**
     * What the declaration of a class proves.
     *
     * @param inspected the fields whose values may exceed a limit, or hold an actor reference
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Proof(boolean isLossless, Field[] inspected) {}

    private static final ClassValue<Proof> PROOFS = new ClassValue<>() {
        @Override
        protected Proof computeValue(Class<?> type) {
            // Pekko takes a name that ends with "$" for that of a Scala singleton.
            return type.isRecord() && !type.getName().endsWith("$") && isLossless(type, new HashSet<>())
                    ? new Proof(
                            true,
                            ClassFields.of(type).stream()
                                    .filter(field -> !UNLIMITED.contains(field.getType())
                                            && !field.getType().isEnum())
                                    .toArray(Field[]::new))
                    : new Proof(false, new Field[0]);
        }
    };

    /** Reveals changes that an application has made to the mapper itself, such as omitting empty values. */
    record Probe(
            @Nullable String text,
            @Nullable Long someNumber,
            @Nullable BigDecimal decimal,
            @Nullable Instant time,
            @Nullable LocalDate date,
            @Nullable Constant constant,
            @Nullable Empty empty) {}

    record Empty() {}

    enum Constant {
        FIRST,
        SECOND;

        @Override
        public String toString() {
            return FIRST.name();
        }
    }

    private final ExtendedActorSystem system;
    private final Map<Serializer, Boolean> isDefault = new ConcurrentHashMap<>();

    /** Creates an instance for the serializers of {@code system}. */
    public LosslessRecords(ExtendedActorSystem system) {
        this.system = system;
    }

    /**
     * Returns true if {@code value} is immutable, and {@code serializer} would certainly read it back as it is.
     *
     * @param allowsRefs whether an actor reference may stay the object that it is
     */
    public boolean includes(Serializer serializer, Object value, boolean allowsRefs) {
        if (!JacksonMapper.isUsedBy(serializer) || !isWithinLimits(value, allowsRefs)) {
            return false;
        }
        Boolean known = isDefault.get(serializer);
        return known != null ? known : isDefault.computeIfAbsent(serializer, this::hasDefaultSettings);
    }

    private static boolean isWithinLimits(Object record, boolean allowsRefs) {
        Proof proof = PROOFS.get(record.getClass());
        for (Field field : proof.inspected) {
            Object part = ClassFields.read(field, record);
            if (part != null && !isPartWithinLimits(part, allowsRefs)) {
                return false;
            }
        }
        return proof.isLossless;
    }

    private static boolean isPartWithinLimits(Object part, boolean allowsRefs) {
        if (part instanceof String text) {
            return text.length() <= MAX_CHARS && !hasSurrogate(text);
        } else if (part instanceof Double number) {
            return Double.isFinite(number); // JSON has no numbers for the others, and drops the bits of a NaN.
        } else if (part instanceof BigDecimal number) {
            return number.getClass() == BigDecimal.class
                    && number.precision() <= MAX_DIGITS
                    && Math.abs((long) number.scale()) <= MAX_DIGITS;
        } else if (part instanceof Instant time) {
            return time.isAfter(FIRST_INSTANT) && time.isBefore(LAST_INSTANT);
        } else if (part instanceof LocalDate date) {
            return date.getYear() >= 1 && date.getYear() <= 9_999;
        }
        return part instanceof ActorRef ? allowsRefs : isWithinLimits(part, allowsRefs);
    }

    /** UTF-8 cannot represent one that is not part of a pair. */
    private static boolean hasSurrogate(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    /** @param enclosing the records under analysis; a recursive one may be nested too deeply */
    private static boolean isLossless(Class<?> type, Set<Class<?>> enclosing) {
        if (UNLIMITED.contains(type) || LIMITED.contains(type) || type == ActorRef.class) {
            return true;
        } else if (type.isEnum()) {
            return isPlain(type, true);
        } else if (!type.isRecord() || !enclosing.add(type)) {
            return false;
        }
        boolean isLossless = isPlain(type, false)
                && type.getDeclaredConstructors().length == 1
                && ClassFields.of(type).size() == type.getRecordComponents().length
                && ClassFields.of(type).stream().allMatch(field -> isLossless(field.getType(), enclosing))
                && RecordAnalysis.keepsComponents(type);
        enclosing.remove(type);
        return isLossless;
    }

    /** Returns whether nothing in a class and its interfaces has a meaning for Jackson. */
    private static boolean isPlain(Class<?> type, boolean isEnum) {
        if (type.isInterface() && ClassPathIndex.isLibraryClass(type)) {
            return type == Serializable.class || type == Comparable.class;
        }
        Stream<Annotation> annotations = Stream.<AnnotatedElement[]>of(
                        new AnnotatedElement[] {type},
                        type.getDeclaredFields(),
                        type.getDeclaredMethods(),
                        type.getDeclaredConstructors())
                .flatMap(Arrays::stream)
                .flatMap(LosslessRecords::annotationsOf);
        return annotations.allMatch(each -> HARMLESS_ANNOTATION
                        .matcher(each.annotationType().getName())
                        .matches())
                && (isEnum
                        || Arrays.stream(type.getDeclaredMethods())
                                .noneMatch(method -> !Modifier.isStatic(method.getModifiers())
                                        && BEAN_METHOD.matcher(method.getName()).matches()))
                && Arrays.stream(type.getInterfaces()).allMatch(each -> isPlain(each, isEnum));
    }

    private static Stream<Annotation> annotationsOf(AnnotatedElement element) {
        Annotation[][] ofParameters =
                element instanceof Executable code ? code.getParameterAnnotations() : new Annotation[0][];
        return Stream.concat(Stream.<Annotation[]>of(element.getAnnotations()), Arrays.stream(ofParameters))
                .flatMap(Arrays::stream);
    }

    private boolean hasDefaultSettings(Serializer serializer) {
        Config settings = system.settings().config().getConfig(JacksonMapper.SETTINGS);
        JacksonMapper mapper = JacksonMapper.of(serializer).orElseThrow();
        try {
            Class<?> setup = Reflection.load(serializer.getClass().getClassLoader(), SETUP);
            return system.settings().setup().get(setup.asSubclass(Setup.class)).isEmpty()
                    && settings.entrySet().stream()
                            .map(entry ->
                                    entry.getKey() + "=" + entry.getValue().unwrapped())
                            .allMatch(HARMLESS_SETTING.asMatchPredicate())
                    && !mapper.hasExtensions()
                    && Stream.of(
                                    new Probe(null, null, null, null, null, null, null),
                                    new Probe(
                                            "",
                                            0L,
                                            new BigDecimal("1.10"),
                                            Instant.ofEpochSecond(1, 1),
                                            LocalDate.of(1, 2, 3),
                                            Constant.SECOND,
                                            new Empty()))
                            .allMatch(probe -> probe.equals(mapper.copyOf(probe)));
        } catch (IllegalStateException e) {
            return false; // The mapper has refused a probe.
        }
    }
}
