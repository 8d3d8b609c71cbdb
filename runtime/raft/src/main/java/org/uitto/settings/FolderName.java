package org.uitto.settings;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks a folder name in the configuration for shell syntax and other likely mistakes. The name is used literally,
 * without expansion.
 */
final class FolderName {
    /** A name up to its closing quote. A single apostrophe within a name is no quote. */
    private static final Pattern QUOTED =
            Pattern.compile("(?:.*/)?Q.*Q(?=/|$)|.*Q/.*Q(?=/|$)|Q.*".replace("Q", "['\"`\u2018\u2019\u201C\u201D]"));

    private static final List<String> QUOTE_PAIRS = List.of("''", "\"\"", "``", "\u2018\u2019", "\u201C\u201D");

    /** A URL, or an export as in fstab. A drive of Windows has only one letter. */
    private static final String REMOTE = "[^/\\\\'\"`\u2018\u201C$]{2,}:.*";

    private FolderName() {}

    /** Like {@link #problem}, for a directory or a URL. The finding does not repeat a URL, which may contain credentials. */
    static Optional<Finding> problemOfLocation(String path, String location) {
        String name = location.strip();
        if (name.isEmpty() || name.matches("(?s)~.*|" + REMOTE)) {
            return Optional.empty(); // Checked where it is opened.
        }
        return name.contains("://") ? quotes(path, name) : problem(path, name);
    }

    /** Finds quotes in the name of a folder, or of an H2 database. */
    static Optional<Finding> quotes(String path, String name) {
        Matcher quoted = QUOTED.matcher(name);
        if (!quoted.lookingAt()) {
            return Optional.empty();
        }
        String mistake =
                "its quotes are part of the folder's name. Use straight double quotes in a .conf file, and none in a variable or a properties file.";
        File folder = new File(quoted.group());
        return Optional.of(
                folder.isDirectory() || new File(name + ".mv.db").exists()
                        ? Finding.warning(
                                path,
                                mistake
                                        + " The folder already exists, so it is used as it is. Before you correct the setting, stop the node and move the data"
                                        + (name.contains("://") ? "." : " from " + folder.getAbsolutePath()))
                        : Finding.refused(path, mistake));
    }

    /** Refuses a name whose quotes were corrected while the node's data is still in the folder with quotes. */
    static Optional<Finding> dataLeftBehind(String path, String name) {
        return withQuotes(name)
                .map(File::new)
                .filter(former -> hasData(former) && !hasData(new File(name)))
                .findFirst()
                .map(former -> Finding.refused(
                        path,
                        "this folder has no data, but " + former.getAbsolutePath()
                                + " has, from a start with quotes in this setting. Move that folder's contents to "
                                + name + ", or remove it."));
    }

    /** Like {@link #dataLeftBehind}, for an H2 database. */
    static Optional<Finding> databaseLeftBehind(String path, String name) {
        File file = new File(name + ".mv.db");
        return withQuotes(name)
                .map(quoted -> new File(quoted + ".mv.db"))
                .filter(former -> former.exists() && !file.exists())
                .findFirst()
                .map(former -> Finding.refused(
                        path,
                        "this database does not exist, but " + former.getAbsolutePath()
                                + " does, from a start with quotes in this setting. Move that file to " + file
                                + ", or remove it."));
    }

    /** Returns {@code name} with quotes around each sequence of its folders, because a name may be composed of several settings. */
    private static Stream<String> withQuotes(String name) {
        List<Integer> bounds = IntStream.rangeClosed(0, name.length())
                .filter(i -> i == 0 || i == name.length() || name.charAt(i) == '/' || name.charAt(i - 1) == '/')
                .boxed()
                .toList();
        return bounds.stream()
                .flatMap(start -> bounds.stream()
                        .filter(end -> end > start)
                        .flatMap(end -> QUOTE_PAIRS.stream()
                                .map(pair -> new StringBuilder(name)
                                        .insert(end.intValue(), pair.charAt(1))
                                        .insert(start.intValue(), pair.charAt(0))
                                        .toString())));
    }

    private static boolean hasData(File folder) {
        String[] names = folder.list((_, name) -> !name.equals("lost+found") && !name.startsWith("."));
        return names != null && names.length > 0;
    }

    /** Returns a likely mistake in {@code name}: an error, or only a warning if the folder already exists. */
    static Optional<Finding> problem(String path, String name) {
        try {
            Path folder = Path.of(name);
            return mistake(name)
                    .map(mistake -> Files.isDirectory(folder) && !name.isBlank()
                            ? Finding.warning(path, mistake + " The folder already exists, so it is used as it is.")
                            : Finding.refused(path, mistake))
                    .or(() -> quotes(path, name));
        } catch (InvalidPathException e) {
            return Optional.of(
                    Finding.refused(
                            path,
                            "\"" + name + "\" is not a valid folder name here: " + e.getReason()
                                    + ". If it has non-ASCII characters, start Java with a locale that supports them, such as LC_ALL=C.UTF-8; or use a name without them."));
        }
    }

    private static Optional<String> mistake(String name) {
        String shown = name.replace("\n", "\\n").replace("\t", "\\t").replace("\r", "\\r");
        if (name.isBlank()) {
            return Optional.of("it is empty. Name a folder, such as \"data/journal\".");
        } else if (name.chars().anyMatch(Character::isISOControl)) {
            return Optional.of(
                    "\"" + shown
                            + "\" contains a line break, a tab or another control character: within quotes, a backslash starts an escape sequence. Write \"/\" between folders.");
        } else if (name.indexOf(0xFFFD) >= 0) {
            return Optional.of(
                    "\"" + name + "\" has U+FFFD in place of bytes that could not be decoded. Save the"
                            + " configuration file as UTF-8; for an environment variable, use a locale such as LC_ALL=C.UTF-8.");
        } else if (name.startsWith("~")) {
            return Optional.of("\"" + name
                    + "\" would be a folder named \"~\": only a shell expands that to the home directory. Write ${HOME}\""
                    + name.substring(1) + "\", the first part without quotes, or the full path.");
        } else if (name.contains("${") || name.startsWith("$")) {
            return Optional.of(
                    "\"" + name
                            + "\" would be a folder named with a dollar sign: variables are not substituted within quotes. Write the variable outside of the quotes, such as ${HOME}\"/data\".");
        } else if (name.startsWith("file:")) {
            return Optional.of("\"" + name + "\" would be a folder named \"file:\". Write the path alone.");
        } else if (name.matches(REMOTE) && name.contains(":/")) {
            return Optional.of("it looks like a server, but would be a folder on this machine. Write a local path.");
        } else if (name.contains("\\") && File.separatorChar != '\\') {
            return Optional.of("\"" + name + "\" would be one folder with backslashes in its name. Write \"/\" between"
                    + " folders.");
        } else if (!name.equals(name.strip())) {
            return Optional.of("\"" + name + "\" starts or ends with a space. Remove it.");
        }
        return Optional.empty();
    }
}
