package org.uitto.laboratory.queue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.uitto.laboratory.queue.QueueChecker.JobId;

/**
 * Does jobs until it is interrupted, as a worker of a group should: after a lost connection it first asks for what it has been given and
 * has not acknowledged, and now and then it takes over what others leave lying about. Some of its own it forgets.
 */
final class Worker implements Runnable {
    private static final String NEW = ">";
    private static final int FORGETS_ONE_OF = 200;
    private static final int LOOKS_AROUND_EVERY = 50;
    private static final String LEFT_FOR_MILLIS = "2000";

    private final String name;
    private final ClusterClient access;
    private final QueueChecker witness;
    private final Random random;

    Worker(int number, ClusterClient access, QueueChecker witness) {
        this.name = "worker-" + number;
        this.access = access;
        this.witness = witness;
        this.random = new Random(number);
    }

    @Override
    public void run() {
        boolean isResuming = true;
        try (access) {
            for (int round = 1; !Thread.currentThread().isInterrupted(); round++) {
                try {
                    if (round % LOOKS_AROUND_EVERY == 0) {
                        takeOver();
                    }
                    boolean hasFound = work(isResuming);
                    isResuming = isResuming && hasFound;
                } catch (IOException e) {
                    isResuming = true;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // It ends.
        } catch (RuntimeException e) {
            witness.failed(e);
        }
    }

    /** Whether there was something to do. */
    private boolean work(boolean isResuming) throws IOException, InterruptedException {
        JobId before = witness.lastGiven();
        long askedAtNanos = System.nanoTime();
        Object reply = access.call(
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
        List<JobId> jobs = reply instanceof List<?> streams ? idsOf(((List<?>) streams.get(0)).get(1)) : List.of();
        for (JobId job : jobs) {
            if (isResuming) {
                witness.givenAgain(job, askedAtNanos);
            } else {
                witness.given(job, before);
            }
        }
        acknowledge(jobs, !isResuming);
        return !jobs.isEmpty();
    }

    private void takeOver() throws IOException, InterruptedException {
        long askedAtNanos = System.nanoTime();
        Object reply = access.call("XAUTOCLAIM", QueueClients.STREAM, QueueClients.GROUP, name, LEFT_FOR_MILLIS, "0");
        List<JobId> jobs = idsOf(((List<?>) reply).get(1));
        jobs.forEach(job -> witness.givenAgain(job, askedAtNanos));
        acknowledge(jobs, false);
    }

    private static List<JobId> idsOf(Object entries) {
        return ((List<?>) entries)
                .stream().map(entry -> JobId.of(((List<?>) entry).get(0))).toList();
    }

    private void acknowledge(List<JobId> jobs, boolean mayForget) throws InterruptedException {
        List<JobId> done = jobs.stream()
                .filter(job -> !mayForget || random.nextInt(FORGETS_ONE_OF) > 0)
                .toList();
        if (!done.isEmpty()) {
            List<String> command = new ArrayList<>(Arrays.asList("XACK", QueueClients.STREAM, QueueClients.GROUP));
            done.forEach(job -> command.add(job.toString()));
            boolean isAnswered = false;
            while (!isAnswered) {
                isAnswered = say(command); // It does no harm to say it twice.
            }
            done.forEach(witness::acknowledged);
        }
    }

    /** Whether there was an answer. */
    private boolean say(List<String> command) throws InterruptedException {
        try {
            access.call(command.toArray(String[]::new));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
