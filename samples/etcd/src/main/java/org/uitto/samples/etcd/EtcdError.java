package org.uitto.samples.etcd;

import io.grpc.Status;

/** etcd's errors, with its exact status codes and texts, because clients compare both. */
enum EtcdError {
    EMPTY_KEY(Status.Code.INVALID_ARGUMENT, "key is not provided"),
    KEY_NOT_FOUND(Status.Code.INVALID_ARGUMENT, "key not found"),
    VALUE_PROVIDED(Status.Code.INVALID_ARGUMENT, "value is provided"),
    LEASE_PROVIDED(Status.Code.INVALID_ARGUMENT, "lease is provided"),
    TOO_MANY_OPS(Status.Code.INVALID_ARGUMENT, "too many operations in txn request"),
    DUPLICATE_KEY(Status.Code.INVALID_ARGUMENT, "duplicate key given in txn request"),
    REQUEST_TOO_LARGE(Status.Code.INVALID_ARGUMENT, "request is too large"),
    COMPACTED(Status.Code.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
    FUTURE_REVISION(Status.Code.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
    NO_SPACE(Status.Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
    LEASE_NOT_FOUND(Status.Code.NOT_FOUND, "requested lease not found"),
    LEASE_EXISTS(Status.Code.FAILED_PRECONDITION, "lease already exists"),
    LEASE_TTL_TOO_LARGE(Status.Code.OUT_OF_RANGE, "too large lease TTL"),
    MEMBER_NOT_FOUND(Status.Code.NOT_FOUND, "member not found"),
    MEMBER_NOT_LEARNER(Status.Code.FAILED_PRECONDITION, "can only promote a learner member"),
    BAD_TRANSFEREE(Status.Code.FAILED_PRECONDITION, "bad leader transferee"),
    NOT_LEADER(Status.Code.FAILED_PRECONDITION, "not leader"),
    TRANSFER_FAILED(Status.Code.UNKNOWN, "request timed out, leader transfer took too long"),
    TOO_MANY_REQUESTS(Status.Code.RESOURCE_EXHAUSTED, "too many requests"),
    NO_LEADER(Status.Code.UNAVAILABLE, "no leader"),
    TIMEOUT(Status.Code.UNAVAILABLE, "request timed out"),

    // etcd has no errors like these.
    IMPORT_IN_PROGRESS(Status.Code.UNAVAILABLE, "the import of a snapshot is in progress"),
    STORE_NOT_EMPTY(Status.Code.FAILED_PRECONDITION, "the store is not empty");

    private final Status.Code code;
    private final String message;

    EtcdError(Status.Code code, String message) {
        this.code = code;
        this.message = "etcdserver: " + message;
    }

    String message() {
        return message;
    }

    /** Returns the error as a gRPC status. */
    Status status() {
        return code.toStatus().withDescription(message);
    }

    /** Returns an exception that fails a request with this error. */
    Refusal refusal() {
        return new Refusal(this);
    }

    /** A rejected request. It has no stack trace, because it does not indicate a server bug. */
    static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final EtcdError error;

        private Refusal(EtcdError error) {
            super(error.message, null, false, false);
            this.error = error;
        }

        EtcdError error() {
            return error;
        }
    }
}
