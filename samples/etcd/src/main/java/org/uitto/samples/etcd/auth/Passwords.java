package org.uitto.samples.etcd.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Status;
import java.util.Arrays;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Hashes and verifies passwords with bcrypt, as etcd does, so that hashes can move between the two. The work is slow by design and any
 * client can request it, so it runs on a few threads of its own with a bounded queue. Thread-safe.
 */
public final class Passwords {
    /** bcrypt ignores the rest of a password. */
    private static final int MAX_BYTES = 72;

    private static final int MAX_WAITING = 1_000;
    private static final BCrypt.Version VERSION = BCrypt.Version.VERSION_2A;

    private final int cost;
    private final ThreadPoolExecutor executor;

    /** @param cost the base-2 logarithm of the rounds for new hashes, from 4 to 31 */
    public Passwords(int cost) {
        this.cost = cost;
        int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        this.executor = new ThreadPoolExecutor(
                threads,
                threads,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_WAITING),
                new ThreadFactoryBuilder()
                        .setNameFormat("etcd-bcrypt-%d")
                        .setDaemon(true)
                        .build(),
                (_, _) -> {
                    throw Status.RESOURCE_EXHAUSTED
                            .withDescription("etcdserver: too many requests")
                            .asRuntimeException();
                });
        executor.allowCoreThreadTimeOut(true);
    }

    /** Hashes {@code password} with a new salt. */
    public CompletionStage<ByteString> hash(String password) {
        return submit(() -> ByteString.copyFrom(
                BCrypt.with(VERSION, LongPasswordStrategies.none()).hash(cost, significantBytes(password))));
    }

    /** Returns whether {@code hash} belongs to {@code password}; false if it is not a bcrypt hash. */
    public CompletionStage<Boolean> matches(String password, ByteString hash) {
        return submit(() -> {
            try {
                return BCrypt.verifyer(VERSION, LongPasswordStrategies.none())
                        .verify(significantBytes(password), hash.toByteArray())
                        .verified;
            } catch (IllegalArgumentException _) {
                return false;
            }
        });
    }

    /** Skips the work if the client has given up while it was queued. */
    private <T> CompletionStage<T> submit(Supplier<T> work) {
        Context call = Context.current();
        return CompletableFuture.supplyAsync(
                () -> {
                    if (call.isCancelled()) {
                        throw new CancellationException();
                    }
                    return work.get();
                },
                executor);
    }

    private static byte[] significantBytes(String password) {
        byte[] bytes = password.getBytes(UTF_8);
        return Arrays.copyOf(bytes, Math.min(bytes.length, MAX_BYTES));
    }
}
