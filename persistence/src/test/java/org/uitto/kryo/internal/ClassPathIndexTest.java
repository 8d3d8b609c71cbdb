package org.uitto.kryo.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The treatment of Uitto's internal classes, in jars and in directories. */
final class ClassPathIndexTest {
    private static final String ROOT = "org.uitto.module.Root";

    @TempDir
    private Path folder = Path.of("");

    @ParameterizedTest
    @ValueSource(strings = {"module", "module.jar"})
    void listsAnInternalClassOfAModuleOnlyIfAnotherClassExtendsIt(String name) throws Exception {
        Path tests = folder.resolve("tests");
        addInterface(tests, "org.uitto.module.internal.Fixture", ROOT);
        addInterface(tests, "com.example.Order", "org.uitto.module.internal.Lower");

        try (URLClassLoader loader = loaderOf(module(name, "Unused"), tests)) {
            assertEquals(
                    List.of("Fixture", "Lower", "Order", "Upper"),
                    ClassPathIndex.subtypesOf(loader.loadClass(ROOT), loader).stream()
                            .map(Class::getSimpleName)
                            .sorted()
                            .toList());
        }
    }

    @Test
    void checksumCoversInternalClassesAndDoesNotDependOnThePackaging() throws IOException {
        try (URLClassLoader directory = loaderOf(module("module", "Unused"));
                URLClassLoader jar = loaderOf(module("module.jar", "Unused"));
                URLClassLoader changed = loaderOf(module("changed.jar", "Renamed"))) {
            assertEquals(ClassPathIndex.checksumOf(directory), ClassPathIndex.checksumOf(jar));
            assertNotEquals(ClassPathIndex.checksumOf(jar), ClassPathIndex.checksumOf(changed));
        }
    }

    private Path module(String name, String unused) throws IOException {
        Path location = folder.resolve(name);
        if (name.endsWith(".jar")) {
            try (FileSystem jar = FileSystems.newFileSystem(location, Map.of("create", "true"))) {
                addModule(jar.getPath("/"), unused);
            }
        } else {
            addModule(location, unused);
        }
        return location;
    }

    private static void addModule(Path root, String unused) throws IOException {
        addInterface(root, ROOT, "java.io.Serializable");
        addInterface(root, "org.uitto.module.internal." + unused, ROOT);
        addInterface(root, "org.uitto.module.internal.Upper", ROOT);
        addInterface(root, "org.uitto.module.internal.Lower", "org.uitto.module.internal.Upper");
        Files.writeString(root.resolve("reference.conf"), "");
    }

    private static void addInterface(Path root, String name, String parent) throws IOException {
        Path file = root.resolve(name.replace('.', '/') + ".class");
        Files.createDirectories(file.getParent());
        Files.write(
                file,
                ClassFile.of()
                        .build(
                                ClassDesc.of(name),
                                type -> type.withFlags(
                                                ClassFile.ACC_PUBLIC | ClassFile.ACC_INTERFACE | ClassFile.ACC_ABSTRACT)
                                        .withInterfaceSymbols(ClassDesc.of(parent))));
    }

    private static URLClassLoader loaderOf(Path... locations) throws IOException {
        URL[] urls = new URL[locations.length];
        for (int i = 0; i < urls.length; i++) {
            urls[i] = locations[i].toUri().toURL();
        }
        return new URLClassLoader(urls, ClassLoader.getPlatformClassLoader());
    }
}
