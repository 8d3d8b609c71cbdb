package org.uitto.internal.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Searches the files of nodes for a text, also while the nodes run. Each byte counts as one character. */
public final class FileSearch {
    private FileSearch() {}

    /** Returns whether a file below {@code root} contains {@code text}. */
    public static boolean isInAnyFile(Path root, String text) {
        return !filesWith(root, text).isEmpty();
    }

    /** Returns the files below {@code root} that contain {@code text}, relative to {@code root}. */
    public static List<Path> filesWith(Path root, String text) {
        return filesMatching(root, contents -> contents.contains(text));
    }

    /** Returns the files below {@code root} whose contents match, relative to {@code root}. */
    public static List<Path> filesMatching(Path root, Predicate<String> contents) {
        while (true) {
            try {
                return search(root, contents);
            } catch (UncheckedIOException e) {
                // A node has renamed or deleted a file. The search starts again, so that it finds the new name.
                if (!(e.getCause() instanceof NoSuchFileException) || !Files.exists(root)) {
                    throw e;
                }
            }
        }
    }

    private static List<Path> search(Path root, Predicate<String> contents) {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> paths = Files.find(root, Integer.MAX_VALUE, (_, attributes) -> attributes.isRegularFile())) {
            for (Path file : paths.toList()) {
                if (!isLock(file) && contents.test(Files.readString(file, ISO_8859_1))) {
                    found.add(root.relativize(file));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found;
    }

    /** Closing a lock file would release the lock of this process. */
    private static boolean isLock(Path file) {
        return file.toString().toLowerCase(Locale.ROOT).endsWith("lock");
    }
}
