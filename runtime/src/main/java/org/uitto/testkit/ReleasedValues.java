package org.uitto.testkit;

import com.typesafe.config.Config;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.uitto.kryo.Omission;
import org.uitto.replicated.internal.codec.StoredValueCodec;

/**
 * Holds your commands, events and states to what their released classes have written: some values rest as bytes in a file of your project, and
 * today's classes must read them as what the test says. Needs no test framework.
 *
 * <pre>{@code
 * ReleasedValues.in(Path.of("src/test/resources/released-values.txt"))
 *         .value("deposited, 1.0", new Deposited(100))
 *         .value("balance, 1.0", new Balance(250))
 *         .check();
 * }</pre>
 *
 * <p>What is not in the file yet is added to it as today's classes write it, and the check fails that once: commit the file, and change no line
 * of it. Instances are immutable: each method returns another. Serialization is as {@code application.conf} on the class path says.
 */
public final class ReleasedValues {
    private static final String REMARK = "#";
    private static final String IS = " = ";
    private static final String HEAD =
            REMARK + " Values as released classes have written them, for org.uitto.testkit.ReleasedValues."
                    + " Logs hold such bytes: add lines, and change none.\n";

    private final Path file;
    private final Map<String, Object> values;
    private final SimulationConfig config;

    private ReleasedValues(Path file, Map<String, Object> values, SimulationConfig config) {
        this.file = file;
        this.values = values;
        this.config = config;
    }

    /** No values yet, whose bytes are in {@code file}. It belongs to one test, and need not be there. */
    public static ReleasedValues in(Path file) {
        return new ReleasedValues(file, Map.of(), SimulationConfig.of(ReplicatedTestKit.serialization()));
    }

    /**
     * One value more.
     *
     * @param name what it is called in the file, best with the version whose classes have written it
     * @param meant what today's classes must read it as
     */
    public ReleasedValues value(String name, Object meant) {
        if (!name.strip().equals(name) || name.isEmpty() || name.startsWith(REMARK) || name.contains(IS)) {
            throw new IllegalArgumentException("A value can't be called \"" + name + "\" in a file of lines NAME" + IS
                    + "BYTES: leave out \"" + IS + "\", a " + REMARK + " at the beginning, and space around it");
        }
        Map<String, Object> more = new LinkedHashMap<>(values);
        if (more.put(name, meant) != null) {
            throw new IllegalArgumentException("There are two values called \"" + name + "\": give each its own name");
        }
        return new ReleasedValues(file, more, config);
    }

    /** Configuration before that of {@code application.conf}: the serialization of classes that only the test knows. */
    public ReleasedValues config(Config first) {
        return new ReleasedValues(
                file, values, SimulationConfig.of(first.withFallback(ReplicatedTestKit.serialization())));
    }

    /**
     * Reads all that is in the file.
     *
     * @throws AssertionError if today's classes read something otherwise than is meant, or not at all, with what to do; or if a value was not
     *     in the file
     */
    public void check() {
        Map<String, String> kept = kept();
        StoredValueCodec rest =
                new StoredValueCodec(World.ofSeed(1).boot(config).system());
        List<String> wrong = new ArrayList<>();
        kept.forEach((name, bytes) ->
                trouble(rest, name, bytes).ifPresent(words -> wrong.add("\"" + name + "\" of " + file + " " + words)));
        if (!wrong.isEmpty()) {
            throw new AssertionError(String.join("\n", wrong));
        }
        Map<String, Object> fresh = new LinkedHashMap<>(values);
        fresh.keySet().removeAll(kept.keySet());
        if (!fresh.isEmpty()) {
            add(fresh, rest);
            throw new AssertionError(file + " had no bytes of \"" + String.join("\", \"", fresh.keySet())
                    + "\": they were added, as today's classes write them. Commit the file; from now on this check holds"
                    + " your classes to it.");
        }
    }

    private Optional<String> trouble(StoredValueCodec rest, String name, String bytes) {
        Object meant = values.get(name);
        if (meant == null) {
            return Optional.of(
                    "is no value of this test any more. Name it here again; or remove its line, if no log, no"
                            + " snapshot and no node holds such a value.");
        }
        StoredValueCodec.Read read;
        try {
            read = rest.read(HexFormat.of().parseHex(bytes));
        } catch (IllegalArgumentException e) {
            return Optional.of("can't be read by today's classes: " + e.getMessage());
        }
        if (!isSame(rest, read.value(), meant)) {
            return Optional.of("is read by today's classes as " + ValueFormatter.text(read.value()) + ", and not as "
                    + ValueFormatter.text(meant) + ", which this test means.");
        }
        return read.skipped().stream().findFirst().map(ReleasedValues::leftOut);
    }

    private static String leftOut(Omission omission) {
        return "has " + omission.text()
                + ", for which today's classes have no place. A node takes it for something that a"
                + " newer version has added, and keeps its log until it knows it. If it was removed for good, annotate the"
                + " class with @Removed(\"" + omission.part() + "\"); if it has another name now, annotate that with"
                + " @Formerly(\"" + omission.part() + "\").";
    }

    /** What today's classes make of {@code meant} when it is written and read counts: a reference to an actor comes back as another. */
    private static boolean isSame(StoredValueCodec rest, Object read, Object meant) {
        Object written = rest.read(rest.write(meant)).value();
        return read.equals(written) || Arrays.equals(rest.write(read), rest.write(written));
    }

    private Map<String, String> kept() {
        Map<String, String> kept = new LinkedHashMap<>();
        try {
            for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
                int is = line.lastIndexOf(IS);
                if (is > 0 && !line.startsWith(REMARK)) {
                    kept.put(line.substring(0, is), line.substring(is + IS.length()));
                } else if (!line.isBlank() && !line.startsWith(REMARK)) {
                    throw new AssertionError(file + " has a line that is not NAME" + IS + "BYTES: " + line);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(file + " can't be read", e);
        }
        return kept;
    }

    private void add(Map<String, Object> fresh, StoredValueCodec rest) {
        StringBuilder lines = new StringBuilder();
        fresh.forEach((name, value) -> lines.append(name)
                .append(IS)
                .append(HexFormat.of().formatHex(rest.write(value)))
                .append('\n'));
        try {
            Path folder = file.toAbsolutePath().getParent();
            if (folder != null) {
                Files.createDirectories(folder);
            }
            String before = Files.exists(file) ? Files.readString(file) : HEAD;
            Files.writeString(file, before + (before.endsWith("\n") ? "" : "\n") + lines);
        } catch (IOException e) {
            throw new UncheckedIOException(file + " can't be written", e);
        }
    }
}
