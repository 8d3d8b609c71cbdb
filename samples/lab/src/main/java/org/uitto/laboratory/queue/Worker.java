package org.uitto.laboratory.queue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.uitto.laboratory.queue.QueueChecker.JobId;

/**
 * Processes jobs until it is interrupted, as a well-behaved consumer does: after a lost connection it first rereads its
 * pending entries, and periodically it claims entries that others have left idle. It deliberately fails to acknowledge
 * a few of its own.
 */
final class Worker implements Runnable {
    private static final String NEW = ">";
    private static final int SKIP_ACK_ONE_IN = 200;
    private static final int ROUNDS_PER_CLAIM = 50;
    private static final String MIN_IDLE_MILLIS = "2000";

    private final String name;
    private final ClusterClient client;
    private final QueueChecker checker;
    private final Random random;

    Worker(int number, ClusterClient client, QueueChecker checker) {
        this.name = "worker-" + number;
        this.client = client;
        this.checker = checker;
        this.random = new Random(number);
    }

    @Override
    public void run() {
        boolean isResuming = true;
        try (client) {
            for (int round = 1; !Thread.currentThread().isInterrupted(); round++) {
                try {
                    if (round % ROUNDS_PER_CLAIM == 0) {
                        claimIdle();
                    }
                    boolean hasFound = work(isResuming);
                    isResuming = isResuming && hasFound;
                } catch (IOException _) {
                    isResuming = true;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // The run is over.
        } catch (RuntimeException e) {
            checker.failed(e);
        }
    }

    /** Reads and acknowledges one batch; returns whether it had any jobs. */
    private boolean work(boolean isResuming) throws IOException, InterruptedException {
        JobId before = checker.lastDelivered();
        long requestedAtNanos = System.nanoTime();
        Object reply = client.call(
                "XREADGROUP",
                "GROUP",
                QueueClients.GROUP,
                name,
                "COUNT",
                "10",
                "BLOCK",
                "200",
                "STREAMS",
                QueueClients.STREAM,
                isResuming ? "0" : NEW);
        List<JobId> jobs = reply instanceof List<?> streams ? idsOf(((List<?>) streams.getFirst()).get(1)) : List.of();
        for (JobId job : jobs) {
            if (isResuming) {
                checker.redelivered(job, requestedAtNanos);
            } else {
                checker.delivered(job, before);
            }
        }
        acknowledge(jobs, !isResuming);
        return !jobs.isEmpty();
    }

    private void claimIdle() throws IOException, InterruptedException {
        long requestedAtNanos = System.nanoTime();
        Object reply = client.call("XAUTOCLAIM", QueueClients.STREAM, QueueClients.GROUP, name, MIN_IDLE_MILLIS, "0");
        List<JobId> jobs = idsOf(((List<?>) reply).get(1));
        jobs.forEach(job -> checker.redelivered(job, requestedAtNanos));
        acknowledge(jobs, false);
    }

    private static List<JobId> idsOf(Object entries) {
        return ((List<?>) entries)
                .stream().map(entry -> JobId.of(((List<?>) entry).getFirst())).toList();
    }

    private void acknowledge(List<JobId> jobs, boolean maySkip) throws InterruptedException {
        List<JobId> done = jobs.stream()
                .filter(_ -> !maySkip || random.nextInt(SKIP_ACK_ONE_IN) > 0)
                .toList();
        if (!done.isEmpty()) {
            List<String> command = new ArrayList<>(Arrays.asList("XACK", QueueClients.STREAM, QueueClients.GROUP));
            done.forEach(job -> command.add(job.toString()));
            boolean hasReply = false;
            while (!hasReply) {
                hasReply = trySend(command); // XACK is idempotent.
            }
            done.forEach(checker::acknowledged);
        }
    }

    /** Sends a command; returns whether it got a reply. */
    private boolean trySend(List<String> command) throws InterruptedException {
        try {
            client.call(command.toArray(String[]::new));
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
