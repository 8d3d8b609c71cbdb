package org.uitto.laboratory.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Operations on directory trees. They throw {@link UncheckedIOException}. */
public final class Folders {
    private Folders() {}

    /** Deletes {@code folder} and its contents, if it exists. */
    public static void delete(Path folder) {
        delete(folder, 0);
    }

    /** Deletes the contents of {@code folder}, which may be a mount point, if it exists. */
    public static void clear(Path folder) {
        delete(folder, 1);
    }

    private static void delete(Path folder, int keptCount) {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file :
                    files.skip(keptCount).sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot delete the contents of " + folder, e);
        }
    }

    /** Replaces the contents of {@code to} with a copy of those of {@code from}. */
    public static void copy(Path from, Path to) {
        clear(to);
        try (Stream<Path> files = Files.walk(from)) {
            Files.createDirectories(to);
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot copy the contents of " + from + " to " + to, e);
        }
    }
}
