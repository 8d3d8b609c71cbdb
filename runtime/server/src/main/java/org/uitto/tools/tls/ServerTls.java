package org.uitto.tools.tls;

import com.typesafe.config.Config;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.tls.internal.Expiry;
import org.uitto.tls.internal.ExplainingTrustManager;
import org.uitto.tls.internal.HandshakeFailureLog;
import org.uitto.tools.commandline.SettingsRefused;

/**
 * The TLS context of a service's client port, built from PEM files. Each new connection uses the current files; if they
 * have become unusable, the previous keys stay in use. Thread-safe.
 *
 * @param <C> the TLS context of the service's network library
 */
public final class ServerTls<C> {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTls.class);
    private static final long MIN_RELOAD_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Duration RELOAD_INTERVAL = Duration.ofMinutes(1);

    /** Builds the context of a network library. */
    @FunctionalInterface
    public interface ContextFactory<C> {
        /**
         * Builds a server context.
         *
         * @param chain the server's certificate, followed by any intermediate certificates
         * @param clients verifies the certificate that each client must present; empty if clients need none
         */
        C create(PrivateKey key, List<X509Certificate> chain, Optional<TrustManager> clients) throws IOException;
    }

    private record PemFiles(PemFile certificate, PemFile key, Optional<PemFile> trustedCa) {}

    private record Loaded<C>(PemFiles files, X509Certificate own, C context) {}

    private final Config settings;
    private final String root;
    private final ContextFactory<C> factory;
    private final HandshakeFailureLog rejections = new HandshakeFailureLog();
    private Loaded<C> loaded;
    private long lastReloadNanos = System.nanoTime() - MIN_RELOAD_INTERVAL_NANOS;
    private String lastError = "";
    private String lastExpiryWarning = "";

    private ServerTls(Config settings, String root, ContextFactory<C> factory) {
        this.settings = settings;
        this.root = root;
        this.factory = factory;
        this.loaded = load(readFiles());
    }

    /**
     * Loads the files that the settings {@code cert-file}, {@code key-file} and {@code trusted-ca-file} name.
     *
     * @param root the path of these settings, such as {@code uitto-etcd.tls}
     * @return empty if none of them is set
     * @throws SettingsRefused if a file is missing or unusable
     */
    public static <C> Optional<ServerTls<C>> of(Config all, String root, ContextFactory<C> factory) {
        Config settings = all.getConfig(root);
        Optional<String> given = Stream.of("cert-file", "key-file", "trusted-ca-file")
                .filter(name -> !settings.getString(name).isEmpty())
                .findFirst();
        for (String required : List.of("cert-file", "key-file")) {
            if (given.isPresent() && settings.getString(required).isEmpty()) {
                throw new SettingsRefused(root + "." + given.get() + " is set, but " + root + "." + required
                        + " is not. TLS needs both cert-file and key-file.");
            }
        }
        return given.map(_ -> new ServerTls<>(settings, root, factory));
    }

    /**
     * Checks the files every minute until {@code system} terminates, so that an expiring certificate or an unusable file
     * is logged even if no client connects. Adds the certificate to the {@link ServiceCertificates}.
     */
    public void watch(ActorSystem<?> system) {
        context();
        ServiceCertificates.of(system).add(root.replaceAll("^uitto-|\\.tls$", ""), this::expiry);
        system.scheduler()
                .scheduleWithFixedDelay(
                        RELOAD_INTERVAL,
                        RELOAD_INTERVAL,
                        this::context,
                        system.dispatchers().lookup(DispatcherSelector.blocking()));
    }

    /** Returns the context for a new connection. Reads the files at most once per second. */
    public synchronized C context() {
        long now = System.nanoTime();
        if (now - lastReloadNanos >= MIN_RELOAD_INTERVAL_NANOS) {
            lastReloadNanos = now;
            reloadIfChanged();
            warnOfExpiry();
        }
        return loaded.context();
    }

    private synchronized Instant expiry() {
        return loaded.own().getNotAfter().toInstant();
    }

    private void reloadIfChanged() {
        try {
            PemFiles files = readFiles();
            if (!files.equals(loaded.files())) {
                loaded = load(files);
                LOG.info("Reloaded the files of {}; new connections use: {}", root, Expiry.describe(loaded.own()));
            }
            lastError = "";
        } catch (SettingsRefused e) {
            String error = String.valueOf(e.getMessage());
            if (!error.equals(lastError)) {
                LOG.warn("The TLS files have changed and are unusable; the previous keys stay in use: {}", error);
            }
            lastError = error;
        }
    }

    /** The text of the warning changes once a day, and so it is logged once a day. */
    private void warnOfExpiry() {
        String subject = "The certificate " + loaded.files().certificate() + " (" + root + ".cert-file)";
        String warning = Expiry.notice(subject, expiry(), Instant.now()).orElse("");
        if (!warning.isEmpty() && !warning.equals(lastExpiryWarning)) {
            LOG.warn("{}", warning);
        }
        lastExpiryWarning = warning;
    }

    private PemFiles readFiles() {
        return new PemFiles(
                read("cert-file"),
                read("key-file"),
                settings.getString("trusted-ca-file").isEmpty()
                        ? Optional.empty()
                        : Optional.of(read("trusted-ca-file")));
    }

    private PemFile read(String name) {
        return PemFile.read(root + "." + name, settings.getString(name));
    }

    private Loaded<C> load(PemFiles files) {
        List<X509Certificate> chain = files.certificate().certificates();
        PrivateKey key = files.key().keyOf(chain.getFirst());
        try {
            Optional<TrustManager> clients = files.trustedCa().isPresent()
                    ? Optional.of(trustManager(files.trustedCa().get()))
                    : Optional.empty();
            return new Loaded<>(files, chain.getFirst(), factory.create(key, chain, clients));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new SettingsRefused(root + ": TLS can't be set up with " + files.certificate() + " and " + files.key()
                    + ": " + e.getMessage() + ".");
        }
    }

    private TrustManager trustManager(PemFile authorities) throws GeneralSecurityException, IOException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        for (X509Certificate authority : authorities.certificates()) {
            trusted.setCertificateEntry("ca-" + trusted.size(), authority);
        }
        TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(trusted);
        return new ExplainingTrustManager(
                (X509ExtendedTrustManager) managers.getTrustManagers()[0],
                authorities.path(),
                reason -> rejections.log("A client was rejected by " + authorities.setting(), reason));
    }
}
