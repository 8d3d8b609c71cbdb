package org.uitto.tls;

import com.typesafe.config.Config;
import java.security.KeyStore;
import java.util.Arrays;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.pekko.event.MarkerLoggingAdapter;
import org.apache.pekko.remote.artery.tcp.ConfigSSLEngineProvider;

/** Pekko's way of making connections secret, with keys that were read at one moment. */
final class SslEngineFactory extends ConfigSSLEngineProvider {
    private final KeyFiles files;

    private SslEngineFactory(Config settings, MarkerLoggingAdapter log, KeyFiles files) {
        super(settings, log);
        this.files = files;
    }

    /** @throws UnusableStore if Java has no such protocol or algorithm as the settings name */
    static SslEngineFactory of(Config settings, MarkerLoggingAdapter log, KeyFiles files) throws UnusableStore {
        SslEngineFactory engines = new SslEngineFactory(settings, log, files);
        try {
            engines.createClientSSLEngine("", 0);
            return engines;
        } catch (RuntimeException e) {
            Throwable reason = e.getCause() == null ? e : e.getCause();
            boolean isAlgorithm = String.valueOf(reason.getMessage()).contains("CipherSuite");
            throw new UnusableStore(
                    isAlgorithm ? "enabled-algorithms" : "protocol",
                    reason.getMessage() + ". Leave it out, for Pekko's default.");
        }
    }

    KeyFiles files() {
        return files;
    }

    @Override
    public KeyStore loadKeystore(String filename, String password) {
        return filename.equals(SSLKeyStore()) ? files.keys() : files.trusted();
    }

    @Override
    public TrustManager[] trustManagers() {
        return Arrays.stream(super.trustManagers())
                .map(manager -> manager instanceof X509ExtendedTrustManager judge
                        ? new ExplainingTrustManager(judge, SSLTrustStore())
                        : manager)
                .toArray(TrustManager[]::new);
    }
}
