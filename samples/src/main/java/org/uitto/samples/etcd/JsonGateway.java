package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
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

/**
 * etcd's API as JSON over HTTP, for one connection: each path stands for a method of gRPC. 64-bit numbers are texts, bytes are in base64,
 * and what has its default is left out, as etcd does it.
 */
@SuppressWarnings("FutureReturnValueIgnored") // As in JsonCall.
final class JsonGateway extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Pattern METHOD = Pattern.compile("/v3(?:beta)?/(.*)"); // Clients that know etcd 3.3 say beta.
    private static final Map<String, String> OWN_PATHS = Map.of(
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

    private record Question(HttpMethod method, String path, String body, boolean isOfWebPage) {}

    private final Map<String, ServerMethodDefinition<?, ?>> methods;
    private final Executor executor;
    private final HttpEndpoints pages;
    private final Queue<Question> questions = new ArrayDeque<>();
    private @Nullable JsonCall<?, ?> call;

    private JsonGateway(Map<String, ServerMethodDefinition<?, ?>> methods, Executor executor, HttpEndpoints pages) {
        this.methods = methods;
        this.executor = executor;
        this.pages = pages;
    }

    /**
     * Serves it to the client of {@code connection}.
     *
     * @param methods by their {@link #paths}
     * @param executor runs them
     * @param pages are there besides
     */
    static void serve(
            ChannelPipeline connection,
            Map<String, ServerMethodDefinition<?, ?>> methods,
            Executor executor,
            HttpEndpoints pages,
            int maxRequestBytes) {
        connection.addLast(
                new HttpServerCodec(),
                new HttpServerKeepAliveHandler(),
                new HttpObjectAggregator(maxRequestBytes),
                new JsonGateway(methods, executor, pages));
    }

    /** Under which paths below {@code /v3} a method is found, such as {@code lease/grant} for {@code LeaseGrant} of {@code Lease}. */
    static List<String> paths(MethodDescriptor<?, ?> method) {
        String service = String.valueOf(method.getServiceName()).replaceFirst(".*\\.", "");
        String name = String.valueOf(method.getBareMethodName())
                .replaceFirst("^" + service + "(?=[A-Z])", "")
                .replaceFirst("^(Member|User|Role)(?=[A-Z])", "$1/");
        String path = (service + "/" + name).toLowerCase(Locale.ROOT);
        path = OWN_PATHS.getOrDefault(path, path);
        return service.equals("Lease") ? List.of(path, "kv/" + path) : List.of(path); // Both are etcd's.
    }

    /** One after the other. */
    @Override
    protected void channelRead0(ChannelHandlerContext client, FullHttpRequest request) {
        questions.add(new Question(
                request.method(),
                new QueryStringDecoder(request.uri()).path(),
                request.content().toString(UTF_8),
                request.headers().contains(HttpHeaderNames.ORIGIN)));
        client.channel().config().setAutoRead(questions.size() == 1); // Who reads on notices that a client has gone.
        if (questions.size() == 1) {
            answer(client, questions.element());
        }
    }

    private void answered(ChannelHandlerContext client) {
        call = null;
        questions.remove();
        client.channel().config().setAutoRead(questions.size() < 2);
        if (!questions.isEmpty()) {
            answer(client, questions.element());
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext client) {
        if (call != null) {
            call.cancel();
        }
        client.fireChannelInactive();
    }

    private void answer(ChannelHandlerContext client, Question question) {
        Matcher path = METHOD.matcher(question.path());
        ServerMethodDefinition<?, ?> method = path.matches() ? methods.get(path.group(1)) : null;
        Optional<CompletionStage<HttpEndpoints.Page>> page =
                question.method().equals(HttpMethod.GET) ? pages.at(question.path()) : Optional.empty();
        if (question.isOfWebPage()) { // Only browsers say so, and no page has any business here.
            answer(client, HttpResponseStatus.FORBIDDEN, "{\"error\":\"No web page may ask this server\"}");
        } else if (page.isPresent()) {
            page.get().thenAccept(made -> answer(client, response(made.status(), made.text(), made.type())));
        } else if (method == null) {
            answer(client, HttpResponseStatus.NOT_FOUND, "{\"error\":\"Not Found\"}");
        } else if (!question.method().equals(HttpMethod.POST)) {
            answer(client, HttpResponseStatus.METHOD_NOT_ALLOWED, "{\"error\":\"Method Not Allowed\"}");
        } else {
            call(client, method, question.body());
        }
    }

    private void answer(ChannelHandlerContext client, HttpResponseStatus status, String json) {
        answer(client, response(status, json));
    }

    private void answer(ChannelHandlerContext client, FullHttpResponse response) {
        client.writeAndFlush(response).addListener(written -> answered(client));
    }

    private <Q, R> void call(ChannelHandlerContext client, ServerMethodDefinition<Q, R> method, String body) {
        try {
            List<Q> requests = parse(method.getMethodDescriptor(), body.isBlank() ? "{}" : body);
            call = new JsonCall<>(method, requests, client, executor, () -> answered(client));
        } catch (IOException e) {
            answer(client, HttpResponseStatus.BAD_REQUEST, JsonFailures.text(JsonFailures.unreadable(e)));
        }
    }

    /** A method that takes many requests may have them one after the other; of others the first counts. */
    private static <Q> List<Q> parse(MethodDescriptor<Q, ?> method, String body) throws IOException {
        if (method.getType().clientSendsOneMessage()) {
            return List.of(parseOne(method, body));
        }
        List<Q> requests = new ArrayList<>();
        try (MappingIterator<JsonNode> each = JSON.readerFor(JsonNode.class).readValues(body)) {
            while (each.hasNextValue()) {
                requests.add(parseOne(method, each.nextValue().toString()));
            }
        }
        return requests;
    }

    @SuppressWarnings("unchecked") // The prototype of a request is one.
    private static <Q> Q parseOne(MethodDescriptor<Q, ?> method, String json) throws InvalidProtocolBufferException {
        var marshaller = (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
        Message.Builder request = ((Message) marshaller.getMessagePrototype()).newBuilderForType();
        PARSER.merge(json, request);
        return (Q) request.build();
    }

    static String print(Object message) {
        try {
            return PRINTER.print((Message) message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("A message of etcd's protocol can't be JSON", e);
        }
    }

    static FullHttpResponse response(HttpResponseStatus status, String json) {
        return response(status, json, HttpHeaderValues.APPLICATION_JSON);
    }

    private static FullHttpResponse response(HttpResponseStatus status, String text, CharSequence type) {
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, bytes(text));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
        HttpUtil.setContentLength(response, response.content().readableBytes());
        return response;
    }

    static ByteBuf bytes(String text) {
        return Unpooled.copiedBuffer(text, UTF_8);
    }
}
