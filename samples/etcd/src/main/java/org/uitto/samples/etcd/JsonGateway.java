package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import com.ibm.etcd.api.WatchRequest;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufOutputStream;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.samples.etcd.HttpRequestReader.Request;

/**
 * Serves etcd's JSON gateway on one connection; each path maps to a gRPC method. As in etcd, 64-bit numbers are
 * strings, bytes are base64, and default values are omitted.
 */
@SuppressWarnings("FutureReturnValueIgnored") // As in JsonToGrpcCallAdapter.
final class JsonGateway extends SimpleChannelInboundHandler<Request> {
    private static final Logger LOG = LoggerFactory.getLogger(JsonGateway.class);
    private static final Pattern METHOD =
            Pattern.compile("/v3(?:beta)?/(.*)"); // Clients written for etcd 3.3 use v3beta.
    private static final Map<String, String> IRREGULAR_PATHS = Map.of(
            "kv/compact", "kv/compaction",
            "watch/watch", "watch",
            "maintenance/moveleader", "maintenance/transfer-leadership",
            "auth/user/changepassword", "auth/user/changepw",
            "auth/user/grantrole", "auth/user/grant",
            "auth/user/revokerole", "auth/user/revoke",
            "auth/role/grantpermission", "auth/role/grant",
            "auth/role/revokepermission", "auth/role/revoke");
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

    private final Map<String, ServerMethodDefinition<?, ?>> methods;
    private final Executor executor;
    private final HttpEndpoints endpoints;
    private final int maxMessageBytes;
    private final Queue<Request> queue = new ArrayDeque<>();
    private @Nullable JsonToGrpcCallAdapter<?, ?> call;

    private JsonGateway(
            Map<String, ServerMethodDefinition<?, ?>> methods,
            Executor executor,
            HttpEndpoints endpoints,
            int maxMessageBytes) {
        this.maxMessageBytes = maxMessageBytes;
        this.methods = methods;
        this.executor = executor;
        this.endpoints = endpoints;
    }

    /**
     * Installs the gateway on {@code connection}.
     *
     * @param methods by their {@link #paths}
     * @param executor runs the methods
     * @param endpoints the plain HTTP endpoints
     * @param maxMessageBytes the size limit of a request in gRPC's encoding
     */
    static void serve(
            ChannelPipeline connection,
            Map<String, ServerMethodDefinition<?, ?>> methods,
            Executor executor,
            HttpEndpoints endpoints,
            int maxMessageBytes) {
        connection.addLast(
                new HttpServerCodec(),
                new HttpServerKeepAliveHandler(),
                new HttpServerExpectContinueHandler(),
                new HttpRequestReader(maxMessageBytes * 3L / 2), // Base64 adds a third.
                new JsonGateway(methods, executor, endpoints, maxMessageBytes));
    }

    /**
     * Returns a method's paths below {@code /v3}, such as {@code lease/grant} for {@code LeaseGrant} of {@code Lease}.
     */
    static List<String> paths(MethodDescriptor<?, ?> method) {
        String service = String.valueOf(method.getServiceName()).replaceFirst(".*\\.", "");
        String name = String.valueOf(method.getBareMethodName())
                .replaceFirst("^" + service + "(?=[A-Z])", "")
                .replaceFirst("^(Member|User|Role)(?=[A-Z])", "$1/");
        String path = (service + "/" + name).toLowerCase(Locale.ROOT);
        path = IRREGULAR_PATHS.getOrDefault(path, path);
        return service.equals("Lease") ? List.of(path, "kv/" + path) : List.of(path); // etcd serves both.
    }

    /** Queues the request; a connection's requests are handled one at a time. */
    @Override
    protected void channelRead0(ChannelHandlerContext client, Request request) {
        queue.add(request);
        client.channel()
                .config()
                .setAutoRead(queue.size() == 1); // Reading must continue in order to detect a disconnect.
        if (queue.size() == 1) {
            respond(client, queue.element());
        }
    }

    private void onResponseWritten(ChannelHandlerContext client) {
        call = null;
        queue.remove();
        client.channel().config().setAutoRead(queue.size() < 2);
        if (!queue.isEmpty()) {
            respond(client, queue.element());
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext client) {
        if (call != null) {
            call.cancel();
        }
        client.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext client, Throwable failure) {
        LOG.debug("Closing the HTTP connection of {}", client.channel().remoteAddress(), failure);
        client.close();
    }

    private void respond(ChannelHandlerContext client, Request request) {
        HttpRequest head = request.head();
        Optional<QueryStringDecoder> uri = request.isMalformed() ? Optional.empty() : decode(head.uri());
        if (uri.isEmpty()) {
            FullHttpResponse refusal = response(HttpResponseStatus.BAD_REQUEST, "{\"error\":\"Bad Request\"}");
            HttpUtil.setKeepAlive(refusal, false);
            client.writeAndFlush(refusal);
        } else if (head.headers().contains(HttpHeaderNames.ORIGIN)) {
            // Only browsers send Origin, and web pages must not reach this server.
            respond(
                    client,
                    head,
                    response(HttpResponseStatus.FORBIDDEN, "{\"error\":\"No web page may ask this server\"}"));
        } else {
            route(client, request, uri.get());
        }
    }

    /** Returns empty if {@code uri} has an invalid escape sequence. */
    private static Optional<QueryStringDecoder> decode(String uri) {
        try {
            QueryStringDecoder decoder = new QueryStringDecoder(uri);
            decoder.path();
            decoder.parameters();
            return Optional.of(decoder);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private void route(ChannelHandlerContext client, Request request, QueryStringDecoder uri) {
        HttpRequest head = request.head();
        Matcher path = METHOD.matcher(uri.path());
        ServerMethodDefinition<?, ?> method = path.matches() ? methods.get(path.group(1)) : null;
        Optional<CompletionStage<HttpEndpoints.Page>> page =
                head.method().equals(HttpMethod.GET) ? endpoints.at(uri.path(), uri.parameters()) : Optional.empty();
        if (page.isPresent()) {
            page.get()
                    .thenAccept(
                            made -> respond(client, head, response(made.status(), bytes(made.text()), made.type())));
        } else if (method == null) {
            respond(client, head, response(HttpResponseStatus.NOT_FOUND, "{\"error\":\"Not Found\"}"));
        } else if (!head.method().equals(HttpMethod.POST)) {
            respond(
                    client,
                    head,
                    response(HttpResponseStatus.METHOD_NOT_ALLOWED, "{\"error\":\"Method Not Allowed\"}"));
        } else if (request.body().isEmpty()) {
            refuseAsTooLarge(client, head, request.bodyBytes());
        } else {
            call(client, head, method, request.body().get());
        }
    }

    /** A response in HTTP/1.0 closes the connection. */
    private void respond(ChannelHandlerContext client, HttpRequest head, FullHttpResponse response) {
        client.writeAndFlush(response.setProtocolVersion(head.protocolVersion()))
                .addListener(_ -> onResponseWritten(client));
    }

    private void refuseAsTooLarge(ChannelHandlerContext client, HttpRequest head, long bytes) {
        Status status = Status.RESOURCE_EXHAUSTED.withDescription(
                "grpc: received message larger than max (" + bytes + " vs. " + maxMessageBytes + ")");
        respond(client, head, JsonFailures.response(status, true));
    }

    private <Q, R> void call(
            ChannelHandlerContext client, HttpRequest head, ServerMethodDefinition<Q, R> method, String body) {
        try {
            List<Q> requests = parse(method.getMethodDescriptor(), body.isBlank() ? "{}" : body);
            int largest = requests.stream()
                    .mapToInt(each -> ((Message) each).getSerializedSize())
                    .max()
                    .orElse(0);
            if (largest > maxMessageBytes) {
                refuseAsTooLarge(client, head, largest);
            } else {
                call = new JsonToGrpcCallAdapter<>(
                        method, head, requests, client, executor, () -> onResponseWritten(client));
            }
        } catch (IOException e) {
            respond(client, head, JsonFailures.response(JsonFailures.unreadable(e), true));
        } catch (RuntimeException | Error e) {
            respond(
                    client,
                    head,
                    JsonFailures.response(internalError("read the request", method.getMethodDescriptor(), e), true));
        }
    }

    /** Logs a failure of the gateway itself, and returns the status for the client. */
    static Status internalError(String action, MethodDescriptor<?, ?> method, Throwable failure) {
        String text = "The JSON gateway could not " + action + " of " + method.getFullMethodName();
        LOG.error(text, failure);
        return Status.INTERNAL.withDescription(text + ". The server's log has the reason.");
    }

    /** Parses the body: a sequence of JSON objects for a client-streaming method, otherwise only the first object. */
    private static <Q> List<Q> parse(MethodDescriptor<Q, ?> method, String body) throws IOException {
        if (method.getType().clientSendsOneMessage()) {
            return List.of(parseOne(method, body));
        }
        List<Q> requests = new ArrayList<>();
        try (MappingIterator<JsonNode> each = JSON.readerFor(JsonNode.class).readValues(body)) {
            while (each.hasNextValue()) {
                JsonNode json = each.nextValue();
                requests.add(withFragmentFlag(parseOne(method, json.toString()), json));
            }
        }
        return Collections.unmodifiableList(requests);
    }

    /** Adds the field that the parser has skipped, because the generated class lacks it. */
    @SuppressWarnings("unchecked") // The request keeps its type.
    private static <Q> Q withFragmentFlag(Q request, JsonNode json) {
        if (request instanceof WatchRequest watch
                && watch.hasCreateRequest()
                && json.findPath("fragment").asBoolean()) {
            return (Q) watch.toBuilder()
                    .setCreateRequest(WatchFragments.request(watch.getCreateRequest().toBuilder()))
                    .build();
        }
        return request;
    }

    @SuppressWarnings("unchecked") // The request prototype has type Q.
    private static <Q> Q parseOne(MethodDescriptor<Q, ?> method, String json) throws InvalidProtocolBufferException {
        var marshaller = (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
        Message.Builder request = ((Message) marshaller.getMessagePrototype()).newBuilderForType();
        PARSER.merge(json, request);
        return (Q) request.build();
    }

    /** Prints outside of the heap and without copies, because a response can be as large as the store. */
    static ByteBuf print(ByteBufAllocator allocator, String prefix, Object message, String suffix) {
        ByteBuf json = allocator.compositeDirectBuffer(Integer.MAX_VALUE);
        try {
            Writer out = new OutputStreamWriter(new ByteBufOutputStream(json), UTF_8);
            PRINTER.appendTo((Message) message, out.append(prefix));
            out.append(suffix).close();
            return json.retain();
        } catch (IOException e) {
            throw new IllegalStateException("Cannot print an etcd message as JSON", e);
        } finally {
            json.release();
        }
    }

    static FullHttpResponse response(HttpResponseStatus status, String json) {
        return response(status, bytes(json), HttpHeaderValues.APPLICATION_JSON);
    }

    static FullHttpResponse response(HttpResponseStatus status, ByteBuf body, CharSequence type) {
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
        HttpUtil.setContentLength(response, response.content().readableBytes());
        return response;
    }

    static ByteBuf bytes(String text) {
        return Unpooled.copiedBuffer(text, UTF_8);
    }
}
