package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.apache.pekko.annotation.InternalApi;
import org.junit.jupiter.api.Test;
import org.uitto.damage.DamagedSnapshot;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;

/**
 * Checks the public API: the entry points and all types that are reachable from their public signatures. No part of it
 * may be removed, and it must not expose an engine type.
 *
 * <p>Run with {@code -Duitto.write-docs=true} to regenerate the list after additions to the API.
 */
class PublicApiTest {
    private static final Path API_LIST = Path.of("src/test/resources/org/uitto/users-side.txt");

    /** The entry points of the public API. A name that ends with a dot is a package, without its internal types. */
    private static final List<String> ENTRY_POINTS = List.of(
            "org.uitto.Raft",
            "org.uitto.ReplicatedActor",
            "org.uitto.InvalidSettings",
            "org.uitto.RoleChanged",
            "org.uitto.replicated.ReplicatedBehavior",
            "org.uitto.replicated.EventSourcedBehaviorWithEnforcedReplies",
            "org.uitto.replicated.state.",
            "org.uitto.replicated.ReplicatedFlow",
            "org.uitto.replicated.ReplicationException",
            "org.uitto.replicated.ReplicaSignal",
            "org.uitto.replicated.Rehearsal",
            "org.uitto.replicated.Immutable",
            "org.uitto.replicated.LineageAware",
            "org.uitto.replicated.MemoryLimitAware",
            "org.uitto.replicated.MemoryLimitExempt",
            "org.uitto.backup.BackupChain",
            "org.uitto.backup.Restore",
            "org.uitto.backup.UnusableBackupException",
            "org.uitto.entity.",
            "org.uitto.entity.ImportedState",
            "org.uitto.events.",
            "org.uitto.projection.",
            "org.uitto.query.ReplicatedOffset",
            "org.uitto.query.javadsl.",
            "org.uitto.query.scaladsl.",
            "org.uitto.journal.query.javadsl.",
            "org.uitto.journal.query.scaladsl.",
            "org.uitto.daemon.",
            "org.uitto.scaladsl.",
            "org.uitto.testkit.persistence.",
            "org.uitto.health.",
            "org.uitto.lease.Leases",
            "org.uitto.lease.ReplicatedLease",
            "org.uitto.metrics.UittoMetrics",
            "org.uitto.tracing.UittoTracing",
            "org.uitto.testkit.ReleasedValues",
            "org.uitto.testkit.ReplicatedBehaviorTestKit",
            "org.uitto.testkit.ReplicatedTestKit",
            "org.uitto.testkit.Models",
            "org.uitto.testkit.TestKitFailure",
            "org.uitto.embedded.EmbeddedStores",
            "org.uitto.kryo.Formerly",
            "org.uitto.kryo.Removed",
            "org.uitto.kryo.KryoSerializable",
            "org.uitto.kryo.KryoRegistrar",
            "org.uitto.kryo.KryoSerializationException",
            "org.uitto.kryo.UnreadableBytesException",
            "org.uitto.kryo.UnregisteredClassException",
            "org.uitto.kryo.UnwritableObjectException",
            "org.uitto.journal.segment.JournalDamagedException",
            "org.uitto.journal.segment.JournalException",
            "org.uitto.journal.segment.JournalFullException",
            "org.uitto.journal.segment.JournalLatchedException",
            "org.uitto.journal.segment.JournalRefusedException",
            "org.uitto.journal.segment.RecordTooLargeException",
            "org.uitto.journal.segment.SequenceConflictException",
            "org.uitto.journal.segment.JournalInspection",
            "org.uitto.journal.segment.JournalRepair",
            "org.uitto.loop.EventLoopExecutor",
            "org.uitto.tls.NodeKeys");

    private static final List<String> ENGINE_PACKAGES = List.of(
            "org.uitto.core.",
            "org.uitto.node.",
            "org.uitto.wire.",
            "org.uitto.pieces.",
            "org.uitto.reach.",
            "org.uitto.settings.",
            "org.uitto.log.store.");

    private static final JavaClasses ALL_CLASSES =
            new ClassFileImporter().withImportOption(new DoNotIncludeTests()).importPackages("org.uitto");

    private static final Set<JavaClass> API_TYPES = reachableTypes();

    private static Set<JavaClass> reachableTypes() {
        Set<JavaClass> reached = new TreeSet<>((one, other) -> one.getName().compareTo(other.getName()));
        Deque<JavaClass> next = new ArrayDeque<>();
        ALL_CLASSES.stream()
                .filter(type -> isVisible(type.getModifiers())
                        && ENTRY_POINTS.stream().anyMatch(entryPoint -> matchesEntryPoint(entryPoint, type)))
                .forEach(next::add);
        while (!next.isEmpty()) {
            JavaClass type = next.remove();
            if (type.getPackageName().startsWith("org.uitto") && reached.add(type)) {
                next.addAll(referencedTypes(type));
            }
        }
        return reached;
    }

    /** Returns the public types that the {@code pom.xml} of {@code module} includes in its Javadoc. */
    private static Set<String> documentedTypes(String module) throws Exception {
        Document pom = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(Path.of("..", module, "pom.xml").toFile());
        List<PathMatcher> includes = patterns(pom.getElementsByTagName("include"));
        List<PathMatcher> excludes = patterns(pom.getElementsByTagName("exclude"));
        Path sources = Path.of("..", module, "src", "main", "java");
        try (Stream<Path> files = Files.walk(sources)) {
            return files.map(sources::relativize)
                    .filter(file -> includes.stream().anyMatch(pattern -> pattern.matches(file)))
                    .filter(file -> excludes.stream().noneMatch(pattern -> pattern.matches(file)))
                    .map(file -> file.toString().replace(".java", "").replace(File.separatorChar, '.'))
                    .filter(name -> ALL_CLASSES.contain(name)
                            && isVisible(ALL_CLASSES.get(name).getModifiers()))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private static List<PathMatcher> patterns(NodeList elements) {
        return IntStream.range(0, elements.getLength())
                .mapToObj(i -> FileSystems.getDefault()
                        .getPathMatcher("glob:" + elements.item(i).getTextContent()))
                .toList();
    }

    private static boolean matchesEntryPoint(String entryPoint, JavaClass type) {
        return entryPoint.endsWith(".")
                ? type.getName().startsWith(entryPoint) && !isInternal(type)
                : type.getName().equals(entryPoint);
    }

    private static boolean isInternal(JavaClass type) {
        return type.isAnnotatedWith(InternalApi.class)
                || type.getEnclosingClass().filter(PublicApiTest::isInternal).isPresent();
    }

    private static boolean isVisible(Set<JavaModifier> modifiers) {
        return modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED);
    }

    /** Returns the visible types in the supertypes and member signatures of {@code type}. */
    private static Set<JavaClass> referencedTypes(JavaClass type) {
        Stream<JavaType> supertypes =
                Stream.concat(type.getSuperclass().stream().map(JavaType.class::cast), type.getInterfaces().stream());
        Stream<JavaType> inMembers = members(type)
                .flatMap(member -> member instanceof JavaCodeUnit unit
                        ? Stream.concat(Stream.of(unit.getReturnType()), unit.getParameterTypes().stream())
                        : Stream.of(member.getOwner()));
        return Stream.concat(supertypes, inMembers)
                .flatMap(each -> each.getAllInvolvedRawTypes().stream())
                .map(JavaClass::getBaseComponentType)
                .filter(each -> isVisible(each.getModifiers()))
                .collect(Collectors.toSet());
    }

    /**
     * Returns the members whose signatures extend the API. Deprecated members must be kept, but their types are not
     * followed.
     */
    private static Stream<JavaMember> members(JavaClass type) {
        return type.getMembers().stream()
                .filter(member -> isVisible(member.getModifiers())
                        && !member.getModifiers().contains(JavaModifier.SYNTHETIC)
                        && !member.isAnnotatedWith(Deprecated.class)
                        && !member.isAnnotatedWith(InternalApi.class));
    }

    private static Set<String> signatures(Collection<JavaClass> types) {
        Set<String> signatures = new TreeSet<>();
        for (JavaClass type : types) {
            signatures.add(type.getName());
            type.getMembers().stream()
                    .filter(member -> isVisible(member.getModifiers())
                            && !member.getModifiers().contains(JavaModifier.SYNTHETIC)
                            && !member.isAnnotatedWith(InternalApi.class))
                    .forEach(member -> signatures.add(member.getFullName() + " "
                            + (member instanceof JavaCodeUnit unit
                                    ? unit.getRawReturnType().getName()
                                    : "")));
        }
        return signatures.stream().map(String::strip).collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void nothingIsRemovedFromThePublicApi() throws IOException {
        Set<String> present = signatures(API_TYPES);
        if (Boolean.getBoolean("uitto.write-docs")) {
            Files.writeString(API_LIST, String.join("\n", present) + "\n", StandardCharsets.UTF_8);
        }
        Set<String> removed = new TreeSet<>(Files.readAllLines(API_LIST, StandardCharsets.UTF_8));
        removed.removeAll(present);
        assertEquals(Set.of(), removed, "these were removed from the public API: restore and deprecate them");
    }

    @Test
    void thePublicApiExposesNoEngineType() {
        assertEquals(
                List.of(),
                API_TYPES.stream()
                        .map(JavaClass::getName)
                        .filter(name -> name.contains(".internal.")
                                || ENGINE_PACKAGES.stream().anyMatch(name::startsWith))
                        .toList());
    }

    /** Exceptions, deprecated types and the plugins that settings name are exempt. */
    @Test
    void everyOtherPublicTypeIsMarkedAsInternal() throws IOException {
        String settings = Files.readString(Path.of("src/main/resources/reference.conf"))
                + Files.readString(Path.of("../persistence/src/main/resources/reference.conf"));

        List<String> unmarked = ALL_CLASSES.stream()
                .filter(type -> type.isTopLevelClass()
                        && type.getModifiers().contains(JavaModifier.PUBLIC)
                        && !type.getName().contains(".internal.")
                        && !API_TYPES.contains(type)
                        && !type.isAssignableTo(Exception.class)
                        && !type.isEquivalentTo(DamagedSnapshot.class)
                        && !type.isAnnotatedWith(Deprecated.class)
                        && !type.isAnnotatedWith(InternalApi.class)
                        && !settings.contains('"' + type.getName() + '"'))
                .map(JavaClass::getName)
                .sorted()
                .toList();

        assertEquals(List.of(), unmarked, "move these to an internal package, or annotate them with @InternalApi");
    }

    @Test
    void theJavadocCoversExactlyThePublicApi() throws Exception {
        Set<String> documentedTypes = documentedTypes("persistence");
        documentedTypes.addAll(documentedTypes("runtime"));

        Set<String> missing = API_TYPES.stream()
                .filter(JavaClass::isTopLevelClass)
                .map(JavaClass::getName)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> surplus = new TreeSet<>(documentedTypes);
        surplus.removeAll(missing);
        missing.removeAll(documentedTypes);

        assertEquals(
                List.of(Set.of(), Set.of()),
                List.of(missing, surplus),
                "[missing from, surplus in] sourceFileIncludes in the modules' pom.xml");
    }
}
