package org.uitto.spring;

import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.pattern.StatusReply.ErrorMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.ErrorResponse;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.uitto.replicated.InvalidArgumentException;
import org.uitto.replicated.ReplicationException;

/**
 * Maps Uitto's failures to responses as in RFC 9457, unless the application handles them. The message of a
 * {@link ReplicationException} names nodes, settings and the exceptions of handlers, so it is only logged.
 *
 * <p>A failure describes one call of Uitto. The request may have made others before it, so only its HTTP method can show that a retry is safe.
 */
@RestControllerAdvice
@ConditionalOnClass(ProblemDetail.class)
final class ProblemResponses {
    private static final Set<HttpMethod> SAFE_METHODS = Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS);
    private static final Logger LOG = LoggerFactory.getLogger(ProblemResponses.class);

    /** Spring passes the outermost exception as {@code thrown}. Throwing it again leaves it to the next resolver. */
    @ExceptionHandler({
        ReplicationException.class,
        TimeoutException.class,
        ErrorMessage.class,
        InvalidArgumentException.class
    })
    ResponseEntity<ProblemDetail> handle(Throwable thrown, HttpMethod method) throws Throwable {
        boolean isRead = SAFE_METHODS.contains(method);
        for (Throwable cause = thrown; cause != null && !hasOwnStatus(cause); cause = cause.getCause()) {
            if (cause instanceof ErrorMessage) {
                return response(409, String.valueOf(cause.getMessage()), false); // It may have stored events.
            } else if (cause instanceof InvalidArgumentException) {
                return response(400, String.valueOf(cause.getMessage()), isRead);
            } else if (cause instanceof ReplicationException || isTimeoutOfAsk(cause)) {
                ResponseEntity<ProblemDetail> response = of(cause, isRead);
                int status = response.getStatusCode().value();
                if (status >= 500 && !(cause instanceof ReplicationException.Overloaded)) { // Overload has a metric.
                    LOG.warn("A request failed with status {}: {}", status, cause.toString());
                }
                return response;
            }
        }
        throw thrown;
    }

    private static ResponseEntity<ProblemDetail> of(Throwable failure, boolean isRead) {
        return switch (failure) {
            case ReplicationException.IdempotencyKeyReused _ ->
                response(
                        422,
                        "The idempotency key was already used by a request that may have taken effect. This one differs from it, or can no longer be repeated.",
                        isRead);
            case ReplicationException.DuplicateKey duplicate -> {
                var response = response(409, "The value of " + duplicate.constraint() + " is already in use.", false);
                Objects.requireNonNull(response.getBody()).setProperty("constraint", duplicate.constraint());
                yield response;
            }
            case ReplicationException.BrokenReference broken -> {
                var response =
                        response(409, "The request would break the reference " + broken.reference() + ".", false);
                Objects.requireNonNull(response.getBody()).setProperty("reference", broken.reference());
                yield response;
            }
            case ReplicationException.Conflict _ ->
                response(409, "The data was changed by other requests at the same time.", isRead);
            case ReplicationException.Refused refused ->
                response(
                        409,
                        refused.reply().orElse("") instanceof StatusReply<?> status
                                        && status.getError() instanceof ErrorMessage error
                                ? String.valueOf(error.getMessage())
                                : "The request is not possible in the present state.",
                        false);
            case ReplicationException.AlreadyHandled _ ->
                response(409, "The request has already taken effect, but its result is not available.", false);
            default -> serverError(failure, isRead);
        };
    }

    private static ResponseEntity<ProblemDetail> serverError(Throwable failure, boolean isRead) {
        String advice = isRead
                ? ""
                : " The request may have taken effect, or a part of it. Repeat it only with the same idempotency key.";
        if (!(failure instanceof ReplicationException known && known.isWithoutEffect())) {
            return response(504, "The request timed out." + advice, isRead);
        } else if (failure instanceof ReplicationException.MemoryLimitReached) {
            return response(507, "The service has no space for the request." + advice, isRead);
        }
        boolean isTemporary = !(failure instanceof ReplicationException.Rejected)
                || failure instanceof ReplicationException.OutboxFull
                || failure instanceof ReplicationException.SlicesMoved
                || failure instanceof ReplicationException.UniqueUnavailable
                || (failure instanceof ReplicationException.ViewUnavailable view && view.isBuilding());
        return isTemporary
                ? response(503, "The service is temporarily unavailable." + advice, isRead)
                : response(500, "The request failed." + advice, isRead);
    }

    private static boolean hasOwnStatus(Throwable exception) {
        return exception instanceof ErrorResponse
                || AnnotatedElementUtils.hasAnnotation(exception.getClass(), ResponseStatus.class);
    }

    /** An ask fails with the JDK's class, which other libraries throw too. Only the class that created it tells them apart. */
    private static boolean isTimeoutOfAsk(Throwable exception) {
        StackTraceElement[] frames = exception.getStackTrace();
        String creator = frames.length == 0 ? "" : frames[0].getClassName();
        return exception instanceof TimeoutException && creator.matches("org\\.(uitto|apache\\.pekko)\\..*");
    }

    private static ResponseEntity<ProblemDetail> response(int status, String detail, boolean isRetrySafe) {
        ProblemDetail problem = ProblemDetail.forStatusAndDetail(HttpStatusCode.valueOf(status), detail);
        problem.setProperty("retrySafe", isRetrySafe);
        ResponseEntity.BodyBuilder response = ResponseEntity.status(status);
        return (status == 503 && isRetrySafe ? response.header("Retry-After", "1") : response).body(problem);
    }
}
