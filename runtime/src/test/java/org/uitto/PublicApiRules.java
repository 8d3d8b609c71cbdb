package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.junit.ArchTest;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.io.File;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.damage.DamagedSnapshot;
import org.uitto.internal.testing.NestedModules;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;

/**
 * Checks the public API: the types in the Javadoc and all types that are reachable from their public signatures.
 * {@code ReleasedApiTest} in the samples compares it with the releases.
 */
class PublicApiRules {

    private static final List<String> ENGINE_PREFIXES = List.of(
            "org.uitto.core.",
            "org.uitto.node.",
            "org.uitto.wire.",
            "org.uitto.pieces.",
            "org.uitto.reach.",
            "org.uitto.settings.DatabaseSettings",
            "org.uitto.settings.Finding",
            "org.uitto.settings.SettingsReview",
            "org.uitto.log.store.");

    private static Set<JavaClass> apiTypes(JavaClasses all) throws Exception {
        Set<String> documented = documentedTypes(all);
        Set<JavaClass> api = new TreeSet<>(Comparator.comparing(JavaClass::getName));
        Deque<JavaClass> next = new ArrayDeque<>();
        all.stream()
                .filter(type -> isVisible(type.getModifiers())
                        && !isInternal(type)
                        && documented.contains(type.getName().replaceFirst("\\$.*", "")))
                .forEach(next::add);
        while (!next.isEmpty()) {
            JavaClass type = next.remove();
            if (type.getPackageName().startsWith("org.uitto") && api.add(type)) {
                next.addAll(referencedTypes(type));
            }
        }
        return api;
    }

    private static Set<String> documentedTypes(JavaClasses all) throws Exception {
        Set<String> documented = new TreeSet<>(documentedTypes(all, "persistence", "persistence"));
        for (String nested : NestedModules.FOLDERS) {
            documented.addAll(documentedTypes(all, "runtime", nested));
        }
        return documented;
    }

    /** Returns the public types of {@code folder} that the {@code pom.xml} of {@code module} includes in its Javadoc. */
    private static Set<String> documentedTypes(JavaClasses all, String module, String folder) throws Exception {
        Document pom = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(Path.of("..", module, "pom.xml").toFile());
        List<PathMatcher> includes = patterns(pom.getElementsByTagName("include"));
        List<PathMatcher> excludes = patterns(pom.getElementsByTagName("exclude"));
        Path sources = Path.of("..", folder, "src", "main", "java");
        try (Stream<Path> files = Files.walk(sources)) {
            return files.map(sources::relativize)
                    .filter(file -> includes.stream().anyMatch(pattern -> pattern.matches(file)))
                    .filter(file -> excludes.stream().noneMatch(pattern -> pattern.matches(file)))
                    .map(file -> file.toString().replace(".java", "").replace(File.separatorChar, '.'))
                    .filter(name -> all.contain(name) && isVisible(all.get(name).getModifiers()))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private static List<PathMatcher> patterns(NodeList elements) {
        return IntStream.range(0, elements.getLength())
                .mapToObj(i -> FileSystems.getDefault()
                        .getPathMatcher("glob:" + elements.item(i).getTextContent()))
                .toList();
    }

    private static boolean isInternal(JavaClass type) {
        return type.isAnnotatedWith(InternalApi.class)
                || type.getEnclosingClass().filter(PublicApiRules::isInternal).isPresent();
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

    @ArchTest
    static void thePublicApiExposesNoEngineType(JavaClasses all) throws Exception {
        assertEquals(
                List.of(),
                apiTypes(all).stream()
                        .map(JavaClass::getName)
                        .filter(name -> name.contains(".internal.")
                                || ENGINE_PREFIXES.stream().anyMatch(name::startsWith))
                        .toList());
    }

    @ArchTest
    static void recordsUseOnlyThePublicApi(JavaClasses all) throws Exception {
        Set<JavaClass> api = apiTypes(all);
        Set<JavaClass> own = all.getPackage("org.uitto.entity.records").getClasses();

        assertEquals(
                List.of(),
                own.stream()
                        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                        .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                        .filter(used ->
                                used.getName().startsWith("org.uitto.") && !own.contains(used) && !api.contains(used))
                        .toList());
        assertEquals(
                List.of(),
                own.stream()
                        .flatMap(type -> type.getAccessesFromSelf().stream())
                        .filter(access -> access.getTarget().isAnnotatedWith(InternalApi.class))
                        .toList());
    }

    /** Exceptions, deprecated types and the plugins that settings name are exempt. */
    @ArchTest
    static void everyOtherPublicTypeIsMarkedAsInternal(JavaClasses all) throws Exception {
        Set<JavaClass> api = apiTypes(all);
        String settings = ConfigFactory.parseResources("reference.conf").root().render(ConfigRenderOptions.concise());

        List<String> unmarked = all.stream()
                .filter(type -> type.isTopLevelClass()
                        && type.getModifiers().contains(JavaModifier.PUBLIC)
                        && !type.getName().contains(".internal.")
                        && !api.contains(type)
                        && !type.isAssignableTo(Exception.class)
                        && !type.isEquivalentTo(DamagedSnapshot.class)
                        && !type.isAnnotatedWith(Deprecated.class)
                        && !type.isAnnotatedWith(InternalApi.class)
                        && !settings.contains('"' + type.getName() + '"'))
                .map(JavaClass::getName)
                .sorted()
                .toList();

        assertEquals(List.of(), unmarked, "move these to an internal package, or add them to the Javadoc in pom.xml");
    }

    @ArchTest
    static void theJavadocHidesInternalMembers(JavaClasses all) throws Exception {
        Pattern shown = Pattern.compile("(?m)^ +@InternalApi");
        List<Path> offenders = new ArrayList<>();
        for (String type : documentedTypes(all)) {
            for (String module : NestedModules.and("persistence")) {
                Path file = Path.of("..", module, "src/main/java", type.replace('.', '/') + ".java");
                String source = Files.exists(file) ? Files.readString(file) : "";
                if (shown.matcher(source.replaceAll("@hidden\\s+\\*/(\\s+@.*)+", ""))
                        .find()) {
                    offenders.add(file);
                }
            }
        }

        assertEquals(List.of(), offenders, "end the Javadoc of each @InternalApi member with the tag @hidden");
    }

    @ArchTest
    static void theJavadocCoversExactlyThePublicApi(JavaClasses all) throws Exception {
        Set<String> documented = documentedTypes(all);
        Set<String> missing = apiTypes(all).stream()
                .filter(JavaClass::isTopLevelClass)
                .map(JavaClass::getName)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> surplus = new TreeSet<>(documented);
        surplus.removeAll(missing);
        missing.removeAll(documented);

        assertEquals(
                List.of(Set.of(), Set.of()),
                List.of(missing, surplus),
                "[missing from, surplus in] sourceFileIncludes in the modules' pom.xml");
    }
}
