package org.uitto.laboratory.bank;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.uitto.laboratory.internal.run.Verdict;

/** The observations of a bank run, for its page and its verdict. Thread-safe. */
final class BankResults {
    /** The initial balance of each account. */
    static final long OPENING_BALANCE = 1_000;

    private static final int LINES_KEPT = 12;

    /** The phase of the run. */
    enum Phase {
        KILLS,
        MOVES
    }

    private final int accounts;
    private final Consumer<String> log;
    private final long startNanos = System.nanoTime();
    private final Deque<String> recentLines = new ArrayDeque<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<Phase, Histogram> latenciesMicros = new EnumMap<>(Phase.class);
    private Phase phase = Phase.KILLS;
    private List<Long> balances = List.of();
    private long counts;
    private long transfers;
    private long failures;
    private int kills;
    private int moves;

    /** @param log receives one line per event */
    BankResults(int accounts, Consumer<String> log) {
        this.accounts = accounts;
        this.log = log;
    }

    int accounts() {
        return accounts;
    }

    synchronized void enterPhase(Phase next) {
        phase = next;
    }

    synchronized void note(String text) {
        String line = String.format(Locale.ROOT, "%6.1fs  %s", (System.nanoTime() - startNanos) / 1e9, text);
        recentLines.addFirst(line);
        if (recentLines.size() > LINES_KEPT) {
            recentLines.removeLast();
        }
        log.accept(line);
    }

    synchronized void killed(String what) {
        kills++;
        note(what);
    }

    synchronized void moved(String what) {
        moves++;
        note(what);
    }

    synchronized void transferred() {
        transfers++;
    }

    /** Records the latency of a reply. */
    synchronized void recordLatency(long nanos) {
        latenciesMicros.computeIfAbsent(phase, _ -> new Histogram(3)).recordValue(TimeUnit.NANOSECONDS.toMicros(nanos));
    }

    /** Records a failed command. That is allowed while leaders are killed, but a violation while replicas move. */
    synchronized void failed(Throwable failure) {
        failures++;
        if (phase == Phase.MOVES) {
            violated("a command failed while replicas moved: " + failure);
        }
    }

    /** Records the balances of all accounts, read while no transfer was in flight. */
    synchronized void counted(List<Long> found) {
        counts++;
        balances = List.copyOf(found);
        if (money() != paidIn()) {
            violated("audit " + counts + " found a total of " + money() + ", but " + paidIn() + " were deposited");
        } else if (found.stream().anyMatch(balance -> balance < 0)) {
            violated("audit " + counts + " found an account overdrawn");
        }
    }

    private void violated(String what) {
        if (violations.size() < LINES_KEPT) {
            violations.add(what);
            note(what);
        }
    }

    private long money() {
        return balances.stream().mapToLong(Long::longValue).sum();
    }

    private long paidIn() {
        return accounts * OPENING_BALANCE;
    }

    synchronized Verdict verdict() {
        StringBuilder line = new StringBuilder("money=" + money()
                + " counts=" + counts + " transfers=" + transfers + " failed=" + failures + " kills=" + kills
                + " moves=" + moves);
        latenciesMicros.forEach((during, micros) -> line.append(String.format(
                Locale.ROOT,
                " %1$s-p99-ms=%2$d %1$s-max-ms=%3$d",
                during.name().toLowerCase(Locale.ROOT),
                micros.getValueAtPercentile(99) / 1000,
                micros.getMaxValue() / 1000)));
        return new Verdict("violated", line.toString(), counts > 0 ? violations : List.of("no audit was completed"));
    }

    /** Returns the data of the page. */
    synchronized ObjectNode toJson() {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("paidIn", paidIn())
                .put("money", money())
                .put("counts", counts)
                .put("transfers", transfers)
                .put("kills", kills)
                .put("moves", moves)
                .put("violation", violations.isEmpty() ? null : violations.getFirst());
        ArrayNode all = json.putArray("balances");
        balances.forEach(all::add);
        ArrayNode lines = json.putArray("news");
        recentLines.forEach(lines::add);
        return json;
    }
}
