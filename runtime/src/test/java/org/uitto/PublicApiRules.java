package org.uitto;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMembers;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.junit.ArchTest;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.internal.testing.ApiList;

/** Checks the list of API types. {@code ReleasedApiTest} in the samples compares them with the last release. */
class PublicApiRules {
    private static Set<JavaClass> apiTypes(JavaClasses all) throws IOException {
        ApiList list = ApiList.read();
        return all.stream()
                .filter(type -> isVisible(type.getModifiers()) && !isInternal(type) && list.covers(type.getName()))
                .collect(Collectors.toSet());
    }

    /** Returns the source files of a listed type. Some belong to modules above this one. */
    private static List<Path> sourcesOf(String type) throws IOException {
        return Pattern.compile("<module>(.+)</module>")
                .matcher(Files.readString(Path.of("../pom.xml")))
                .results()
                .map(module -> Path.of("..", module.group(1), "src/main/java", type.replace('.', '/') + ".java"))
                .filter(Files::exists)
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
                        : Stream.of(((JavaField) member).getType()));
        return Stream.concat(supertypes, inMembers)
                .flatMap(each -> each.getAllInvolvedRawTypes().stream())
                .map(JavaClass::getBaseComponentType)
                .filter(each -> isVisible(each.getModifiers()))
                .collect(Collectors.toSet());
    }

    /** Returns the members that belong to the API. */
    private static Stream<JavaMember> members(JavaClass type) {
        return type.getMembers().stream()
                .filter(member -> isVisible(member.getModifiers())
                        && !member.getModifiers().contains(JavaModifier.SYNTHETIC)
                        && !member.isAnnotatedWith(InternalApi.class));
    }

    @ArchTest
    static void theListNamesOnlyExistingTypesThatAreNotInternal(JavaClasses all) throws IOException {
        List<String> wrong = new ArrayList<>();
        for (String type : ApiList.read().types()) {
            if (sourcesOf(type).isEmpty()
                    || type.contains(".internal.")
                    || (all.contain(type) && isInternal(all.get(type)))) {
                wrong.add(type);
            }
        }

        assertEquals(List.of(), wrong, "remove these from runtime/api.txt");
    }

    /** A supertype with {@code @InternalApi} is hidden from the Javadoc, and no program needs to name it. */
    @ArchTest
    static void theListHasEveryTypeThatItsSignaturesNeed(JavaClasses all) throws IOException {
        Set<JavaClass> api = apiTypes(all);

        assertEquals(
                List.of(),
                api.stream()
                        .flatMap(type -> referencedTypes(type).stream()
                                .filter(used -> used.getName().startsWith("org.uitto.") && !api.contains(used))
                                .filter(used -> !(isInternal(used) && type.isAssignableTo(used.getName())))
                                .map(used -> used.getName() + " in " + type.getSimpleName()))
                        .sorted()
                        .toList(),
                "add these types to runtime/api.txt, or take them out of the signatures");
    }

    /** The plugins that settings name are exempt. */
    @ArchTest
    static void everyOtherPublicTypeBesideTheApiIsMarkedAsInternal(JavaClasses all) throws IOException {
        Set<JavaClass> api = apiTypes(all);
        Set<String> packages = api.stream().map(JavaClass::getPackageName).collect(Collectors.toSet());
        String settings = ConfigFactory.parseResources("reference.conf").root().render(ConfigRenderOptions.concise());

        List<String> unmarked = all.stream()
                .filter(type -> type.isTopLevelClass()
                        && type.getModifiers().contains(JavaModifier.PUBLIC)
                        && packages.contains(type.getPackageName())
                        && !api.contains(type)
                        && !type.isAnnotatedWith(InternalApi.class)
                        && !settings.contains('"' + type.getName() + '"'))
                .map(JavaClass::getName)
                .sorted()
                .toList();

        assertEquals(List.of(), unmarked, "move these to an internal package, or add them to runtime/api.txt");
    }

    /** A method that overrides a deprecated one of Pekko must repeat the annotation. */
    @ArchTest
    static void nothingIsDeprecated(JavaClasses all) {
        noClasses().should().beAnnotatedWith(Deprecated.class).check(all);
        noMembers()
                .that()
                .areDeclaredInClassesThat(not(assignableTo(resideInAPackage("org.apache.pekko.."))))
                .should()
                .beAnnotatedWith(Deprecated.class)
                .check(all);
    }

    @ArchTest
    static void theJavadocHidesInternalMembers(JavaClasses all) throws IOException {
        Pattern shown = Pattern.compile("(?m)^ +@InternalApi");
        List<Path> offenders = new ArrayList<>();
        for (String type : ApiList.read().types()) {
            for (Path file : sourcesOf(type)) {
                if (shown.matcher(Files.readString(file).replaceAll("@hidden\\s+\\*/(\\s+@.*)+", ""))
                        .find()) {
                    offenders.add(file);
                }
            }
        }

        assertEquals(List.of(), offenders, "end the Javadoc of each @InternalApi member with the tag @hidden");
    }
}
