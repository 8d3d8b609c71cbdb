package org.uitto.laboratory.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.ReplicaStatuses;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;

/** The demo's output: one line per event and, in a terminal, a live status area below. */
final class DemoConsoleOutput {
    private static final String GREEN = "\u001b[32m";
    private static final String RED = "\u001b[31m";
    private static final String PLAIN = "\u001b[0m";

    private final PrintWriter out;
    private final boolean live;
    private final boolean coloured;
    private int liveLines;
    private long shownAtNanos = System.nanoTime();
    private long shownAcknowledged;

    /** @param live whether lines can be redrawn, as in a terminal */
    DemoConsoleOutput(PrintWriter out, boolean live, boolean coloured) {
        this.coloured = coloured;
        this.out = out;
        this.live = live;
    }

    /** Completes when Enter is pressed; never if standard input is closed. */
    static CompletableFuture<Void> enter() {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        Thread.ofPlatform().daemon().name("enter-watch").start(() -> {
            try {
                for (int read = System.in.read(); read >= 0; read = System.in.read()) {
                    if (read == '\n') {
                        entered.complete(null);
                    }
                }
            } catch (IOException _) {
                // Standard input is unavailable.
            }
        });
        return entered;
    }

    /** Prints a line above the status area. */
    void print(String text) {
        wipe();
        out.println(text);
        out.flush();
    }

    /** Shows the current status, four times per second in a terminal and otherwise once. */
    void show(Run run, ReplicaStatuses replicas, OutcomeRecorder.Counts counts) {
        double sinceSeconds = (System.nanoTime() - shownAtNanos) / 1e9;
        if (sinceSeconds < (live ? 0.25 : 1)) {
            return;
        }
        long perSecond = Math.round((counts.acknowledged() - shownAcknowledged) / sinceSeconds);
        shownAtNanos = System.nanoTime();
        shownAcknowledged = counts.acknowledged();
        String client =
                "acknowledged " + counts.acknowledged() + ", unknown " + counts.unknown() + ", " + perSecond + "/s";
        if (!live) {
            List<String> nodes = new ArrayList<>();
            LocalCluster.NODES.forEach(node -> nodes.add(node + " " + describe(replicas.of(node), "%s t%d commit %d")));
            run.log(String.join(" | ", nodes) + " | " + client);
            return;
        }
        wipe();
        liveLine("");
        LocalCluster.NODES.forEach(node ->
                liveLine("  node " + node + "  " + colored(replicas.of(node), "%-13s  term %-4d  commit index %d")));
        liveLine(String.format(Locale.ROOT, "  client  %s  (%.0f s)", client, run.seconds()));
        out.flush();
    }

    private String colored(Optional<ReplicaStatus> status, String form) {
        String text = describe(status, form);
        if (!coloured) {
            return text;
        } else if (status.isEmpty()) {
            return RED + text + PLAIN;
        }
        return status.get().group().role() == GroupStatus.Role.LEADER ? GREEN + text + PLAIN : text;
    }

    private static String describe(Optional<ReplicaStatus> status, String form) {
        return status.map(ReplicaStatus::group)
                .map(group -> String.format(
                        Locale.ROOT,
                        form,
                        group.role().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                        group.term(),
                        group.commitIndex()))
                .orElse("no reply");
    }

    private void liveLine(String text) {
        out.println(text);
        liveLines++;
    }

    private void wipe() {
        if (liveLines > 0) {
            out.print("\u001b[" + liveLines + "A\u001b[J"); // Cursor up, then erase below.
            liveLines = 0;
        }
    }
}
