package org.uitto.tls;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.dispatch.Dispatchers;
import org.apache.pekko.event.MarkerLoggingAdapter;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.tls.internal.Expiry;
import org.uitto.tls.internal.HandshakeFailureLog;
import scala.Option;
import scala.concurrent.ExecutionContext;

/**
 * An SSL engine provider that uses Pekko's TLS settings and reloads the key store and trust store at runtime: each new
 * connection uses the current files. It logs why a handshake failed, and warns before the certificate expires.
 *
 * <p>The key store is that of the node that the actor system runs as. {@code config/tls.conf} derives its name from
 * {@code uitto.node} at load time, so this class derives it again for a node whose name is set in code later.
 */
public final class NodeKeys implements SSLEngineProvider {
    static final String SETTINGS = "pekko.remote.artery.ssl.config-ssl-engine";

    private static final Logger LOG = LoggerFactory.getLogger(NodeKeys.class);
    private static final long MIN_RELOAD_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Duration RELOAD_INTERVAL = Duration.ofMinutes(1);
    private static final Duration PROBE_DELAY = Duration.ofMillis(500);

    private final ActorSystem system;
    private final Config settings;
    private final MarkerLoggingAdapter log;
    private final Certificates certificates;
    private final boolean isNode;
    private final HandshakeFailureLog failureLog = new HandshakeFailureLog();
    private @Nullable SslEngineFactory engines;
    private long lastReloadNanos = System.nanoTime() - MIN_RELOAD_INTERVAL_NANOS;
    private String lastError = "";
    private String lastExpiryWarning = "";

    /** Called by Pekko if {@code pekko.remote.artery.ssl.ssl-engine-provider} names this class. */
    public NodeKeys(ActorSystem system) {
        this.system = system;
        this.settings = settings(system.settings().config());
        this.isNode = !system.settings().config().getString("uitto.node").isEmpty();
        this.log = logOf(system);
        this.certificates = Certificates.of(system);
        system.scheduler().scheduleWithFixedDelay(Duration.ZERO, RELOAD_INTERVAL, this::engines, blocking());
        ConnectionCloser.start((ExtendedActorSystem) system);
    }

    static MarkerLoggingAdapter logOf(ActorSystem system) {
        return new MarkerLoggingAdapter(
                system.eventStream(),
                NodeKeys.class.getName(),
                NodeKeys.class,
                ((ExtendedActorSystem) system).logFilter());
    }

    /** Returns Pekko's TLS settings, with the key store of {@code uitto.node} unless another one is configured. */
    static Config settings(Config all) {
        Config settings = all.getConfig(SETTINGS);
        boolean isByNode =
                settings.getString(KeyFiles.KEY_STORE).equals(keyStoreOf(all.getString("uitto.as-loaded.node")));
        return isByNode
                ? settings.withValue(
                        KeyFiles.KEY_STORE,
                        ConfigValueFactory.fromAnyRef(keyStoreOf(all.getString("uitto.node")), "uitto.node"))
                : settings;
    }

    private static String keyStoreOf(String node) {
        return "tls/" + node + ".p12";
    }

    /** Returns the factory for the latest valid keys; null if there have been none yet. */
    private synchronized @Nullable SslEngineFactory engines() {
        long now = System.nanoTime();
        if (now - lastReloadNanos >= MIN_RELOAD_INTERVAL_NANOS) {
            lastReloadNanos = now;
            try {
                reloadIfChanged();
                lastError = "";
            } catch (UnusableStoreException e) {
                logReloadFailure(e);
            }
            String expiryWarning = String.join(" ", certificates.ownNotice());
            if (!expiryWarning.equals(lastExpiryWarning) && !expiryWarning.isEmpty()) {
                LOG.warn("{}", expiryWarning);
            }
            lastExpiryWarning = expiryWarning;
        }
        return engines;
    }

    private void reloadIfChanged() throws UnusableStoreException {
        SslEngineFactory before = engines;
        if (before == null || !before.files().areUnchanged(settings)) {
            SslEngineFactory renewed = SslEngineFactory.of(settings, log, KeyFiles.read(settings));
            engines = renewed;
            certificates.setOwn(renewed.files().own());
            if (before != null) {
                LOG.info(
                        "Reloaded the TLS keys; new connections use: {}",
                        Expiry.describe(renewed.files().own()));
            }
        }
    }

    private void logReloadFailure(UnusableStoreException reason) {
        String text = String.valueOf(reason.getMessage());
        if (engines != null && !text.equals(lastError)) { // At startup, TlsReview reports the error instead.
            LOG.warn("The TLS key files have changed and are unusable; the previous keys stay in use: {}", text);
        }
        lastError = text;
    }

    @Override
    public SSLEngine createServerSSLEngine(String hostname, int port) {
        SslEngineFactory current = engines();
        return current == null
                ? withoutKeys(false)
                : new FailureReportingEngine(
                        current.createServerSSLEngine(hostname, port),
                        reason -> onInboundFailure(reason, current.files()));
    }

    /** A command-line client stops at once, which cancels the connections that nodes are just opening to it. */
    private void onInboundFailure(Exception reason, KeyFiles own) {
        if (isNode || !HandshakeFailure.isCancellation(reason)) {
            failureLog.log("An inbound TLS connection to this node failed", HandshakeFailure.explain(reason, own));
        }
    }

    @Override
    public SSLEngine createClientSSLEngine(String hostname, int port) {
        SslEngineFactory current = engines();
        if (current == null) {
            return withoutKeys(true);
        }
        String address = hostname + ":" + port;
        Consumer<Exception> failed = reason -> {
            String text = HandshakeFailure.explain(reason, current.files());
            certificates.recordFailure(address, text);
            if (isNode) { // A client gets the reason in the error of its request; see Lookout.
                failureLog.log("Cannot connect to " + address, text);
            }
        };
        FailureReportingEngine engine =
                new FailureReportingEngine(current.createClientSSLEngine(hostname, port), failed);
        if (certificates.refusal(address).isEmpty()) {
            // A TLS node that is stopping also closes a connection at once, but refuses the next one.
            probeLater(
                    engine,
                    address,
                    () -> probeLater(
                            engine, address, () -> failed.accept(new FailureReportingEngine.NotTlsException())));
        }
        return engine;
    }

    /**
     * Probes a peer that has sent nothing. A plain TCP peer closes the connection on a ClientHello, which the engine
     * never sees.
     */
    private void probeLater(FailureReportingEngine engine, String address, Runnable onNotTls) {
        Runnable probe = () -> {
            if (!engine.hasReceived() && TlsProbe.probe(address) == TlsProbe.Response.NOT_TLS) {
                onNotTls.run();
            }
        };
        system.scheduler().scheduleOnce(PROBE_DELAY, probe, blocking());
    }

    private ExecutionContext blocking() {
        return system.dispatchers().lookup(Dispatchers.DefaultBlockingDispatcherId());
    }

    /** Returns an engine that trusts no peer, for the short time until the invalid configuration stops the system. */
    private static SSLEngine withoutKeys(boolean isClient) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[0], new TrustManager[0], null);
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(isClient);
            return engine;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("TLS is not available in this JVM", e);
        }
    }

    @Override
    public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
        certificates.recordPeer(session);
        return Option.empty();
    }

    @Override
    public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
        return Option.empty();
    }
}
