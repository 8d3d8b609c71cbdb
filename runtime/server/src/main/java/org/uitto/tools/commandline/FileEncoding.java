package org.uitto.tools.commandline;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigValue;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.settings.internal.LineEndCheck;

/**
 * Checks that a configuration file is UTF-8, with or without a byte order mark. The parser would silently replace invalid bytes with U+FFFD.
 * Lines that hold only a comment are not checked, since they can't change a setting.
 */
final class FileEncoding {

    private FileEncoding() {}

    /** Returns what is wrong with the encoding of {@code file}; empty if nothing is, or if it can't be read. */
    static Optional<String> problem(Path file) {
        String bytes;
        try {
            bytes = Files.readString(file, StandardCharsets.ISO_8859_1); // One character for each byte.
        } catch (IOException _) {
            return Optional.empty(); // The parser reports it.
        }
        if (bytes.substring(0, Math.min(bytes.length(), 512)).indexOf(0)
                >= 0) { // Every second byte of ASCII text in UTF-16.
            return Optional.of(
                    file + ": it is saved as UTF-16, which editors on Windows may call \"Unicode\". Save it as UTF-8.");
        }
        Optional<String> lineEnds = LineEndCheck.ofText(file.toString(), bytes);
        if (lineEnds.isPresent()) {
            return lineEnds;
        }
        List<String> lines = bytes.lines().map(String::strip).toList();
        for (int at = 0; at < lines.size(); at++) {
            String line = lines.get(at);
            if (!line.startsWith("#") && !line.startsWith("//") && !isUtf8(line)) {
                return Optional.of(
                        file + ": line " + (at + 1) + " is not valid UTF-8; the file may be saved as Latin-1 or"
                                + " Windows-1252. Save it as UTF-8. If a node has run with a data folder named on that line, rename"
                                + " the folder to match: its name has U+FFFD in place of each invalid byte.");
            }
        }
        return Optional.empty();
    }

    /** Corrects the first key of each properties file, whose parser takes a byte order mark for a part of it. */
    static Config withoutByteOrderMark(Config parsed) {
        Config corrected = parsed;
        for (Map.Entry<String, ConfigValue> block : parsed.root().entrySet()) {
            if (block.getKey().startsWith("\uFEFF")) {
                corrected = corrected
                        .root()
                        .withoutKey(block.getKey())
                        .toConfig()
                        .withFallback(block.getValue().atKey(block.getKey().substring(1)));
            }
        }
        return corrected;
    }

    /** Checks the file in which a syntax error was found. */
    static Optional<String> problem(ConfigException mistake) {
        return problem(mistake.origin());
    }

    /** Returns an includer that checks each included file, and throws {@link SettingsRefused} for the first with a problem. */
    static ConfigIncluder checkingIncluder() {
        return new CheckingIncluder(null);
    }

    private record CheckingIncluder(@Nullable ConfigIncluder fallback) implements ConfigIncluder, ConfigIncluderFile {
        @Override
        public ConfigIncluder withFallback(ConfigIncluder standard) {
            return fallback == null ? new CheckingIncluder(standard) : this;
        }

        @Override
        public ConfigObject include(ConfigIncludeContext context, String name) {
            return checked(Objects.requireNonNull(fallback).include(context, name));
        }

        @Override
        public ConfigObject includeFile(ConfigIncludeContext context, File file) {
            return checked(((ConfigIncluderFile) Objects.requireNonNull(fallback)).includeFile(context, file));
        }

        private static ConfigObject checked(ConfigObject included) {
            problem(included.origin()).ifPresent(problem -> {
                throw new SettingsRefused(problem);
            });
            return included;
        }
    }

    private static Optional<String> problem(@Nullable ConfigOrigin origin) {
        return origin == null || origin.filename() == null ? Optional.empty() : problem(Path.of(origin.filename()));
    }

    private static boolean isUtf8(String bytes) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.getBytes(StandardCharsets.ISO_8859_1)));
            return true;
        } catch (CharacterCodingException _) {
            return false;
        }
    }
}
