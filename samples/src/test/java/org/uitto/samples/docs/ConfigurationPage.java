package org.uitto.samples.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Generates {@code docs/reference/configuration.md} from the comments and defaults in the shipped {@code reference.conf} files. */
final class ConfigurationPage {
    private static final Pattern OPENS = Pattern.compile("([A-Za-z0-9.\"$_-]+) \\{");
    private static final Pattern SETTING = Pattern.compile("([A-Za-z0-9.\"$_-]+)(?: = (.+)| (\\{.*}))");
    private static final String CODE_INDENT = "   ";

    private ConfigurationPage() {}

    /** Returns the Markdown of the page. */
    static String text() throws IOException {
        StringBuilder page = new StringBuilder("""
            # Configuration

            This page lists every setting with its default value. Uitto uses Pekko's HOCON configuration; [config/](../../config) has a complete
            example. A node validates its settings at startup. An invalid value fails the startup with an error that names the file, the line and
            the valid values.

            - **Unknown settings** under `uitto` are ignored, with a warning that suggests the closest name. If the name looks like a misspelled
              setting for a data directory, startup fails. It succeeds only if the directory that the node falls back to already contains data.
            - **Sizes and durations** should have a unit, such as `32 MiB` or `30 s`. A bare number means bytes or milliseconds, and is rejected
              if it is far from the default.
            - **Paths** are used literally: `~` and a quoted `$HOME` are not expanded. Such a path, or one with control characters, is probably a mistake
              and is rejected unless the directory exists.
            - **Overrides in code** work as usual, for example `parseString(...).withFallback(ConfigFactory.load())`. Derived values are
              computed when the node starts.
            - **Files** must be UTF-8, with or without a byte order mark. This also applies to included files.

            The page is generated from the `reference.conf` files. To change it, edit their comments and run
            `mvn -pl samples -am test -Dtest=ConfigurationPageTest -Duitto.write-docs=true -Dsurefire.failIfNoSpecifiedTests=false`.
            """);
        section(page, "Nodes and groups (`uitto-runtime`)", Path.of("../runtime/src/main/resources/reference.conf"));
        section(
                page,
                "Journal, snapshots and serialization (`uitto-persistence`)",
                Path.of("../persistence/src/main/resources/reference.conf"));
        section(page, "Web pages and metrics (`uitto-server`)", Path.of("server/src/main/resources/reference.conf"));
        section(page, "The etcd server (`uitto-etcd`)", Path.of("etcd/src/main/resources/reference.conf"));
        section(page, "The Redis server (`uitto-redis`)", Path.of("redis/src/main/resources/reference.conf"));
        section(page, "Benchmarks and fault injection (`uitto-lab`)", Path.of("lab/src/main/resources/reference.conf"));
        return page.toString();
    }

    private static void section(StringBuilder page, String title, Path file) throws IOException {
        page.append("\n## ").append(title).append('\n');
        ArrayDeque<String> path = new ArrayDeque<>();
        List<String> comment = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            String text = line.strip();
            Matcher opens = OPENS.matcher(text);
            Matcher setting = SETTING.matcher(text);
            if (text.isEmpty()) {
                comment.clear();
            } else if (text.startsWith("#")) {
                comment.add(text.substring(1).stripTrailing());
            } else if (opens.matches()) {
                path.addLast(opens.group(1));
                if (isUserSetting(path) && !comment.isEmpty()) {
                    entry(page, String.join(".", path), comment);
                }
                comment.clear();
            } else if (text.equals("}")) {
                path.pollLast();
                comment.clear();
            } else if (setting.matches()) {
                path.addLast(setting.group(1));
                boolean isOptionalOverride = String.valueOf(setting.group(2)).startsWith("${?");
                if (isUserSetting(path) && !isOptionalOverride) {
                    String value = setting.group(2) == null ? setting.group(3) : setting.group(2);
                    entry(page, String.join(".", path) + " = " + value, comment);
                }
                path.removeLast();
                comment.clear();
            }
        }
    }

    /** Returns whether users may set this path. Class registrations and load-time values are internal. */
    private static boolean isUserSetting(ArrayDeque<String> path) {
        String name = String.join(".", path);
        return (name.startsWith("uitto")
                        && !name.startsWith("uitto.kryo.registr")
                        && !name.startsWith("uitto.as-loaded"))
                || name.equals("uitto.kryo.registrations");
    }

    /** Appends a heading and its comment. Indented lines of the comment become a code block. */
    private static void entry(StringBuilder page, String heading, List<String> comment) {
        page.append("\n### `").append(heading).append("`\n");
        if (comment.isEmpty()) {
            return;
        }
        page.append('\n');
        boolean isInCode = false;
        for (String line : comment) {
            boolean isCode = line.startsWith(CODE_INDENT);
            if (isCode != isInCode) {
                page.append(isCode ? "```hocon\n" : "```\n");
                isInCode = isCode;
            }
            page.append(isCode ? line.substring(CODE_INDENT.length()) : line.strip())
                    .append('\n');
        }
        page.append(isInCode ? "```\n" : "");
    }
}
