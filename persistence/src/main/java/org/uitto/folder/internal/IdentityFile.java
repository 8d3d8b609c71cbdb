package org.uitto.folder.internal;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The contents of the file {@code identity}, which identifies the journal or the snapshot store in a folder: four lines
 * of text, the last a checksum of the others.
 *
 * @param id generated at the first start; every segment or snapshot carries it
 * @param owner the first non-empty value of the plugin's setting {@code owner}; may be empty
 */
public record IdentityFile(Format format, UUID id, String owner) {
    private static final Pattern FIELDS =
            Pattern.compile("(?d).*\nid (\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})\nowner (.*)\ncrc .*\n");

    /** The kind of store in a folder, with its names in the file and in messages. */
    public enum Store {
        JOURNAL("uitto-journal ", "uitto.journal", "a journal", "The journal in %s belongs"),
        SNAPSHOTS("uitto-snapshots ", "uitto.snapshot-store", "snapshots", "The snapshots in %s belong");

        private final String prefix;
        private final String plugin;
        private final String contents;
        private final String belongs;

        Store(String prefix, String plugin, String contents, String belongs) {
            this.prefix = prefix;
            this.plugin = plugin;
            this.contents = contents;
            this.belongs = belongs;
        }
    }

    /**
     * The format that a plugin reads and writes, and its exceptions.
     *
     * @param refused creates the exception for an intact folder that must not be used, from the message
     * @param corrupt creates the exception for a corrupt identity file, from its path
     */
    public record Format(
            Store store,
            int version,
            Function<String, RuntimeException> refused,
            Function<String, RuntimeException> corrupt) {

        /** Parses the identity file of {@code folder}. Throws if it is corrupt, newer, or of the other plugin. */
        public IdentityFile parse(String folder, String text) {
            String file = folder + "/identity";
            for (Store other : Store.values()) {
                if (other != store && text.startsWith(other.prefix)) {
                    throw refused.apply(folder + " holds " + other.contents + ", not " + store.contents + ". Correct `"
                            + store.plugin + ".directory`: the journal and the snapshots need separate folders.");
                }
            }
            String checked = text.substring(0, text.lastIndexOf("\ncrc ") + 1);
            if (!text.startsWith(store.prefix) || !text.equals(withChecksum(checked))) {
                throw corrupt.apply(file);
            }
            String found = text.substring(0, text.indexOf('\n'));
            if (!found.equals(firstLine())) {
                throw refused.apply(file + " has format \"" + found + "\", but this version reads only \"" + firstLine()
                        + "\". A newer version of Uitto wrote it: update this node.");
            }
            Matcher fields = FIELDS.matcher(text);
            if (!fields.matches()) {
                throw corrupt.apply(file);
            }
            return new IdentityFile(this, UUID.fromString(fields.group(1)), fields.group(2));
        }

        private String firstLine() {
            return store.prefix + version;
        }
    }

    /**
     * Returns the identity that {@code folder} must have from now on, or throws if it has another owner. An empty
     * {@code expected} accepts any owner, and a folder without an owner is assigned to {@code expected}.
     */
    public IdentityFile claimedBy(String folder, String expected) {
        if (expected.isEmpty() || expected.equals(owner)) {
            return this;
        }
        if (!owner.isEmpty()) {
            Store store = format.store;
            throw format.refused.apply(store.belongs.formatted(folder) + " to \"" + owner + "\", not to \"" + expected
                    + "\". If it is the right directory, correct `" + store.plugin + ".owner`; if not, correct `"
                    + store.plugin + ".directory`.");
        }
        return new IdentityFile(format, id, expected);
    }

    /** Returns the text of the file. */
    public String text() {
        return withChecksum(format.firstLine() + "\nid " + id + "\nowner " + owner + "\n");
    }

    private static String withChecksum(String lines) {
        CRC32C crc = new CRC32C();
        crc.update(StandardCharsets.UTF_8.encode(lines));
        return lines + String.format(Locale.ROOT, "crc %08x\n", crc.getValue());
    }
}
