package org.uitto.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import org.uitto.backup.internal.ObjectStore;
import org.uitto.platform.Platform;

/**
 * Uploads points, deletes expired ones and verifies the others on a second thread, so that the first can follow the logs meanwhile. One upload is
 * in progress at a time.
 */
final class PointUploader {
    private final Platform platform;
    private final Executor executor;
    private final ObjectStore store;
    private final ProgressWatch progress;
    private final PointExpiry expiry;
    private final ChainVerifier verifier;

    /** The result of the upload, until it is taken: empty, or its failure. */
    private final BlockingQueue<Optional<Throwable>> outcome = new LinkedBlockingQueue<>();

    private volatile String error = "";

    /** @param executor runs one task at a time */
    PointUploader(BackupSetup setup, Executor executor) {
        this.platform = setup.platform();
        this.executor = executor;
        this.store = setup.store();
        this.progress = new ProgressWatch(platform);
        PointReader reader = setup.reader(progress);
        this.expiry = new PointExpiry(platform, setup.host(), setup.settings(), reader);
        this.verifier = new ChainVerifier(
                platform, setup.settings(), reader, setup.system().log());
    }

    /** Starts to upload {@code file} as the last point of {@code chain}, and deletes the file afterwards. */
    void start(Path file, List<RestorePoint> chain) {
        executor.execute(() -> {
            Optional<Throwable> failure = attempt(() -> {
                try {
                    store.create(chain.getLast().name(), file, progress::advance);
                } finally {
                    Files.deleteIfExists(file);
                }
            });
            outcome.add(failure);
            if (failure.isEmpty()) {
                String ofExpiry = deleteExpired(chain.size() == 1);
                error = attempt(() -> verifier.advance(chain))
                        .map(cause -> "The backups cannot be verified. " + BackupAgent.describe(cause))
                        .orElse(ofExpiry);
            }
        });
    }

    /** Starts to delete the expired points without an upload. */
    void startExpiry() {
        try {
            executor.execute(() -> error = deleteExpired(false));
        } catch (RejectedExecutionException _) {
            // The node is stopping.
        }
    }

    private String deleteExpired(boolean hasNewChain) {
        return attempt(() -> expiry.deleteExpired(hasNewChain))
                .map(cause -> "Expired backups cannot be deleted. " + BackupAgent.describe(cause))
                .orElse("");
    }

    private interface Task {
        void run() throws IOException;
    }

    private Optional<Throwable> attempt(Task task) {
        progress.advance();
        try {
            task.run();
            return Optional.empty();
        } catch (IOException | RuntimeException | Error e) { // The first thread would otherwise wait forever.
            return Optional.of(e);
        } finally {
            progress.stop();
        }
    }

    /** Returns whether the upload has ended within {@code timeout}, and throws if it has failed. */
    boolean await(Duration timeout) throws IOException {
        Optional<Throwable> result;
        try {
            result = timeout.isZero() ? outcome.poll() : platform.poll(outcome, timeout);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new CancellationException("The node is stopping.");
        }
        if (result != null && result.isPresent()) {
            throw new IOException(BackupAgent.describe(result.get()), result.get());
        }
        return result != null;
    }

    boolean isDamaged(List<RestorePoint> chain) {
        return verifier.isDamaged(chain);
    }

    boolean isStalled(Duration limit) {
        return progress.isStalled(limit);
    }

    /** Returns why the last expiry or verification has failed; empty if it has not. */
    String error() {
        return error;
    }
}
