package org.uitto.tls;

import com.typesafe.config.Config;
import java.security.KeyStore;
import java.util.Arrays;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.pekko.event.MarkerLoggingAdapter;
import org.apache.pekko.remote.artery.tcp.ConfigSSLEngineProvider;
import org.uitto.tls.internal.ExplainingTrustManager;

/** Pekko's SSL engine provider, bound to one snapshot of the key files. */
final class SslEngineFactory extends ConfigSSLEngineProvider {
    private final KeyFiles files;

    private SslEngineFactory(Config settings, MarkerLoggingAdapter log, KeyFiles files) {
        super(settings, log);
        this.files = files;
    }

    /**
     * Creates and validates a factory.
     *
     * @throws UnusableStoreException if the JVM does not support the configured protocol or cipher suites
     */
    static SslEngineFactory of(Config settings, MarkerLoggingAdapter log, KeyFiles files)
            throws UnusableStoreException {
        SslEngineFactory engines = new SslEngineFactory(settings, log, files);
        try {
            engines.createClientSSLEngine("", 0);
            return engines;
        } catch (RuntimeException e) {
            Throwable reason = e.getCause() == null ? e : e.getCause();
            boolean isAlgorithm = String.valueOf(reason.getMessage()).contains("CipherSuite");
            throw new UnusableStoreException(
                    isAlgorithm ? "enabled-algorithms" : "protocol",
                    reason.getMessage() + ". Remove the setting to use Pekko's default.");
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
                .map(manager -> manager instanceof X509ExtendedTrustManager delegate
                        ? new ExplainingTrustManager(delegate, SSLTrustStore(), reason -> {})
                        : manager)
                .toArray(TrustManager[]::new);
    }
}
