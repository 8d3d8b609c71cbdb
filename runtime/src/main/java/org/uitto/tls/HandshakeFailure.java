package org.uitto.tls;

import java.time.Instant;
import java.util.Locale;
import org.uitto.tls.WatchedEngine.SpeaksNoTls;

/** Why two processes did not come to talk over TLS, in words for the operator. */
final class HandshakeFailure {
    private static final String ALERT = "Received fatal alert: ";

    private HandshakeFailure() {}

    /**
     * What the other side did wrong, or did not like: a sentence that begins with {@code it}, without its end.
     *
     * @param own what this process showed
     */
    static String inWords(Exception reason, KeyFiles own) {
        if (reason instanceof SpeaksNoTls) {
            return "it speaks plain TCP, not TLS. Its file must include tls.conf, behind all that it includes besides";
        }
        for (Throwable cause = reason; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnacceptedCertificate unaccepted) {
                return String.valueOf(unaccepted.getMessage());
            }
        }
        String text = String.valueOf(reason.getMessage());
        if (text.toLowerCase(Locale.ROOT).contains("empty client certificate chain")) {
            return "it showed no certificate, or has none of an authority that is believed here";
        } else if (!text.startsWith(ALERT)) {
            return "they do not agree: " + text;
        }
        String alert = text.substring(ALERT.length());
        return alert.contains("certificate") || alert.equals("unknown_ca")
                ? "it does not accept the certificate of this process (" + alert + "), " + judged(own)
                : "it breaks off (" + alert + "). The same protocol and enabled-algorithms must be in"
                        + " pekko.remote.artery.ssl.config-ssl-engine on both sides";
    }

    private static String judged(KeyFiles own) {
        String certificate = Expiry.inWords(own.own());
        if (!own.own().getNotAfter().toInstant().isAfter(Instant.now())) {
            return "which has ended: " + certificate;
        }
        return own.isOfATrustedAuthority()
                ? certificate + ". It must have the same authority in its trust store"
                : "which is of another authority than those that are believed here: " + certificate;
    }
}
