package org.uitto.samples.etcd.auth;

/**
 * The user that a node has identified as the sender of a request.
 *
 * @param user empty for a client without credentials
 * @param passwordRevision the {@link Account#passwordRevision} in its token; 0 if it needs no valid token
 */
public record Caller(String user, long passwordRevision) {
    /** A client without credentials. */
    public static final Caller ANONYMOUS = new Caller("", 0);

    /** Returns the same user, independent of password changes. */
    public Caller withoutToken() {
        return new Caller(user, 0);
    }
}
