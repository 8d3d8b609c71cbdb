package org.uitto.s3.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;

/** A mock of a bucket with one object, and of STS, over HTTPS on loopback. A test decides which requests fail. */
final class ScriptedBucket implements AutoCloseable {
    /** Sees each request before its body is read. */
    interface Script {
        /** Returns an error such as "409 Conflict", or an empty text to serve the request. */
        String errorFor(String operation, HttpExchange request) throws InterruptedException;
    }

    private static final String ROLE = """
            <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
            <AccessKeyId>role-key</AccessKeyId><SecretAccessKey>dummy</SecretAccessKey>
            <SessionToken>role-token</SessionToken><Expiration>2200-01-01T00:00:00Z</Expiration>
            </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
            """;

    private final HttpsServer server =
            HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, byte[]> parts = new ConcurrentSkipListMap<>();

    final List<String> operations = new CopyOnWriteArrayList<>();
    volatile Script script = (_, _) -> "";

    /** Empty until it is stored. */
    volatile byte[] object = {};

    ScriptedBucket(SSLContext tls) throws IOException {
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.setExecutor(threads);
        server.createContext("/", request -> {
            try (request) {
                serve(request);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        server.start();
    }

    String endpoint() {
        return "https://127.0.0.1:" + server.getAddress().getPort();
    }

    long count(String operation) {
        return operations.stream().filter(operation::equals).count();
    }

    void assembleParts() {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        parts.values().forEach(whole::writeBytes);
        object = whole.toByteArray();
    }

    private static String operationOf(HttpExchange request) {
        String query = request.getRequestURI().getQuery();
        return switch (request.getRequestMethod()) {
            case "PUT" -> query == null ? "put" : query.replaceFirst(".*partNumber=(\\d+).*", "part $1");
            case "POST" -> query == null ? "assume role" : query.contains("uploadId") ? "complete" : "start";
            case "DELETE" -> "abort";
            default -> "get";
        };
    }

    private void serve(HttpExchange request) throws IOException, InterruptedException {
        String operation = operationOf(request);
        operations.add(operation);
        String error =
                operation.equals("get") && object.length == 0 ? "404 NoSuchKey" : script.errorFor(operation, request);
        byte[] body = request.getRequestBody().readAllBytes();
        if (!error.isEmpty()) {
            reply(
                    request,
                    Integer.parseInt(error.substring(0, 3)),
                    "<Error><Code>" + error.substring(4) + "</Code></Error>");
            return;
        }
        String reply = "";
        switch (operation) {
            case "assume role" -> reply = ROLE;
            case "get" -> reply = "x";
            case "put" -> object = body;
            case "start" ->
                reply = "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>";
            case "abort" -> parts.clear();
            case "complete" -> {
                assembleParts();
                reply = "<CompleteMultipartUploadResult/>";
            }
            default -> parts.put(operation, body);
        }
        reply(request, 200, reply);
    }

    private static void reply(HttpExchange request, int status, String body) throws IOException {
        request.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
        if (!body.isEmpty()) {
            request.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
    }
}
