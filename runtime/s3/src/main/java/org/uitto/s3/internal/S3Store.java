package org.uitto.s3.internal;

import com.typesafe.config.Config;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.ObjectStore;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache.ApacheHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * Objects below a prefix of an S3-compatible bucket. The SDK retries each request. Uploads carry {@code Content-MD5}, because many compatible
 * servers reject the SDK's trailing checksums.
 *
 * <p>After status 409, an upload starts again, up to five times. If the server refuses {@code If-None-Match} with status 501 or 400, the store checks
 * that the object does not exist, and writes it without the condition.
 */
public final class S3Store implements ObjectStore {
    /** S3 requires at least 5 MiB in each part but the last. One part at a time is in memory. */
    private static final int MIN_PART_BYTES = 8 << 20;

    private static final int MAX_PARTS = 10_000;
    private static final int BAD_REQUEST = 400;
    private static final int CONFLICT = 409;
    private static final int PRECONDITION_FAILED = 412;
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final int SERVER_ERROR = 500;
    private static final int NOT_IMPLEMENTED = 501;

    /** The maximum number of retries of an upload after a conflict, and of a part after the retries of the SDK have failed. */
    private static final int RETRIES = 5;

    /** A server may take minutes to assemble the parts of an object, so that request gets the timeout this many times. */
    private static final int COMPLETION_TIMEOUTS = 60;

    /** A request gets the timeout once more for each multiple of this size in its body. */
    private static final int BYTES_PER_TIMEOUT = 2 << 20;

    private final String location;
    private final String bucket;
    private final String prefix;
    private final Duration timeout;
    private final S3Client client;
    private volatile boolean hasConditionalWrites = true;

    /**
     * Creates a client, which sends no request yet.
     *
     * @param location {@code s3://bucket} or {@code s3://bucket/prefix}, without a final slash
     * @param settings those under {@code uitto.backup.s3}
     */
    @SuppressWarnings("deprecation") // The pom explains the choice of the HTTP client.
    public S3Store(String location, Config settings) {
        String[] parts = (location.substring(BackupSettings.S3.length()) + "/").split("/", 2);
        this.location = location;
        this.bucket = parts[0];
        this.prefix = parts[1];
        this.timeout = settings.getDuration("timeout");
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(ApacheHttpClient.builder()
                        .connectionTimeout(timeout)
                        .socketTimeout(Duration.ZERO)) // Each attempt has its own timeout.
                .overrideConfiguration(all -> all.apiCallAttemptTimeout(timeout))
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        String endpoint = settings.getString("endpoint");
        if (!endpoint.isEmpty()) {
            if (!endpoint.matches("https?://[\\w.:\\[\\]-]+(/[\\w./-]*)?")) {
                throw new IllegalArgumentException(
                        "uitto.backup.s3.endpoint must be a URL without credentials, such as https://s3.example.com.");
            }
            builder.endpointOverride(URI.create(endpoint));
        }
        // Other servers rarely have a host name for each bucket.
        builder.forcePathStyle(!endpoint.isEmpty()
                || System.getenv("AWS_ENDPOINT_URL") != null
                || System.getenv("AWS_ENDPOINT_URL_S3") != null);
        if (!settings.getString("region").isEmpty()) {
            builder.region(Region.of(settings.getString("region")));
        }
        String key = settings.getString("access-key-id");
        String secret = settings.getString("secret-access-key");
        if (key.isEmpty() != secret.isEmpty() || !(key + secret).matches("\\p{Graph}*")) {
            throw new IllegalArgumentException(
                    "set both uitto.backup.s3.access-key-id and secret-access-key, without white space, or neither.");
        } else if (!key.isEmpty()) {
            builder.credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(key, secret)));
        }
        this.client = builder.build();
    }

    @Override
    public SortedMap<String, Long> list(String after) throws IOException {
        SortedMap<String, Long> sizes = new TreeMap<>();
        try {
            client.listObjectsV2Paginator(request -> request.bucket(bucket)
                            .prefix(prefix)
                            .delimiter("/")
                            .startAfter(after.isEmpty() ? null : prefix + after))
                    .contents()
                    .forEach(object -> sizes.put(object.key().substring(prefix.length()), object.size()));
            return sizes;
        } catch (SdkException e) {
            throw failure("list", "", e);
        }
    }

    @Override
    public void create(String name, Path content) throws IOException {
        create(name, content, () -> {});
    }

    @Override
    public void create(String name, Path content, Runnable onProgress) throws IOException {
        long size = Files.size(content);
        try {
            // After a conflict, S3 requires a multipart upload to start again.
            retrying(
                    failure -> hasStatus(failure, CONFLICT),
                    () -> size > MIN_PART_BYTES
                            ? createInParts(name, content, size, onProgress)
                            : createAtOnce(name, Files.readAllBytes(content)));
        } catch (SdkException e) {
            throw failure("write", name, e);
        }
    }

    private boolean createAtOnce(String name, byte[] bytes) throws IOException {
        return writeIfAbsent(
                name,
                condition -> client.putObject(
                        request -> request.bucket(bucket)
                                .key(prefix + name)
                                .ifNoneMatch(condition)
                                .contentMD5(Md5Utils.md5AsBase64(bytes))
                                .overrideConfiguration(timeoutFor(bytes.length)),
                        body(bytes)));
    }

    /**
     * Calls {@code write} with the value of {@code If-None-Match}, or with null if the server has no conditional writes. A separate check is
     * enough there, because no two writers choose the same name for different contents.
     *
     * @return false if the object exists, perhaps because the response to an earlier attempt was lost
     */
    private boolean writeIfAbsent(String name, Consumer<@Nullable String> write) throws IOException {
        if (hasConditionalWrites) {
            try {
                write.accept("*");
                return true;
            } catch (S3Exception e) {
                if (hasStatus(e, PRECONDITION_FAILED)) {
                    return false;
                } else if (hasStatus(e, NOT_IMPLEMENTED)) {
                    hasConditionalWrites = false;
                } else if (!hasStatus(e, BAD_REQUEST)) { // Some servers refuse an unknown header with it.
                    throw e;
                }
            }
        }
        if (exists(name)) {
            return false;
        }
        write.accept(null);
        return true;
    }

    private boolean exists(String name) throws IOException {
        try {
            read(name, 0, 1);
            return true;
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    private interface Request<T> {
        T send() throws IOException;
    }

    /** Repeats {@code request} with pauses that start at a quarter of the timeout, and double. */
    private <T> T retrying(Predicate<SdkException> isRetried, Request<T> request) throws IOException {
        for (int retry = 0; ; retry++) {
            try {
                return request.send();
            } catch (SdkException e) {
                if (retry == RETRIES || !isRetried.test(e)) {
                    throw e;
                }
            }
            try {
                Thread.sleep((timeout.toMillis() / 4) << retry);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("An upload to " + location + " was interrupted.");
            }
        }
    }

    private static boolean isTransient(SdkException failure) {
        return !(failure instanceof S3Exception refusal)
                || refusal.isThrottlingException()
                || refusal.statusCode() == BAD_REQUEST // Such as RequestTimeout, BadDigest and ExpiredToken.
                || refusal.statusCode() >= SERVER_ERROR;
    }

    private boolean createInParts(String name, Path content, long size, Runnable onProgress) throws IOException {
        String key = prefix + name;
        int partBytes = Math.toIntExact(Math.max(MIN_PART_BYTES, size / MAX_PARTS + 1));
        String upload = client.createMultipartUpload(
                        request -> request.bucket(bucket).key(key))
                .uploadId();
        boolean isCompleted = false;
        try (DataInputStream input = new DataInputStream(Files.newInputStream(content))) {
            List<CompletedPart> parts = new ArrayList<>();
            for (long offset = 0; offset < size; offset += partBytes) {
                byte[] bytes = new byte[(int) Math.min(partBytes, size - offset)];
                input.readFully(bytes);
                parts.add(retrying(S3Store::isTransient, () -> uploadPart(key, upload, parts.size() + 1, bytes)));
                onProgress.run();
            }
            Consumer<@Nullable String> complete = condition -> client.completeMultipartUpload(request -> request.bucket(
                            bucket)
                    .key(key)
                    .uploadId(upload)
                    .ifNoneMatch(condition)
                    .multipartUpload(all -> all.parts(parts))
                    .overrideConfiguration(timeoutFor((long) COMPLETION_TIMEOUTS * BYTES_PER_TIMEOUT + size / 100)));
            isCompleted = retrying(
                    failure -> failure instanceof S3Exception && isTransient(failure),
                    () -> writeIfAbsent(name, complete));
            return isCompleted;
        } catch (NoSuchUploadException e) {
            if (exists(name)) {
                return false; // An attempt whose response was lost has completed the upload.
            }
            throw e;
        } finally {
            try {
                if (!isCompleted) {
                    abort(key, upload);
                }
            } catch (SdkException _) {
                // Left to deleteIncomplete.
            }
        }
    }

    private CompletedPart uploadPart(String key, String upload, int number, byte[] bytes) {
        String tag = client.uploadPart(
                        request -> request.bucket(bucket)
                                .key(key)
                                .uploadId(upload)
                                .partNumber(number)
                                .contentMD5(Md5Utils.md5AsBase64(bytes))
                                .overrideConfiguration(timeoutFor(bytes.length)),
                        body(bytes))
                .eTag();
        return CompletedPart.builder().partNumber(number).eTag(tag).build();
    }

    private void abort(String key, String upload) {
        try {
            client.abortMultipartUpload(
                    request -> request.bucket(bucket).key(key).uploadId(upload));
        } catch (NoSuchUploadException _) {
            // It was completed or aborted meanwhile.
        }
    }

    /** Unlike {@link RequestBody#fromBytes}, makes no copy. */
    private static RequestBody body(byte[] bytes) {
        return RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(bytes), bytes.length, "application/octet-stream");
    }

    private AwsRequestOverrideConfiguration timeoutFor(long bytes) {
        return AwsRequestOverrideConfiguration.builder()
                .apiCallAttemptTimeout(timeout.multipliedBy(1 + bytes / BYTES_PER_TIMEOUT))
                .build();
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        try {
            return client.getObject(
                    request -> request.bucket(bucket)
                            .key(prefix + name)
                            .range("bytes=" + offset + "-" + (offset + length - 1))
                            .overrideConfiguration(timeoutFor(length)),
                    (response, input) -> {
                        try {
                            byte[] bytes = input.readNBytes(length);
                            if (response.contentLength() != null && response.contentLength() != bytes.length) {
                                throw RetryableException.create("the response has another length than requested");
                            }
                            return bytes;
                        } catch (IOException e) {
                            throw RetryableException.create("the response has ended early", e);
                        }
                    });
        } catch (NoSuchKeyException _) {
            throw new NoSuchFileException(location + "/" + name);
        } catch (SdkException e) {
            if (hasStatus(e, RANGE_NOT_SATISFIABLE)) {
                return new byte[0];
            }
            throw failure("read", name, e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            client.deleteObject(request -> request.bucket(bucket).key(prefix + name));
        } catch (SdkException e) {
            throw failure("delete", name, e);
        }
    }

    @Override
    public void deleteIncomplete(Instant time) throws IOException {
        try {
            client
                    .listMultipartUploadsPaginator(
                            request -> request.bucket(bucket).prefix(prefix))
                    .uploads()
                    .stream()
                    .filter(upload -> upload.key().matches(Pattern.quote(prefix) + "[^/]+\\.uitto"))
                    .filter(upload ->
                            upload.initiated() == null || upload.initiated().isBefore(time))
                    .forEach(upload -> abort(upload.key(), upload.uploadId()));
        } catch (SdkException e) {
            if (e instanceof S3Exception refusal
                    && "NoSuchUpload".equals(refusal.awsErrorDetails().errorCode())) {
                return; // Some servers reply so to the listing, if there is no upload.
            }
            throw failure("abort the incomplete uploads in", "", e);
        }
    }

    @Override
    public Optional<String> endpoint() {
        URI url = client.serviceClientConfiguration()
                .endpointOverride()
                .orElseGet(() -> URI.create("https://"
                        + S3Client.serviceMetadata()
                                .endpointFor(client.serviceClientConfiguration().region())));
        return Optional.of(url.toString().replaceFirst("//[^/]*@", "//"));
    }

    private static boolean hasStatus(SdkException failure, int status) {
        return failure instanceof S3Exception refusal && refusal.statusCode() == status;
    }

    /** Omits the server's own text, which may repeat the access key. */
    private IOException failure(String action, String name, SdkException cause) {
        String reason = cause instanceof S3Exception refusal
                ? "HTTP status " + refusal.statusCode() + " "
                        + Objects.toString(refusal.awsErrorDetails().errorCode(), "")
                : cause.getMessage();
        return new IOException("Cannot " + action + " " + location + "/" + name + ": "
                + String.valueOf(reason).strip()
                + ". Check the bucket, its permissions and the settings under uitto.backup.s3.");
    }

    @Override
    public void close() {
        client.close();
    }
}
