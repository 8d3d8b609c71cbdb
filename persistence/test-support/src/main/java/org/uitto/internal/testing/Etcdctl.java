package org.uitto.internal.testing;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs {@code etcdctl} against one server and returns its output with ids, times and addresses normalized. */
public final class Etcdctl {
    private static final Pattern LINE = Pattern.compile("(~ )?(?:(\\d+): )?(.*?)(?: <<< (.*))?");
    private static final Pattern ARGUMENT = Pattern.compile("'([^']*)'|(\\S+)");
    private static final Pattern GRANTED = Pattern.compile("lease ([0-9a-f]+) granted");
    private static final Pattern MEMBER = Pattern.compile("\"member_id\":([0-9]+)");

    /** The keys of a lease, which etcd lists in no particular order. */
    private static final Pattern ATTACHED = Pattern.compile("attached keys\\(\\[(.*?)]\\)");

    private static final long TIMEOUT_SECONDS = 30;

    private final String endpoint;
    private final Path folder;
    private String lease = "0";
    private String member = "0";

    /** @param folder the directory for files that commands create */
    public Etcdctl(String endpoint, Path folder) {
        this.endpoint = endpoint;
        this.folder = folder;
    }

    /** Runs a line in the format of {@code etcdctl.txt} and returns the output and the exit code. */
    public String run(String line) throws IOException, InterruptedException {
        Matcher parts = LINE.matcher(line);
        if (!parts.matches()) {
            throw new IllegalArgumentException(line);
        }
        int maxLines = parts.group(2) == null ? Integer.MAX_VALUE : Integer.parseInt(parts.group(2));
        String input = parts.group(4) == null ? "" : parts.group(4).replace("\\n", "\n");
        List<String> command = new ArrayList<>(List.of("etcdctl"));
        ARGUMENT.matcher(parts.group(3)
                        .replace("$LEASE", lease)
                        .replace("$MEMBER", member)
                        .replace("$FOLDER", folder.toString()))
                .results()
                .map(found -> found.group(1) == null ? found.group(2) : found.group(1))
                .forEach(command::add);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("ETCDCTL_API", "3");
        builder.environment().put("ETCDCTL_ENDPOINTS", endpoint);
        builder.environment()
                .put("ETCDCTL_DIAL_TIMEOUT", "20s"); // The defaults are 2 s to connect and 5 s per command.
        builder.environment().put("ETCDCTL_COMMAND_TIMEOUT", "20s");
        Process process = builder.start();
        // A command that waits for output that never comes must not block the test.
        var watchdog = CompletableFuture.runAsync(
                process::destroyForcibly, CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        OutputStream stdin = process.getOutputStream();
        stdin.write(input.getBytes(StandardCharsets.UTF_8));
        stdin.flush();
        if (maxLines == Integer.MAX_VALUE) { // An interactive watch would exit at the end of its input.
            stdin.close();
        }
        List<String> output = new ArrayList<>();
        try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8)) {
            for (String each = reader.readLine(); each != null; each = reader.readLine()) {
                if (!each.startsWith("{\"level\":")) { // Skips etcdctl's own log lines.
                    output.add(each);
                }
                if (output.size() == maxLines) {
                    break;
                }
            }
        }
        if (output.size() == maxLines) {
            process.destroyForcibly();
        }
        int exitCode = process.waitFor();
        watchdog.cancel(false);
        String text = output.stream().collect(Collectors.joining("\n"));
        Matcher granted = GRANTED.matcher(text);
        if (granted.find()) {
            lease = granted.group(1);
        }
        Matcher answered = MEMBER.matcher(text);
        if (answered.find()) {
            member = Long.toHexString(Long.parseUnsignedLong(answered.group(1)));
        }
        String comparable = normalize(text);
        return (parts.group(1) == null ? comparable : withoutNumbers(comparable))
                + (output.size() == maxLines ? "" : "\nexit code " + exitCode);
    }

    /** Masks all numbers: the length of a hash or a size varies too. */
    private static String withoutNumbers(String text) {
        return text.replaceAll("\\bCHANCE\\b|[0-9][0-9.]*( ?[kM]?B\\b)?", "N");
    }

    private String normalize(String text) {
        String table = text.startsWith("+-")
                ? text.replaceAll(" +", " ").replaceAll("-+", "-")
                : text; // Column widths depend on the ids.
        return ATTACHED.matcher(table)
                .replaceAll(keys -> "attached keys in any order "
                        + Stream.of(keys.group(1).split(" ", -1)).sorted().toList())
                .replace(endpoint, "ENDPOINT")
                .replace(folder.toString(), "FOLDER")
                .replaceAll("http://127.0.0.1:[0-9]+", "ADDRESS")
                // One placeholder for both: a hex id may have no letter, and a decimal number may be as long as an id.
                .replaceAll("\\b([0-9a-f]{11,16}|[0-9]{9,20})\\b", "CHANCE")
                .replaceAll("remaining\\([0-9]+s\\)", "remaining")
                .replaceAll("\"(ttl|raft_term)\":[0-9]+", "\"$1\":N")
                .replaceAll("\"RaftTerm\" : [0-9]+", "\"RaftTerm\" : N")
                .replaceAll("took = \\S+", "took = TIME")
                .replaceAll("\"took\":\"[^\"]+\"", "\"took\":\"TIME\"");
    }
}
