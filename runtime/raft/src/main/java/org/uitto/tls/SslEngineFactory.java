package org.uitto.tls;

import com.typesafe.config.Config;
import java.security.KeyStore;
import java.util.Arrays;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.pekko.event.MarkerLoggingAdapter;
import org.apache.pekko.remote.artery.tcp.ConfigSSLEngineProvider;
import org.uitto.tls.internal.ExplainingTrustManager;

/**
 * Pekko's SSL engine provider, bound to one snapshot of the key files. It has no fields, because the constructor of the superclass may load
 * the keys. The variables that an anonymous subclass captures are assigned before that.
 */
abstract class SslEngineFactory extends ConfigSSLEngineProvider {
    private SslEngineFactory(Config settings, MarkerLoggingAdapter log) {
        super(settings, log);
    }

    /**
     * Creates and validates a factory.
     *
     * @throws UnusableStoreException if the JVM does not support the configured protocol or cipher suites
     */
    static SslEngineFactory of(Config settings, MarkerLoggingAdapter log, KeyFiles files)
            throws UnusableStoreException {
        try {
            SslEngineFactory engines = new SslEngineFactory(settings, log) {
                @Override
                KeyFiles files() {
                    return files;
                }
            };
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

    abstract KeyFiles files();

    @Override
    public KeyStore loadKeystore(String filename, String password) {
        return filename.equals(SSLKeyStore()) ? files().keys() : files().trusted();
    }

    @Override
    public TrustManager[] trustManagers() {
        return Arrays.stream(super.trustManagers())
                .map(manager -> manager instanceof X509ExtendedTrustManager delegate
                        ? new ExplainingTrustManager(delegate, SSLTrustStore(), _ -> {})
                        : manager)
                .toArray(TrustManager[]::new);
    }
}
