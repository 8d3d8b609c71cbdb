package org.uitto.tools.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;
import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.terminal.LineEscaper;

/**
 * Serves the console's files and its data on loopback. It uses the JDK's server, so that an application needs no HTTP library.
 *
 * <p>The secret travels in a header. A cookie would also be sent to the servers on all other ports of the host.
 */
public final class ConsoleServer implements AutoCloseable {
    private static final String HOST = "127.0.0.1";

    /** Accepts any port, because a tunnel may have another one. */
    private static final Pattern OWN_HOST = Pattern.compile("(127\\.0\\.0\\.1|localhost)(:\\d+)?");

    private static final Set<String> PAGES =
            Set.of("/", "/types", "/ids", "/entity", "/views", "/query", "/sql", "/messages");
    private static final Pattern FILE = Pattern.compile("/(?:console|shared)/[a-z]+\\.(html|css|js|svg)");
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

    /** With trusted types, the browser refuses to parse any string as markup. */
    private static final String POLICY =
            "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; require-trusted-types-for 'script'";

    private record Response(int status, String type, String body) {
        static Response error(int status, String message) {
            return new Response(
                    status,
                    "application/json",
                    jsonObject().put("error", message).toString());
        }
    }

    private final Map<String, Function<QueryString, ObjectNode>> endpoints;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final String secret;

    /**
     * Starts a server.
     *
     * @param port 0 for a free one
     * @param endpoints the sources of data by path. They may block, and throw an {@link IllegalArgumentException} for invalid input
     * @throws SettingsRefused if the port cannot be bound
     */
    public ConsoleServer(int port, Map<String, Function<QueryString, ObjectNode>> endpoints) {
        this.endpoints = Map.copyOf(endpoints);
        byte[] random = new byte[16];
        new SecureRandom().nextBytes(random);
        this.secret = HexFormat.of().formatHex(random);
        try {
            this.server = HttpServer.create(new InetSocketAddress(InetAddress.getAllByName(HOST)[0], port), 0);
        } catch (IOException e) {
            throw new SettingsRefused("--port: cannot listen at " + HOST + ":" + port + ": " + e.getMessage()
                    + ". Choose another port, or omit the option to get a free one.");
        }
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    /** Returns the link to open. The secret is in its fragment, which browsers do not send. */
    public String link() {
        return "http://" + HOST + ":" + server.getAddress().getPort() + "/#secret=" + secret;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Response response = respond(exchange);
            Headers headers = exchange.getResponseHeaders();
            headers.set("Content-Type", response.type() + "; charset=utf-8");
            headers.set("Content-Security-Policy", POLICY);
            headers.set("X-Content-Type-Options", "nosniff");
            headers.set("Referrer-Policy", "no-referrer");
            headers.set("Cache-Control", "no-store");
            headers.set("Allow", "GET");
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.sendResponseHeaders(response.status(), -1);
            } else {
                byte[] body = response.body().getBytes(UTF_8);
                exchange.sendResponseHeaders(response.status(), body.length);
                exchange.getResponseBody().write(body);
            }
        }
    }

    private Response respond(HttpExchange exchange) throws IOException {
        Headers headers = exchange.getRequestHeaders();
        String host = requireNonNullElse(headers.getFirst("Host"), "");
        String origin = headers.getFirst("Origin");
        if (!OWN_HOST.matcher(host).matches()) {
            return Response.error(421, "The console accepts only the host names 127.0.0.1 and localhost.");
        } else if (origin != null && !origin.equals("http://" + host)) {
            return Response.error(403, "The console accepts no requests from other origins.");
        } else if (!exchange.getRequestMethod().equals("GET")) {
            return Response.error(405, "The console is read-only, and accepts only GET.");
        }
        String path = exchange.getRequestURI().getRawPath();
        Function<QueryString, ObjectNode> endpoint = endpoints.get(path);
        if (endpoint == null) {
            return file(PAGES.contains(path) ? "/console/index.html" : path);
        }
        String authorization = requireNonNullElse(headers.getFirst("Authorization"), "");
        if (!MessageDigest.isEqual(("Bearer " + secret).getBytes(UTF_8), authorization.getBytes(UTF_8))) {
            return Response.error(
                    401, "The secret is missing or outdated. Open the link that \"uitto console\" has printed.");
        }
        return data(
                endpoint,
                new QueryString(requireNonNullElse(exchange.getRequestURI().getRawQuery(), "")));
    }

    private static Response data(Function<QueryString, ObjectNode> endpoint, QueryString query) {
        try {
            return new Response(
                    200,
                    "application/json",
                    LineEscaper.ofData(endpoint.apply(query).toString()));
        } catch (RuntimeException e) {
            return Response.error(
                    StageFailures.causeOf(e) instanceof IllegalArgumentException ? 400 : 503, describe(e));
        }
    }

    /** Returns the text that a page shows for {@code failure}. */
    public static String describe(Throwable failure) {
        Throwable cause = StageFailures.causeOf(failure);
        return cause instanceof TimeoutException
                ? "The cluster did not reply in time. Check the overview, or raise --timeout."
                : requireNonNullElse(cause.getMessage(), cause.toString());
    }

    private static Response file(String path) throws IOException {
        Matcher name = FILE.matcher(path);
        try (InputStream content = name.matches() ? ConsoleServer.class.getResourceAsStream("/web" + path) : null) {
            return content == null
                    ? Response.error(404, "The console has no such page. Its overview is at /.")
                    : new Response(
                            200,
                            TYPES.getOrDefault(name.group(1), "text/plain"),
                            new String(content.readAllBytes(), UTF_8));
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
