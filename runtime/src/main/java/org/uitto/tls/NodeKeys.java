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
import org.uitto.tls.internal.HandshakeFailureLog;
import scala.Option;
import scala.concurrent.ExecutionContext;

/**
 * Pekko's TLS with the same settings, and with keys that may change while it runs: connections are made with what the key store
 * and the trust store hold at that moment. Says in the log why a connection was refused, and when the certificate ends.
 *
 * <p>The key store is that of the node that the actor system runs as. {@code config/tls.conf} names it after {@code uitto.node}
 * when the settings are loaded; a node that is named in code afterwards would look for one without a name.
 */
public final class NodeKeys implements SSLEngineProvider {
    static final String SETTINGS = "pekko.remote.artery.ssl.config-ssl-engine";

    private static final Logger LOG = LoggerFactory.getLogger(NodeKeys.class);
    private static final long LOOK_AGAIN_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Duration LOOK_EVERY = Duration.ofMinutes(1);
    private static final Duration ANSWER_WITHIN = Duration.ofMillis(500);

    private final ActorSystem system;
    private final Config settings;
    private final MarkerLoggingAdapter log;
    private final Certificates certificates;
    private final boolean isNode;
    private final HandshakeFailureLog refusals = new HandshakeFailureLog();
    private @Nullable SslEngineFactory engines;
    private long lookedAtNanos = System.nanoTime() - LOOK_AGAIN_NANOS;
    private String trouble = "";
    private String notice = "";

    /** Made by Pekko, where {@code pekko.remote.artery.ssl.ssl-engine-provider} names this class. */
    public NodeKeys(ActorSystem system) {
        this.system = system;
        this.settings = settings(system.settings().config());
        this.isNode = !system.settings().config().getString("uitto.node").isEmpty();
        this.log = logOf(system);
        this.certificates = Certificates.of(system);
        system.scheduler().scheduleWithFixedDelay(Duration.ZERO, LOOK_EVERY, this::engines, blocking());
    }

    static MarkerLoggingAdapter logOf(ActorSystem system) {
        return new MarkerLoggingAdapter(
                system.eventStream(),
                NodeKeys.class.getName(),
                NodeKeys.class,
                ((ExtendedActorSystem) system).logFilter());
    }

    /** Pekko's settings for TLS, with the key store of {@code uitto.node} unless another was named. */
    static Config settings(Config all) {
        Config settings = all.getConfig(SETTINGS);
        boolean isByNode = settings.getString(KeyFiles.KEY_STORE).equals(ofNode(all.getString("uitto.as-loaded.node")));
        return isByNode
                ? settings.withValue(
                        KeyFiles.KEY_STORE,
                        ConfigValueFactory.fromAnyRef(ofNode(all.getString("uitto.node")), "uitto.node"))
                : settings;
    }

    private static String ofNode(String node) {
        return "tls/" + node + ".p12";
    }

    /** The engines with the newest keys that could be used; null if there were none yet. */
    private synchronized @Nullable SslEngineFactory engines() {
        long now = System.nanoTime();
        if (now - lookedAtNanos >= LOOK_AGAIN_NANOS) {
            lookedAtNanos = now;
            try {
                renew();
                trouble = "";
            } catch (UnusableStore e) {
                tell(e);
            }
            String due = String.join(" ", certificates.ownNotice());
            if (!due.equals(notice) && !due.isEmpty()) {
                LOG.warn("{}", due);
            }
            notice = due;
        }
        return engines;
    }

    private void renew() throws UnusableStore {
        SslEngineFactory before = engines;
        if (before == null || !before.files().areStillAs(settings)) {
            SslEngineFactory renewed = SslEngineFactory.of(settings, log, KeyFiles.read(settings));
            engines = renewed;
            certificates.show(renewed.files().own());
            if (before != null) {
                LOG.info(
                        "Connections are made with new keys from here on: {}",
                        Expiry.inWords(renewed.files().own()));
            }
        }
    }

    private void tell(UnusableStore reason) {
        String text = String.valueOf(reason.getMessage());
        if (engines != null && !text.equals(trouble)) { // At the start it is refused, see TlsReview.
            LOG.warn("The files with keys have changed and can't be used, so the earlier keys serve on: {}", text);
        }
        trouble = text;
    }

    @Override
    public SSLEngine createServerSSLEngine(String hostname, int port) {
        SslEngineFactory current = engines();
        return current == null
                ? withoutKeys(false)
                : new WatchedEngine(
                        current.createServerSSLEngine(hostname, port),
                        reason -> refusals.log(
                                "Someone could not connect to this node",
                                HandshakeFailure.inWords(reason, current.files())));
    }

    @Override
    public SSLEngine createClientSSLEngine(String hostname, int port) {
        SslEngineFactory current = engines();
        if (current == null) {
            return withoutKeys(true);
        }
        String contact = hostname + ":" + port;
        Consumer<Exception> failed = reason -> {
            String text = HandshakeFailure.inWords(reason, current.files());
            certificates.failed(contact, text);
            if (isNode) { // A client is told by what it asks for, see Lookout.
                refusals.log("There is no connection to " + contact, text);
            }
        };
        WatchedEngine engine = new WatchedEngine(current.createClientSSLEngine(hostname, port), failed);
        if (certificates.refusal(contact).isEmpty()) {
            system.scheduler().scheduleOnce(ANSWER_WITHIN, () -> lookIfUnheard(engine, contact, failed), blocking());
        }
        return engine;
    }

    /** Who speaks plain TCP hangs up on whoever greets over TLS, and no engine hears of that. */
    private static void lookIfUnheard(WatchedEngine engine, String contact, Consumer<Exception> failed) {
        if (!engine.hasHeard() && TlsProbe.answerOf(contact) == TlsProbe.Answer.REFUSAL) {
            failed.accept(new WatchedEngine.SpeaksNoTls());
        }
    }

    private ExecutionContext blocking() {
        return system.dispatchers().lookup(Dispatchers.DefaultBlockingDispatcherId());
    }

    /** Believes nobody. For the moment until the settings are refused. */
    private static SSLEngine withoutKeys(boolean isClient) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[0], new TrustManager[0], null);
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(isClient);
            return engine;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Java has TLS", e);
        }
    }

    @Override
    public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
        certificates.seen(session);
        return Option.empty();
    }

    @Override
    public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
        return Option.empty();
    }
}
