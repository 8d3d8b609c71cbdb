package org.uitto.tls;

import com.typesafe.config.Config;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.remote.artery.tcp.ConfigSSLEngineProvider;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import org.uitto.settings.Finding;
import org.uitto.tls.internal.Expiry;

/**
 * Checks the TLS configuration at startup. With unusable keys, a system could connect to no peer and would not report
 * why.
 */
@InternalApi
public final class TlsReview {
    private static final String PROVIDER = "pekko.remote.artery.ssl.ssl-engine-provider";

    private TlsReview() {}

    /** Returns the errors and warnings about the keys that {@code system} would use; none if it uses plain TCP. */
    public static List<Finding> of(ActorSystem system) {
        Config config = system.settings().config();
        String provider = config.getString(PROVIDER);
        boolean isPekkoProvider = provider.equals(ConfigSSLEngineProvider.class.getName());
        boolean isFileBased = isPekkoProvider || provider.equals(NodeKeys.class.getName());
        if (!usesTls(config)) {
            return List.of();
        } else if (!isFileBased
                || system.settings().setup().get(SSLEngineProviderSetup.class).isPresent()) {
            return requiresOperators(config) ? ofOperatorsStores(config) : List.of();
        }
        Config settings = isPekkoProvider ? config.getConfig(NodeKeys.SETTINGS) : NodeKeys.settings(config);
        List<Finding> findings = new ArrayList<>();
        try {
            KeyFiles files = KeyFiles.read(settings);
            SslEngineFactory.of(settings, NodeKeys.logOf(system), files);
            if (!files.isSignedByTrustedCa()) {
                findings.add(new Finding(
                        NodeKeys.SETTINGS + "." + KeyFiles.KEY_STORE,
                        "this certificate is not signed by a CA in the trust store, so peers with the same trust store reject it: "
                                + Expiry.describe(files.own()) + ".",
                        false));
            }
            if (isPekkoProvider) {
                findings.add(new Finding(
                        PROVIDER,
                        "Pekko's own provider loads new keys only at a restart, and does not log why a handshake failed. Set it to \""
                                + NodeKeys.class.getName() + "\", as config/tls.conf does.",
                        false));
                Expiry.notice("this certificate", files.own().getNotAfter().toInstant(), Instant.now())
                        .ifPresent(warning -> findings.add(
                                new Finding(NodeKeys.SETTINGS + "." + KeyFiles.KEY_STORE, warning, false)));
            }
        } catch (UnusableStoreException e) {
            findings.add(new Finding(NodeKeys.SETTINGS + "." + e.setting(), String.valueOf(e.getMessage()), true));
        }
        return Collections.unmodifiableList(findings);
    }

    /** Returns a warning if a node with TLS treats every client as an operator, or a refusal if it requires certificates without TLS. */
    @InternalApi
    public static Optional<Finding> ofOperators(Config config) {
        if (config.getString("uitto.node").isEmpty() || requiresOperators(config) == usesTls(config)) {
            return Optional.empty();
        }
        return Optional.of(
                usesTls(config)
                        ? new Finding(
                                OperatorKeys.REQUIRED,
                                "any client's certificate can take backups, change members, upgrade and recover. To restrict that,"
                                        + " create an operator's key store with \"config/make-certificates tls operator\", set this to"
                                        + " on and restart the nodes one by one; see docs/operate/security.md.",
                                false)
                        : new Finding(
                                OperatorKeys.REQUIRED,
                                "without TLS there are no certificates. Add include required(\"tls.conf\") as the last include, or set"
                                        + " this to off.",
                                true));
    }

    private static List<Finding> ofOperatorsStores(Config config) {
        try {
            KeyFiles.read(NodeKeys.settings(config));
            return List.of();
        } catch (UnusableStoreException e) {
            return List.of(new Finding(
                    OperatorKeys.REQUIRED,
                    "operators are verified with the stores in " + NodeKeys.SETTINGS + ", also with another SSL engine"
                            + " provider. " + e.setting() + ": " + e.getMessage(),
                    true));
        }
    }

    private static boolean usesTls(Config config) {
        return config.getString("pekko.remote.artery.transport").equalsIgnoreCase("tls-tcp");
    }

    private static boolean requiresOperators(Config config) {
        return !config.getString("uitto.node").isEmpty() && config.getBoolean(OperatorKeys.REQUIRED);
    }
}
