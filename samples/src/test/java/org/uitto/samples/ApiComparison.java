package org.uitto.samples;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiMethod;
import japicmp.model.JApiParameter;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javassist.CtClass;
import javassist.CtMember;
import javassist.Modifier;
import javassist.NotFoundException;
import org.apache.pekko.annotation.InternalApi;

/** Compares API types on two class paths, with japicmp. It ignores what was deprecated or internal in the old version. */
final class ApiComparison {
    private static final Pattern UITTO_TYPE = Pattern.compile("org/uitto/[\\w/$]+");

    /** These are harmless for a type that programs could neither extend nor instantiate. */
    private static final Set<JApiCompatibilityChangeType> AFFECTS_SUBTYPES = Set.of(
            JApiCompatibilityChangeType.CLASS_NOW_ABSTRACT,
            JApiCompatibilityChangeType.METHOD_NOW_ABSTRACT,
            JApiCompatibilityChangeType.METHOD_ABSTRACT_NOW_DEFAULT,
            JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_TO_CLASS,
            JApiCompatibilityChangeType.METHOD_ADDED_TO_INTERFACE);

    private final Predicate<String> isCovered;
    private final List<JApiClass> types;

    /** @param isCovered selects the types to compare, by name */
    ApiComparison(List<String> oldPath, List<String> newPath, Predicate<String> isCovered) throws IOException {
        this.isCovered = isCovered;
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setNoAnnotations(true);
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(oldPath);
        options.setNewClassPath(newPath);
        this.types = new JarArchiveComparator(options).compare(archiveOf(oldPath), archiveOf(newPath));
    }

    /** Returns the changes after which a program for the old version no longer links or compiles. */
    Set<String> incompatibilities() {
        Set<String> found = new TreeSet<>();
        for (JApiClass type : types) {
            type.getOldClass()
                    .filter(this::isAccessible)
                    .ifPresent(old -> partsOf(type)
                            .forEach((part, name) -> incompatibilitiesOf(part)
                                    .filter(change -> !AFFECTS_SUBTYPES.contains(change) || isOpen(old))
                                    .forEach(change -> found.add(old.getName() + name + ": " + change))));
        }
        return found;
    }

    private Stream<JApiCompatibilityChangeType> incompatibilitiesOf(JApiCompatibility part) {
        if (part instanceof JApiMethod method && isRemoved(method)) {
            return Stream.of(JApiCompatibilityChangeType.METHOD_REMOVED);
        }
        boolean isReportedForSuperclass = part instanceof JApiClass type
                && type.getSuperclass()
                        .getOldSuperclass()
                        .filter(this::isAccessible)
                        .isPresent();
        return part.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .map(JApiCompatibilityChange::getType)
                .filter(change ->
                        change != JApiCompatibilityChangeType.METHOD_REMOVED_IN_SUPERCLASS || !isReportedForSuperclass);
    }

    /** japicmp reports an overriding method only for its supertype, which may be internal. */
    private static boolean isRemoved(JApiMethod method) {
        return method.getNewMethod().isEmpty()
                && !List.of(method.getjApiClass().getNewClass().orElseThrow().getMethods())
                        .contains(method.getOldMethod().orElseThrow());
    }

    /** Returns the type, its supertypes and its members, each with the text that follows the type's name. */
    private Map<JApiCompatibility, String> partsOf(JApiClass type) {
        Map<JApiCompatibility, String> parts = new LinkedHashMap<>(Map.of(type, ""));
        if (type.getNewClass().isPresent()) {
            type.getSuperclass()
                    .getOldSuperclass()
                    .filter(this::isAccessible)
                    .ifPresent(parent -> parts.put(type.getSuperclass(), " extends " + parent.getName()));
            type.getInterfaces().stream()
                    .filter(parent -> isAccessible(parent.getCtClass()))
                    .forEach(parent -> parts.put(parent, " implements " + parent.getFullyQualifiedName()));
            type.getFields().stream()
                    .filter(field -> field.getOldFieldOptional().stream().allMatch(this::isUsable))
                    .forEach(field -> parts.put(field, "." + field.getName()));
            type.getConstructors().stream()
                    .filter(constructor ->
                            constructor.getOldConstructor().stream().allMatch(this::isUsable))
                    .forEach(constructor -> parts.put(constructor, parametersOf(constructor)));
            type.getMethods().stream()
                    .filter(method -> method.getOldMethod().stream().allMatch(this::isUsable))
                    .forEach(method -> parts.put(
                            method,
                            "." + method.getName() + (method.getOldMethod().isPresent() ? parametersOf(method) : "")));
        }
        return parts;
    }

    private static String parametersOf(JApiBehavior member) {
        return member.getParameters().stream().map(JApiParameter::getType).collect(Collectors.joining(", ", "(", ")"));
    }

    private boolean isOpen(CtClass type) {
        return type.isInterface()
                ? type.getAttribute("PermittedSubclasses") == null
                        && Stream.of(type.getDeclaredMethods())
                                .filter(method -> Modifier.isAbstract(method.getModifiers()))
                                .allMatch(this::isUsable)
                : Stream.of(type.getConstructors()).anyMatch(this::isUsable);
    }

    /** Returns whether a program can use {@code member} without an internal type. */
    private boolean isUsable(CtMember member) {
        return isVisible(member.getModifiers())
                && !member.hasAnnotation(Deprecated.class)
                && !member.hasAnnotation(InternalApi.class)
                && UITTO_TYPE
                        .matcher(member.getSignature())
                        .results()
                        .allMatch(type -> isCovered.test(type.group().replace('/', '.')));
    }

    private boolean isAccessible(CtClass type) {
        return (!type.getName().startsWith("org.uitto.") || isCovered.test(type.getName()))
                && withEnclosing(type)
                        .allMatch(each -> isVisible(each.getModifiers()) && !each.hasAnnotation(InternalApi.class));
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static Stream<CtClass> withEnclosing(CtClass type) {
        try {
            return Stream.concat(
                    Stream.of(type), Stream.ofNullable(type.getDeclaringClass()).flatMap(ApiComparison::withEnclosing));
        } catch (NotFoundException e) {
            throw new IllegalStateException("The class that encloses " + type.getName() + " is missing", e);
        }
    }

    /** Packs the covered classes, because japicmp reads no directories, and would parse all libraries of a runnable jar. */
    private JApiCmpArchive archiveOf(List<String> classPath) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream archive = new ZipOutputStream(bytes)) {
            archive.setLevel(Deflater.NO_COMPRESSION);
            for (Path entry : classPath.stream().map(Path::of).toList()) {
                if (Files.isRegularFile(entry)) {
                    try (FileSystem jar = FileSystems.newFileSystem(entry)) {
                        pack(jar.getPath("/"), archive);
                    }
                } else {
                    pack(entry, archive);
                }
            }
        }
        return new JApiCmpArchive(bytes.toByteArray(), "n.a.", "uitto");
    }

    private void pack(Path root, ZipOutputStream archive) throws IOException {
        if (Files.notExists(root.resolve("org/uitto"))) {
            return;
        }
        try (Stream<Path> files = Files.walk(root.resolve("org/uitto"))) {
            for (Path file : files.toList()) {
                String name = root.relativize(file).toString().replace(File.separatorChar, '/');
                if (name.endsWith(".class")
                        && isCovered.test(name.replace(".class", "").replace('/', '.'))) {
                    archive.putNextEntry(new ZipEntry(name));
                    Files.copy(file, archive);
                }
            }
        }
    }
}
