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

/** All that was seen in a run of the bank, for its page and for its verdict. Thread-safe. */
final class BankResults {
    /** What each account begins with. */
    static final long OPENING_BALANCE = 1_000;

    private static final int LINES_KEPT = 12;

    /** What is done to the cluster. */
    enum Phase {
        KILLS,
        MOVES
    }

    private final int accounts;
    private final Consumer<String> say;
    private final long begunNanos = System.nanoTime();
    private final Deque<String> news = new ArrayDeque<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<Phase, Histogram> waitsMicros = new EnumMap<>(Phase.class);
    private Phase phase = Phase.KILLS;
    private List<Long> balances = List.of();
    private long counts;
    private long transfers;
    private long failures;
    private int kills;
    private int moves;

    /** @param say is told what happens, line by line */
    BankResults(int accounts, Consumer<String> say) {
        this.accounts = accounts;
        this.say = say;
    }

    int accounts() {
        return accounts;
    }

    synchronized void begin(Phase next) {
        phase = next;
    }

    synchronized void note(String text) {
        String line = String.format(Locale.ROOT, "%6.1fs  %s", (System.nanoTime() - begunNanos) / 1e9, text);
        news.addFirst(line);
        if (news.size() > LINES_KEPT) {
            news.removeLast();
        }
        say.accept(line);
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

    /** An account has answered after so long. */
    synchronized void waited(long nanos) {
        waitsMicros.computeIfAbsent(phase, any -> new Histogram(3)).recordValue(TimeUnit.NANOSECONDS.toMicros(nanos));
    }

    /** A command got no answer. That may be while a leader is lost, and must not be while nodes come and go. */
    synchronized void failed(Throwable failure) {
        failures++;
        if (phase == Phase.MOVES) {
            violated("a command failed while replicas moved: " + failure);
        }
    }

    /** All accounts were looked at while no money was on its way. */
    synchronized void counted(List<Long> found) {
        counts++;
        balances = List.copyOf(found);
        if (money() != paidIn()) {
            violated("count " + counts + " came to " + money() + ", and " + paidIn() + " were paid in");
        } else if (found.stream().anyMatch(balance -> balance < 0)) {
            violated("count " + counts + " found an account overdrawn");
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

    synchronized boolean isOk() {
        return violations.isEmpty() && counts > 0;
    }

    /** One line for people and scripts. */
    synchronized String verdict() {
        StringBuilder line = new StringBuilder("verdict: " + (isOk() ? "ok" : "violated") + " money=" + money()
                + " counts=" + counts + " transfers=" + transfers + " failed=" + failures + " kills=" + kills
                + " moves=" + moves);
        waitsMicros.forEach((during, micros) -> line.append(String.format(
                Locale.ROOT,
                " %1$s-p99-ms=%2$d %1$s-max-ms=%3$d",
                during.name().toLowerCase(Locale.ROOT),
                micros.getValueAtPercentile(99) / 1000,
                micros.getMaxValue() / 1000)));
        return violations.isEmpty() ? line.toString() : line + " because=\"" + violations.get(0) + "\"";
    }

    /** What the page shows. */
    synchronized ObjectNode toJson() {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("paidIn", paidIn())
                .put("money", money())
                .put("counts", counts)
                .put("transfers", transfers)
                .put("kills", kills)
                .put("moves", moves)
                .put("violation", violations.isEmpty() ? null : violations.get(0));
        ArrayNode all = json.putArray("balances");
        balances.forEach(all::add);
        ArrayNode lines = json.putArray("news");
        news.forEach(lines::add);
        return json;
    }
}
