package org.uitto.samples.etcd;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;

/** Formats gRPC errors as etcd's JSON gateway does. */
final class JsonFailures {
    private JsonFailures() {}

    /** @param isUnary whether the method returns a single response */
    static FullHttpResponse response(Status status, boolean isUnary) {
        return JsonGateway.response(
                HttpResponseStatus.valueOf(httpStatus(status.getCode())), isUnary ? text(status) : inStream(status));
    }

    /** Returns the status for a request that is not valid JSON or does not match its method. */
    static Status unreadable(IOException failure) {
        String message = failure instanceof JsonProcessingException json
                ? json.getOriginalMessage() // Without the source location.
                : String.valueOf(failure.getMessage()).replaceFirst("^[\\w.$]+: ", ""); // Without the exception class.
        return Status.INVALID_ARGUMENT.withDescription(message);
    }

    private static String message(Status status) {
        return status.getDescription() == null ? status.getCode().toString() : status.getDescription();
    }

    /** Formats the error of a unary method: the message twice, and the gRPC code. */
    static String text(Status status) {
        var text = JsonNodeFactory.instance.objectNode();
        text.put("error", message(status))
                .put("message", message(status))
                .put("code", status.getCode().value());
        return text.toString();
    }

    /** Formats the error of a streaming method, as its last or only message. */
    static String inStream(Status status) {
        int httpStatus = httpStatus(status.getCode());
        var text = JsonNodeFactory.instance.objectNode();
        text.putObject("error")
                .put("grpc_code", status.getCode().value())
                .put("http_code", httpStatus)
                .put("message", message(status))
                .put("http_status", HttpResponseStatus.valueOf(httpStatus).reasonPhrase());
        return text.toString();
    }

    private static int httpStatus(Status.Code code) {
        return switch (code) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case RESOURCE_EXHAUSTED -> 429;
            case CANCELLED -> 408;
            case FAILED_PRECONDITION -> 412;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            default -> 500;
        };
    }
}
