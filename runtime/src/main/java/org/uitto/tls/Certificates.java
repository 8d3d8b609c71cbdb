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

/**
 * The certificates with which an actor system talks to others over TLS: its own, and those of the nodes that it has connected to.
 * Knows of none over plain TCP, or where {@code pekko.remote.artery.ssl.ssl-engine-provider} is not {@link NodeKeys}. Thread-safe.
 */
public final class Certificates implements Extension {
    private static final Id ID = new Id();
    private static final long FAILURE_COUNTS_NANOS = Duration.ofSeconds(30).toNanos();

    private record Failure(String reason, long atNanos) {}

    private final boolean isTls;
    private final Map<String, Instant> ends = new ConcurrentHashMap<>();
    private final Map<String, Failure> failures = new ConcurrentHashMap<>();
    private volatile @Nullable Instant end;

    private Certificates(boolean isTls) {
        this.isTls = isTls;
    }

    /** Those of {@code system}. */
    public static Certificates of(ActorSystem system) {
        return ID.get(system);
    }

    /** When the certificate of this process ends. */
    public Optional<Instant> end() {
        return Optional.ofNullable(end);
    }

    /** When the certificates end that nodes have shown to this process, by their {@code host:port}. */
    public SortedMap<String, Instant> ends() {
        return new TreeMap<>(ends);
    }

    /** Tells the operator which of all these have ended or will within 30 days. */
    public List<String> notices() {
        List<String> notices = new ArrayList<>(ownNotice());
        ends().forEach((contact, until) -> Expiry.notice(
                        "The certificate of the node at " + contact, until, Instant.now())
                .ifPresent(notices::add));
        return notices;
    }

    List<String> ownNotice() {
        return end().flatMap(until -> Expiry.notice("The certificate of this process", until, Instant.now())).stream()
                .toList();
    }

    /**
     * Why the latest connection to the node at {@code contact} failed, if that was a moment ago and TLS is the reason.
     *
     * @param contact {@code host:port}
     * @return a sentence that begins with {@code it}, without its end
     */
    public Optional<String> refusal(String contact) {
        return Optional.ofNullable(failures.get(contact))
                .filter(failure -> System.nanoTime() - failure.atNanos() < FAILURE_COUNTS_NANOS)
                .map(Failure::reason);
    }

    /** The same as {@link #refusal}, or that TLS is spoken there and not here. Looks there, for a second at most. */
    public Optional<String> obstacle(String contact) {
        return refusal(contact).or(() -> otherLanguage(contact));
    }

    private Optional<String> otherLanguage(String contact) {
        return !isTls && TlsProbe.answerOf(contact) == TlsProbe.Answer.TLS
                ? Optional.of(
                        "it speaks TLS, and this process plain TCP: include tls.conf, behind all that is included besides,"
                                + " and give this process a key store, see docs/operate/security.md")
                : Optional.empty();
    }

    void show(X509Certificate own) {
        end = own.getNotAfter().toInstant();
    }

    void seen(SSLSession session) {
        try {
            if (session.getPeerCertificates()[0] instanceof X509Certificate certificate) {
                ends.put(
                        session.getPeerHost() + ":" + session.getPeerPort(),
                        certificate.getNotAfter().toInstant());
            }
        } catch (SSLPeerUnverifiedException e) {
            // It showed none, which is then not asked for.
        }
    }

    void failed(String contact, String reason) {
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
