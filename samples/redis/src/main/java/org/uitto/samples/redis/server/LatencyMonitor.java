package org.uitto.samples.redis.server;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;

/**
 * The {@code LATENCY} commands. Records the slow commands of this node's clients as Redis' events {@code command} and
 * {@code fast-command}. Confined to the {@link RedisServer}'s thread.
 */
final class LatencyMonitor {
    private static final int MAX_SAMPLES = 160;

    /** The highest latency in one second. */
    private record Sample(long epochSecond, long millis) {}

    private static final class History {
        private final Deque<Sample> samples = new ArrayDeque<>();
        private long maxMillis;
    }

    /** The parameter {@code latency-monitor-threshold}; 0 to record nothing. */
    long thresholdMillis;

    private final Map<String, History> events = new TreeMap<>();

    void addTo(LocalCommands all, CallCounts calls) {
        all.addContainer("latency", "admin noscript loading stale");
        all.addSubcommand("latency", "latest", 2, (_, _) -> latest());
        all.addSubcommand(
                "latency",
                "history",
                3,
                (_, arguments) -> history(arguments.get(2).toString()));
        all.addSubcommand("latency", "reset", -2, (_, arguments) -> reset(names(arguments)));
        all.addSubcommand("latency", "doctor", 2, (_, _) -> new Reply.Verbatim(report()));
        all.addSubcommand("latency", "histogram", -2, (_, arguments) -> {
            List<String> names = names(arguments);
            return calls.histograms(
                    name -> names.isEmpty() || names.contains(name) || names.contains(name.split("\\|", 2)[0]));
        });
    }

    private static List<String> names(List<Bytes> arguments) {
        return arguments.stream()
                .skip(2)
                .map(name -> name.toString().toLowerCase(Locale.ROOT))
                .toList();
    }

    void record(Command command, long micros) {
        long millis = micros / 1000;
        if (thresholdMillis == 0 || millis < thresholdMillis) {
            return;
        }
        History history =
                events.computeIfAbsent(command.has(Command.Flag.FAST) ? "fast-command" : "command", _ -> new History());
        history.maxMillis = Math.max(history.maxMillis, millis);
        long second = System.currentTimeMillis() / 1000;
        if (!history.samples.isEmpty() && history.samples.getLast().epochSecond == second) {
            millis = Math.max(millis, history.samples.removeLast().millis);
        } else if (history.samples.size() == MAX_SAMPLES) {
            history.samples.removeFirst();
        }
        history.samples.add(new Sample(second, millis));
    }

    private Reply latest() {
        List<Reply> all = new ArrayList<>();
        events.forEach((name, history) -> {
            Sample last = history.samples.getLast();
            all.add(Reply.array(
                    Reply.of(name), Reply.of(last.epochSecond), Reply.of(last.millis), Reply.of(history.maxMillis)));
        });
        return Reply.array(all);
    }

    private Reply history(String event) {
        return Reply.array(events.getOrDefault(event, new History()).samples.stream()
                .map(sample -> Reply.array(Reply.of(sample.epochSecond), Reply.of(sample.millis)))
                .toList());
    }

    private Reply reset(List<String> names) {
        int before = events.size();
        events.keySet().removeIf(name -> names.isEmpty() || names.contains(name));
        return Reply.of(before - events.size());
    }

    private String report() {
        if (thresholdMillis == 0 && events.isEmpty()) {
            return "Latency monitoring is disabled. Enable it with CONFIG SET latency-monitor-threshold <milliseconds>.\n";
        }
        StringBuilder text = new StringBuilder(events.isEmpty() ? "No command has reached the threshold.\n" : "");
        events.forEach(
                (name, history) -> text.append(name + ": " + history.samples.size() + " latency spikes, the longest of "
                        + history.maxMillis + " ms. SLOWLOG GET lists the slow commands.\n"));
        return text.toString();
    }
}
