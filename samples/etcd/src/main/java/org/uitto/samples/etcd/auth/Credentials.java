package org.uitto.samples.etcd.auth;

import io.grpc.Context;
import io.grpc.Metadata;
import javax.naming.NamingException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The token and the client certificate that came with one call. A token takes precedence. Thread-safe. */
public final class Credentials {
    /** The credentials of a call that has none. */
    public static final Credentials NONE = new Credentials(null, null);

    private static final Context.Key<Credentials> CURRENT = Context.keyWithDefault("etcd-credentials", NONE);
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String BEARER = "Bearer ";

    /** The name under which a TLS session caches its client's common name. */
    private static final String COMMON_NAME = Credentials.class.getName();

    private record Token(String text, Tokens verifier) {}

    private final @Nullable Token token;
    private final @Nullable SSLSession tls;

    /** Keeps a token from expiring while its stream is open. */
    private volatile Tokens.@Nullable Verified identified;

    private Credentials(@Nullable Token token, @Nullable SSLSession tls) {
        this.token = token;
        this.tls = tls;
    }

    /**
     * Reads the credentials of a call.
     *
     * @param tls the connection's session; null if certificates do not identify users
     */
    public static Credentials of(Metadata headers, Tokens tokens, @Nullable SSLSession tls) {
        String text = headers.containsKey(TOKEN) ? headers.get(TOKEN) : headers.get(AUTHORIZATION);
        if (text == null || text.isEmpty()) {
            return tls == null ? NONE : new Credentials(null, tls);
        }
        return new Credentials(
                new Token(text.startsWith(BEARER) ? text.substring(BEARER.length()) : text, tokens), null);
    }

    /** Returns the credentials of the current call; {@link #NONE} outside of a call. */
    public static Credentials current() {
        return CURRENT.get();
    }

    /** Returns the current gRPC context with these credentials. */
    public Context inContext() {
        return Context.current().withValue(CURRENT, this);
    }

    /** Returns whether the call has neither a token nor a certificate that identifies a user. */
    public boolean areMissing() {
        return token == null && tls == null;
    }

    /**
     * Identifies the caller. Credentials are ignored while authentication is disabled.
     *
     * @throws AuthError.Denial if the token is invalid
     */
    public Caller caller(AuthState state) {
        if (!state.isEnabled()) {
            return Caller.ANONYMOUS;
        } else if (token == null) {
            return tls == null ? Caller.ANONYMOUS : new Caller(commonName(tls), 0);
        }
        Tokens.Verified known = identified;
        if (known == null || !known.key().equals(state.tokenKey())) {
            known = token.verifier().verify(token.text(), state.tokenKey());
            identified = known;
        }
        token.verifier().onUse(token.text());
        return known.caller();
    }

    /**
     * Returns the caller's rights.
     *
     * @throws AuthError.Denial if the token is invalid
     */
    public Access access(AuthState state) {
        return Access.of(state, caller(state));
    }

    private static String commonName(SSLSession tls) {
        if (tls.getValue(COMMON_NAME) instanceof String cached) {
            return cached;
        }
        String name = "";
        try {
            for (Rdn part :
                    new LdapName(tls.getPeerPrincipal().getName()).getRdns()) { // As in etcd, the last one counts.
                var attribute = part.toAttributes().get("CN");
                if (attribute != null && attribute.get() instanceof String value) {
                    name = value;
                }
            }
        } catch (SSLPeerUnverifiedException | NamingException _) {
            return ""; // The client is anonymous.
        }
        tls.putValue(COMMON_NAME, name);
        return name;
    }
}
