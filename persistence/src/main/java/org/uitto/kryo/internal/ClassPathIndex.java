package org.uitto.kryo.internal;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.slf4j.LoggerFactory;

/**
 * The class hierarchy of an application, read once from the directories and jars of its class loaders, including nested jars such as
 * those of Spring Boot. Reading loads no class. Thread-safe.
 *
 * <p>The internal classes of Uitto's modules would be most of the work, and none of them is identified by name. So they only count
 * in the checksum, unless another class extends them.
 */
public final class ClassPathIndex {
    /** The packages of common libraries, which are skipped to keep the start fast. */
    private static final Pattern LIBRARIES =
            Pattern.compile("(?:META-INF|javax?|jakarta|jdk|sun|scala|dotty|kotlinx?|reactor"
                    + "|ch/qos|net/bytebuddy|software/amazon|com/(?:amazonaws|esotericsoftware|fasterxml|github/benmanes|mysql|sun|tngtech"
                    + "|typesafe|google/(?:api|common|gson|protobuf))|io/(?:aeron|grpc|micrometer|netty|opentelemetry|vavr|vertx)"
                    + "|org/(?:agrona|aspectj|assertj|bouncycastle|eclipse/jetty|h2|hibernate|jooq|junit|mockito|pcollections|postgresql"
                    + "|rocksdb|scalatest|slf4j|springframework|apache/(?:catalina|commons|coyote|hc|http|logging|pekko|tomcat))"
                    + "|tools/jackson)/");

    /** A file that Uitto's modules have, and their test classes do not. */
    private static final String MODULE_MARKER = "reference.conf";

    /** The annotation that makes a class serializable. It belongs to a later module. */
    private static final String TABLE = "org.uitto.entity.Table";

    private static final String TABLE_DESCRIPTOR = "L" + TABLE.replace('.', '/') + ";";

    private static final Map<ClassLoader, ClassPathIndex> BY_LOADER = new WeakHashMap<>();

    private final Map<String, List<String>> directSubtypes = new HashMap<>();
    private final Set<String> visited = new HashSet<>();
    private final Set<String> indexed = new HashSet<>();
    private long checksum;
    private boolean isComplete = true;

    private ClassPathIndex(ClassLoader loader) {
        if (loader instanceof URLClassLoader listed) {
            List.of(listed.getURLs()).forEach(this::addUrl);
        } else if (loader.equals(ClassLoader.getSystemClassLoader())) {
            for (String property : List.of("java.class.path", "jdk.module.path")) {
                for (String element : System.getProperty(property, "").split(File.pathSeparator, 0)) {
                    if (!element.isEmpty()) {
                        addElement(new File(element));
                    }
                }
            }
        } else {
            isComplete = false;
        }
        addSkippedSupertypes(loader);
    }

    /** Returns whether a class belongs to the JDK or to a well-known library. */
    public static boolean isLibraryClass(Class<?> type) {
        return ClassModel.isJdk(type) || isLibraryPath(type.getName().replace('.', '/'));
    }

    /** Returns whether the classes next to {@code type} are certain to be found, without searching for them. */
    public static boolean lists(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        // An empty element means the working directory, which is rarely intended and may be the whole file system.
        boolean isClassPathListed = !List.of(
                        System.getProperty("java.class.path", "").split(File.pathSeparator, -1))
                .contains("");
        return !isLibraryClass(type)
                && !type.getModule().isNamed()
                && (loader instanceof URLClassLoader
                        || (ClassLoader.getSystemClassLoader().equals(loader) && isClassPathListed));
    }

    private static boolean isLibraryPath(String path) {
        return LIBRARIES.matcher(path).lookingAt();
    }

    private static boolean isInternalPath(String path) {
        return path.startsWith("org/uitto/") && path.contains("/internal/");
    }

    /** Loads, without initializing them, the direct and indirect subtypes of {@code base} that {@code loader} can list. */
    public static List<Class<?>> subtypesOf(Class<?> base, ClassLoader loader) {
        List<Class<?>> found = load(base.getName(), loader);
        found.removeIf(type -> !base.isAssignableFrom(type));
        return found;
    }

    /** Like {@link #subtypesOf}, for the classes that are annotated as tables. */
    public static List<Class<?>> tablesOf(ClassLoader loader) {
        return load(TABLE, loader).stream().filter(ClassPathIndex::isTable).toList();
    }

    /** Returns whether a class is annotated as a table. */
    public static boolean isTable(Class<?> type) {
        return !ClassModel.isJdk(type)
                && Stream.of(type.getDeclaredAnnotations())
                        .anyMatch(each -> each.annotationType().getName().equals(TABLE));
    }

    private static List<Class<?>> load(String base, ClassLoader loader) {
        List<ClassPathIndex> indexes = indexesOf(loader);
        Set<String> names = new LinkedHashSet<>();
        for (Deque<String> next = new ArrayDeque<>(List.of(base)); !next.isEmpty(); ) {
            String name = next.remove();
            indexes.stream()
                    .flatMap(index -> index.directSubtypes.getOrDefault(name, List.of()).stream())
                    .filter(names::add)
                    .forEach(next::add);
        }
        List<Class<?>> found = new ArrayList<>();
        for (String name : names) {
            try {
                found.add(Class.forName(name, false, loader));
            } catch (ClassNotFoundException | LinkageError _) {
                // It needs an absent library, so no value has this class.
            }
        }
        return found;
    }

    /** Returns a checksum of the application's class files; empty if some cannot be listed. */
    public static OptionalLong checksumOf(ClassLoader loader) {
        List<ClassPathIndex> indexes = indexesOf(loader);
        return indexes.stream().allMatch(index -> index.isComplete)
                ? OptionalLong.of(
                        indexes.stream().mapToLong(index -> index.checksum).sum())
                : OptionalLong.empty();
    }

    private static synchronized List<ClassPathIndex> indexesOf(ClassLoader loader) {
        List<ClassPathIndex> indexes = new ArrayList<>();
        for (ClassLoader each = loader;
                each != null && !each.equals(ClassLoader.getPlatformClassLoader());
                each = each.getParent()) {
            indexes.add(BY_LOADER.computeIfAbsent(each, ClassPathIndex::new));
        }
        return indexes;
    }

    private void addUrl(URL url) {
        try {
            if (url.getProtocol().equals("file")) {
                addElement(fileOf(url));
            } else if (url.getProtocol().equals("jar") && url.openConnection() instanceof JarURLConnection nested) {
                addEntries(nested.getJarFile()); // The class loader shares this jar, so it stays open.
            } else {
                isComplete = false;
            }
        } catch (IOException e) {
            onUnreadable(url, e);
        }
    }

    private static File fileOf(URL url) {
        try {
            return new File(url.toURI());
        } catch (URISyntaxException | IllegalArgumentException _) {
            return new File(url.getPath()); // Class loaders also accept paths that are not encoded.
        }
    }

    private void addElement(File element) {
        addFile(element, "", new File(element, MODULE_MARKER).isFile());
    }

    /** @param path the file's path below an element of the class path; empty for the element itself */
    private void addFile(File file, String path, boolean isModule) {
        try {
            File[] children = file.isDirectory() && visited.add(file.getCanonicalPath()) ? file.listFiles() : null;
            if (children != null) {
                for (File child : children) {
                    String childPath = path + child.getName() + "/";
                    if (!isLibraryPath(childPath)
                            && Character.isJavaIdentifierStart(child.getName().codePointAt(0))) {
                        addFile(child, childPath, isModule);
                    }
                }
            } else if (path.endsWith(".class/")) {
                byte[] content = Files.readAllBytes(file.toPath());
                CRC32 crc = new CRC32(); // As in a jar.
                crc.update(content);
                checksum += crc.getValue();
                if (!(isModule && isInternalPath(path))) {
                    addClass(content);
                }
            } else if (path.chars().filter(c -> c == '/').count() <= 1
                    && file.getName().matches("(?i).*\\.(jar|war|zip)") // A module path lists directories of jars.
                    && file.isFile()
                    && visited.add(file.getCanonicalPath())) {
                addJar(file);
            }
        } catch (IOException e) {
            onUnreadable(file, e);
        }
    }

    @SuppressWarnings("deprecation") // A manifest's URLs need not be valid URIs.
    private void addJar(File file) throws IOException {
        try (JarFile jar = new JarFile(file, false)) {
            addEntries(jar);
            Manifest manifest = jar.getManifest();
            String more = manifest == null ? null : manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
            for (String element : more == null || more.isBlank()
                    ? new String[0]
                    : more.strip().split("\\s+", 0)) {
                addUrl(new URL(file.getCanonicalFile().toURI().toURL(), element));
            }
        }
    }

    private void addEntries(JarFile jar) throws IOException {
        boolean isModule = jar.getEntry(MODULE_MARKER) != null;
        for (JarEntry entry : Collections.list(jar.entries())) {
            String path = entry.getName();
            if (!path.endsWith(".class") || isLibraryPath(path)) {
                continue;
            }
            checksum += entry.getCrc();
            if (!(isModule && isInternalPath(path))) {
                try (InputStream content = jar.getInputStream(entry)) {
                    addClass(content.readAllBytes());
                }
            }
        }
    }

    /** Reads the internal classes that the others extend, through which they may be subtypes of further classes. */
    private void addSkippedSupertypes(ClassLoader loader) {
        for (int known = -1; known != directSubtypes.size(); ) {
            known = directSubtypes.size();
            for (String name : List.copyOf(directSubtypes.keySet())) {
                String path = name.replace('.', '/') + ".class";
                if (isInternalPath(path) && indexed.add(name)) {
                    try (InputStream content = loader.getResourceAsStream(path)) {
                        if (content != null) {
                            addClass(content.readAllBytes());
                        }
                    } catch (IOException e) {
                        onUnreadable(path, e);
                    }
                }
            }
        }
    }

    private void addClass(byte[] content) {
        try {
            var file = ClassFiles.PARSER.parse(content);
            String name = ClassFiles.binaryName(file.thisClass());
            indexed.add(name);
            Stream<String> supertypes = Stream.concat(file.superclass().stream(), file.interfaces().stream())
                    .map(ClassFiles::binaryName);
            Stream<String> asTable =
                    file.findAttribute(java.lang.classfile.Attributes.runtimeVisibleAnnotations()).stream()
                            .flatMap(all -> all.annotations().stream())
                            .filter(each -> each.className().equalsString(TABLE_DESCRIPTOR))
                            .map(_ -> TABLE);
            Stream.concat(supertypes, asTable)
                    .filter(supertype -> !supertype.startsWith("java."))
                    .forEach(supertype -> directSubtypes
                            .computeIfAbsent(supertype, _ -> new ArrayList<>())
                            .add(name));
        } catch (RuntimeException _) {
            // It is not a class file of this JDK, so no class loader can load it either.
        }
    }

    private void onUnreadable(Object location, IOException cause) {
        isComplete = false;
        LoggerFactory.getLogger(ClassPathIndex.class)
                .warn("Cannot search {} for classes that implement KryoSerializable: {}", location, cause.toString());
    }
}
