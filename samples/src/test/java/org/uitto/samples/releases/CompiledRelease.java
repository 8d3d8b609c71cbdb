package org.uitto.samples.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.uitto.samples.releases.ValueApplication.Value;

/** The classes of one side of some {@link ClassChange}s, with the settings that they need. */
record CompiledRelease(ClassLoader loader, String settings) {
    static CompiledRelease of(Path folder, List<ClassChange> changes, boolean isWriter) throws IOException {
        Files.createDirectories(folder);
        Path file = Files.writeString(folder.resolve("App.java"), """
                import java.util.*; import com.fasterxml.jackson.annotation.*; import org.uitto.kryo.*;
                import com.fasterxml.jackson.databind.*; import com.fasterxml.jackson.databind.node.*;
                import org.uitto.samples.releases.ValueApplication.*;
                public interface App { %s }""".formatted(
                changes.stream().map(change -> sourceOf(change, isWriter)).collect(Collectors.joining("\n"))));
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", file.toString()));
        return new CompiledRelease(
                new URLClassLoader(new URL[] {folder.toUri().toURL()}, CompiledRelease.class.getClassLoader()),
                changes.stream()
                        .filter(change -> Files.exists(folder.resolve("App$" + change.id() + "$Migration.class")))
                        .map(change ->
                                "pekko.serialization.jackson.migrations.\"App$%1$s$X\" = \"App$%1$s$Migration\"\n"
                                        .formatted(change.id()))
                        .collect(Collectors.joining()));
    }

    /** Each class gets a field of its own, because two with the fields of each other count as having swapped their names. */
    private static String sourceOf(ClassChange change, boolean isWriter) {
        String classes = isWriter
                ? change.writer() + " static Value sample() { return " + change.sample() + "; }"
                : change.reader();
        return "interface " + change.id() + " { "
                + classes.replace("long a", "long a" + change.id())
                        .replace("$", change.codec() == ClassChange.Codec.KRYO ? "KryoValue" : "JacksonValue")
                + " }";
    }

    /** Returns the value of a change. Only the writer has one. */
    Value sample(String id) {
        try {
            return (Value) loader.loadClass("App$" + id).getMethod("sample").invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
