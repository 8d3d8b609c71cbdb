package org.uitto.settings;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;

/** The name of a folder in the settings, which no shell has looked at: nothing in it stands for anything else. */
final class FolderName {
    private FolderName() {}

    /** What is hardly meant about {@code name}; refused unless there is such a folder already. */
    static Optional<Finding> problem(String path, String name) {
        try {
            Path folder = Path.of(name);
            return oddity(name)
                    .map(oddity -> Files.isDirectory(folder) && !name.isBlank()
                            ? Finding.warning(path, oddity + " It is used as it is, for it is there already.")
                            : Finding.refused(path, oddity));
        } catch (InvalidPathException e) {
            return Optional.of(Finding.refused(
                    path,
                    "\"" + name + "\" can't be the name of a folder here: " + e.getReason()
                            + ". If it has letters beyond ASCII, start Java with a locale that has them, such as"
                            + " LC_ALL=C.UTF-8; or name a folder without them."));
        }
    }

    private static Optional<String> oddity(String name) {
        String shown = name.replace("\n", "\\n").replace("\t", "\\t").replace("\r", "\\r");
        if (name.isBlank()) {
            return Optional.of("it is empty. Name a folder, such as \"data/journal\".");
        } else if (name.chars().anyMatch(Character::isISOControl)) {
            return Optional.of(
                    "\"" + shown + "\" has a line break, a tab or the like in it: in quotes, a backslash begins"
                            + " such a character. Write \"/\" between folders.");
        } else if (name.indexOf(0xFFFD) >= 0) {
            return Optional.of(
                    "\"" + name + "\" has U+FFFD in place of bytes that could not be decoded. Save the"
                            + " configuration file as UTF-8; for an environment variable, use a locale such as LC_ALL=C.UTF-8.");
        } else if (name.startsWith("~")) {
            return Optional.of("\"" + name
                    + "\" would be a folder named \"~\": only a shell knows the home directory by"
                    + " that. Write ${HOME}\"" + name.substring(1) + "\", the first part without quotes, or the whole"
                    + " path.");
        } else if (name.contains("${") || name.startsWith("$")) {
            return Optional.of(
                    "\"" + name + "\" would be a folder named with a dollar sign: within quotes nothing is put"
                            + " in its place. Write the variable outside of the quotes, such as ${HOME}\"/data\".");
        } else if (name.startsWith("file:")) {
            return Optional.of("\"" + name + "\" would be a folder named \"file:\". Write the path alone.");
        } else if (name.contains("\\") && File.separatorChar != '\\') {
            return Optional.of("\"" + name + "\" would be one folder with backslashes in its name. Write \"/\" between"
                    + " folders.");
        } else if (!name.equals(name.strip())) {
            return Optional.of("\"" + name + "\" begins or ends with a space. Leave it out.");
        }
        return Optional.empty();
    }
}
