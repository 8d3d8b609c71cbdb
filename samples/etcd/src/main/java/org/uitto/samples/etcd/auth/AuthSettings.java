package org.uitto.samples.etcd.auth;

import java.time.Duration;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.server.ServiceSettings;

/**
 * The {@code uitto-etcd.auth} settings, documented in {@code reference.conf}.
 *
 * @param tokenTtl the time after which an unused token expires
 * @param bcryptCost the cost of new password hashes
 * @param usesCertificateNames whether the common name of a client certificate identifies a user
 */
public record AuthSettings(Duration tokenTtl, int bcryptCost, boolean usesCertificateNames) {
    /**
     * Reads the settings.
     *
     * @throws SettingsRefused if one is out of range, or needs another one
     */
    public static AuthSettings of(ServiceSettings all) {
        Duration tokenTtl = all.settings().getDuration(all.path("auth.token-ttl"));
        all.within("auth.token-ttl", tokenTtl.toSeconds(), 1, Integer.MAX_VALUE);
        boolean usesCertificateNames = all.settings().getBoolean(all.path("auth.client-cert-auth"));
        if (usesCertificateNames
                && all.settings().getString(all.path("tls.trusted-ca-file")).isEmpty()) {
            throw new SettingsRefused("Client certificate authentication (--client-cert-auth, ETCD_CLIENT_CERT_AUTH or "
                    + all.path("auth.client-cert-auth") + ") needs the CA of the clients. Set --trusted-ca-file or "
                    + all.path("tls.trusted-ca-file") + ".");
        }
        return new AuthSettings(tokenTtl, (int) all.number("auth.bcrypt-cost", 4, 31), usesCertificateNames);
    }
}
