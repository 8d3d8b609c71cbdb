package org.uitto.samples.etcd.auth;

import com.google.common.base.CaseFormat;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** etcd's authentication errors, with its exact status codes and texts, because clients compare both. */
public enum AuthError {
    NOT_ENABLED(Status.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
    NO_ROOT_USER(Status.FAILED_PRECONDITION, "etcdserver: root user does not exist"),
    NO_ROOT_ROLE(Status.FAILED_PRECONDITION, "etcdserver: root user does not have root role"),
    USER_EXISTS(Status.FAILED_PRECONDITION, "etcdserver: user name already exists"),
    USER_EMPTY(Status.INVALID_ARGUMENT, "etcdserver: user name is empty"),
    USER_NOT_FOUND(Status.FAILED_PRECONDITION, "etcdserver: user name not found"),
    ROLE_EXISTS(Status.FAILED_PRECONDITION, "etcdserver: role name already exists"),
    ROLE_EMPTY(Status.INVALID_ARGUMENT, "etcdserver: role name is empty"),
    ROLE_NOT_FOUND(Status.FAILED_PRECONDITION, "etcdserver: role name not found"),
    ROLE_NOT_GRANTED(Status.FAILED_PRECONDITION, "etcdserver: role is not granted to the user"),
    PERMISSION_NOT_GIVEN(Status.INVALID_ARGUMENT, "etcdserver: permission not given"),
    PERMISSION_NOT_GRANTED(Status.FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"),
    PERMISSION_DENIED(Status.PERMISSION_DENIED, "etcdserver: permission denied"),
    WRONG_PASSWORD(Status.INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password"),
    NO_PASSWORD_USER(Status.UNKNOWN, "auth: authentication failed, password was given for no password user"),
    INVALID_TOKEN(Status.UNAUTHENTICATED, "etcdserver: invalid auth token"),
    INVALID_MANAGEMENT(Status.INVALID_ARGUMENT, "etcdserver: invalid auth management");

    private final Status.Code code;
    private final String message;

    AuthError(Status status, String message) {
        this.code = status.getCode();
        this.message = message;
    }

    /** Returns an exception that fails a request with this error. */
    public Denial denial() {
        return new Denial(this);
    }

    /** Returns the error as etcd words it in the {@code cancel_reason} of a watch. */
    public String cancelReason() {
        String name = CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, code.name());
        return "rpc error: code = " + name + " desc = " + message;
    }

    /** A request that was rejected and had no effect. */
    public static final class Denial extends StatusRuntimeException {
        private static final long serialVersionUID = 1;

        private final AuthError error;

        private Denial(AuthError error) {
            super(error.code.toStatus().withDescription(error.message));
            this.error = error;
        }

        /** Returns the reason. */
        public AuthError error() {
            return error;
        }
    }
}
