package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.properties.CanBeAnnotated;
import com.tngtech.archunit.junit.ArchTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares the first table of runtime/src/test/pekko-internals.md with the bytecode of persistence and runtime. */
class PekkoInternalsRules {
    private static final Path PAGE = Path.of("../runtime/src/test/pekko-internals.md");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern INTERNAL_PACKAGE = Pattern.compile(".*\\.(internal|impl|sysmsg)(\\..*)?");

    /** A row of the table: types or {@code Type.member}s of Pekko, and the classes that use them. */
    private record Row(Set<String> internals, Set<String> users) {}

    @ArchTest
    static void thePageListsEveryUseAndNoOther(JavaClasses classes) throws IOException {
        List<Row> rows = rows();
        Set<String> listed =
                rows.stream().flatMap(row -> row.internals().stream()).collect(Collectors.toSet());
        Set<String> missing = new TreeSet<>();
        Set<String> unused = new TreeSet<>(listed);
        rows.forEach(row -> unused.addAll(row.users()));

        for (JavaClass type : classes) {
            String user = outermost(type).getSimpleName();
            for (String internal : internalsUsedBy(type, listed)) {
                unused.removeAll(List.of(internal, user));
                if (rows.stream()
                        .noneMatch(row -> row.internals().contains(internal)
                                && row.users().contains(user))) {
                    missing.add(user + " uses " + internal);
                }
            }
        }

        assertEquals(List.of(Set.of(), Set.of()), List.of(missing, unused), "[missing from, obsolete in] " + PAGE);
    }

    private static List<Row> rows() throws IOException {
        return Files.readAllLines(PAGE).stream()
                .dropWhile(line -> !line.startsWith("| `"))
                .takeWhile(line -> line.startsWith("| `"))
                .map(line -> line.split("\\|", -1))
                .map(cells -> new Row(codeIn(cells[1]), codeIn(cells[2])))
                .toList();
    }

    private static Set<String> codeIn(String cell) {
        return CODE.matcher(cell).results().map(match -> match.group(1)).collect(Collectors.toSet());
    }

    /** Bytecode does not show {@code private[pekko]}, so an internal without an annotation is known only if it is listed. */
    private static Set<String> internalsUsedBy(JavaClass type, Set<String> listed) {
        Set<String> used = new TreeSet<>();
        type.getDirectDependenciesFromSelf().stream()
                .map(dependency -> outermost(dependency.getTargetClass().getBaseComponentType()))
                .filter(target -> isPekko(target) && isInternal(target, listed))
                .forEach(target -> used.add(nameOf(target)));
        type.getAccessesFromSelf().forEach(access -> {
            JavaClass owner = outermost(access.getTargetOwner());
            String name = nameOf(owner) + "." + access.getName();
            if (isPekko(owner)
                    && !isInternal(owner, listed)
                    && (isMarked(access.getTarget()) || listed.contains(name))) {
                used.add(name);
            }
        });
        return used;
    }

    private static boolean isPekko(JavaClass type) {
        return type.getPackageName().startsWith("org.apache.pekko");
    }

    private static boolean isInternal(JavaClass type, Set<String> listed) {
        return INTERNAL_PACKAGE.matcher(type.getPackageName()).matches()
                || isMarked(type)
                || listed.contains(nameOf(type));
    }

    private static boolean isMarked(CanBeAnnotated element) {
        return element.isAnnotatedWith("org.apache.pekko.annotation.InternalApi")
                || element.isAnnotatedWith("org.apache.pekko.annotation.InternalStableApi");
    }

    private static JavaClass outermost(JavaClass type) {
        return type.getEnclosingClass().map(PekkoInternalsRules::outermost).orElse(type);
    }

    /** Returns the name of the top-level type, without the suffix of a Scala object or its members. */
    private static String nameOf(JavaClass type) {
        // Protobuf and Pekko's API both have a ByteString.
        String prefix = type.getPackageName().contains(".protobufv3.") ? "protobufv3." : "";
        return prefix + type.getName().replaceAll(".*\\.|\\$.*", "");
    }
}
