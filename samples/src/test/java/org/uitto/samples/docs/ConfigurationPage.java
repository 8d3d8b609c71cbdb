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
    private static final Pattern SENTENCE_END = Pattern.compile("(?<=\\.) ");
    private static final Pattern PLUGIN_WIRING =
            Pattern.compile(".*(\\.class|\\.mailbox-type|-dispatcher|\\.journal\\.(query|state)\\..*)");

    private ConfigurationPage() {}

    /** Returns the Markdown of the page. */
    static String text() throws IOException {
        StringBuilder page = new StringBuilder("""
            # Configuration

            This page summarizes the library's settings with their defaults. Each heading links to the `reference.conf` that explains them in
                full. The [web server](../../runtime/server/src/main/resources/reference.conf), the
                [etcd server](../../samples/etcd/src/main/resources/reference.conf) and the
                [Redis server](../../samples/redis/src/main/resources/reference.conf) have their own. An invalid value fails the startup with an
                error that names the file, the line and the valid values.

            - **Unknown settings** under `uitto` stop the start, and the error names the nearest one. That includes a system property that resembles a setting, and
              the servers' settings. A block for your own plugin or dispatcher is accepted.
            - **Sizes and durations** should have a unit, such as `32 MiB` or `30 s`. A bare number means bytes or milliseconds, and is rejected
              if it is far from the default.
            - **Paths** are used literally: `~` and a quoted `$HOME` are not expanded. Such a path, or one with control characters, is probably a mistake
              and is rejected unless the directory exists.
            - **Overrides in code** work as usual, for example `parseString(...).withFallback(ConfigFactory.load())`. Derived values are
              computed when the node starts.
            - **Files** must be UTF-8, with or without a byte order mark, and have LF or CRLF line ends. This also applies to included files. Commands, `Raft.get` and the Spring Boot starter refuse a file with CR alone.

            The page is generated from the `reference.conf` files. To change it, edit their comments and run
            `mvn -pl samples -am test -Dtest=ConfigurationPageTest -Duitto.write-docs=true -Dsurefire.failIfNoSpecifiedTests=false`.
            """);
        section(
                page,
                "Nodes, Raft, storage and transport",
                Path.of("../runtime/raft/src/main/resources/reference.conf"));
        section(page, "Replicas and proxies", Path.of("../runtime/replication/src/main/resources/reference.conf"));
        section(
                page,
                "Repair, leases, backups and metrics",
                Path.of("../runtime/node/src/main/resources/reference.conf"));
        section(page, "Entities and queries", Path.of("../runtime/entities/src/main/resources/reference.conf"));
        section(
                page,
                "Journal, snapshots and serialization",
                Path.of("../persistence/src/main/resources/reference.conf"));
        return page.toString();
    }

    private static void section(StringBuilder page, String title, Path file) throws IOException {
        page.append("\n## [" + title + "](../" + file + ")\n\n");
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
                comment.clear();
            } else if (text.equals("}")) {
                path.pollLast();
                comment.clear();
            } else if (setting.matches()) {
                path.addLast(setting.group(1));
                boolean isOptionalOverride = String.valueOf(setting.group(2)).startsWith("${?");
                if (isUserSetting(path)
                        && !isOptionalOverride
                        && (!comment.isEmpty() || path.contains("election-timeout"))) {
                    String value = setting.group(2) == null ? setting.group(3) : setting.group(2);
                    entry(page, String.join(".", path) + " = " + value, comment);
                }
                path.removeLast();
                comment.clear();
            }
        }
    }

    /** Returns whether the page lists this path. It omits registrations, load-time values and the wiring of plugins. */
    private static boolean isUserSetting(ArrayDeque<String> path) {
        String name = String.join(".", path);
        return (name.startsWith("uitto")
                        && !name.startsWith("uitto.kryo.registr")
                        && !PLUGIN_WIRING.matcher(name).matches()
                        && !name.startsWith("uitto.as-loaded"))
                || name.equals("uitto.kryo.registrations");
    }

    /** Appends a setting with the first sentence of its comment. */
    private static void entry(StringBuilder page, String setting, List<String> comment) {
        String summary = SENTENCE_END.split(String.join("", comment).strip(), 2)[0];
        page.append("- `" + setting + "`" + (summary.isEmpty() ? "" : ": " + summary) + "\n");
    }
}
