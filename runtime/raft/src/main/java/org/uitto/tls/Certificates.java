package org.uitto.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.jspecify.annotations.Nullable;
import org.uitto.tls.internal.Expiry;

/**
 * The TLS certificates that an actor system has seen: its own, and those of the nodes that it has connected to. Empty
 * over plain TCP, or if {@code pekko.remote.artery.ssl.ssl-engine-provider} is not {@link NodeKeys}. Thread-safe.
 */
public final class Certificates implements Extension {
    private static final Id ID = new Id();
    private static final long FAILURE_RETENTION_NANOS = Duration.ofSeconds(30).toNanos();

    private record Failure(String reason, long atNanos) {}

    private final boolean isTls;
    private final Map<String, Instant> ends = new ConcurrentHashMap<>();
    private final Map<String, Failure> failures = new ConcurrentHashMap<>();
    private volatile @Nullable Instant end;

    private Certificates(boolean isTls) {
        this.isTls = isTls;
    }

    /** Returns the certificates of {@code system}. */
    public static Certificates of(ActorSystem system) {
        return ID.get(system);
    }

    /** Returns the expiry time of this process's certificate. */
    public Optional<Instant> end() {
        return Optional.ofNullable(end);
    }

    /** Returns the expiry times of the certificates that nodes have presented to this process, by {@code host:port}. */
    public SortedMap<String, Instant> ends() {
        return new TreeMap<>(ends);
    }

    /** Returns a warning for each certificate that has expired or expires within 30 days. */
    public List<String> notices() {
        List<String> notices = new ArrayList<>(ownNotice());
        ends().forEach((contact, expiry) -> Expiry.notice(
                        "The certificate of the node at " + contact, expiry, Instant.now())
                .ifPresent(notices::add));
        return notices;
    }

    List<String> ownNotice() {
        return end().flatMap(expiry -> Expiry.notice("The certificate of this process", expiry, Instant.now())).stream()
                .toList();
    }

    /**
     * Returns why the TLS handshake with the node at {@code contact} failed, if it did within the last 30 seconds.
     *
     * @param contact {@code host:port}
     * @return a sentence that starts with {@code it} and has no final period
     */
    public Optional<String> refusal(String contact) {
        return Optional.ofNullable(failures.get(contact))
                .filter(failure -> System.nanoTime() - failure.atNanos() < FAILURE_RETENTION_NANOS)
                .map(Failure::reason);
    }

    /**
     * Like {@link #refusal}, but also detects that the node uses TLS while this process does not. Probes the node, and
     * blocks for up to a second.
     */
    public Optional<String> obstacle(String contact) {
        return refusal(contact).or(() -> tlsMismatch(contact));
    }

    private Optional<String> tlsMismatch(String contact) {
        return !isTls && TlsProbe.probe(contact) == TlsProbe.Response.TLS
                ? Optional.of(
                        "it uses TLS, and this process plain TCP: add tls.conf as the last include, and give this process a key store, see docs/operate/security.md")
                : Optional.empty();
    }

    void setOwn(X509Certificate own) {
        end = own.getNotAfter().toInstant();
    }

    void recordPeer(SSLSession session) {
        try {
            if (session.getPeerCertificates()[0] instanceof X509Certificate certificate) {
                ends.put(
                        session.getPeerHost() + ":" + session.getPeerPort(),
                        certificate.getNotAfter().toInstant());
            }
        } catch (SSLPeerUnverifiedException _) {
            // The peer presented no certificate, because none is required.
        }
    }

    void recordFailure(String contact, String reason) {
        failures.put(contact, new Failure(reason, System.nanoTime()));
    }

    private static final class Id extends AbstractExtensionId<Certificates> {
        @Override
        public Certificates createExtension(ExtendedActorSystem system) {
            return new Certificates(system.settings()
                    .config()
                    .getString("pekko.remote.artery.transport")
                    .equals("tls-tcp"));
        }
    }
}
