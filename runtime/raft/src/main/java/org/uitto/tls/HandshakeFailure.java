package org.uitto.tls;

import java.time.Instant;
import java.util.Locale;
import org.uitto.tls.FailureReportingEngine.NotTlsException;
import org.uitto.tls.internal.CertificateRejectedException;
import org.uitto.tls.internal.Expiry;

/** Explains a failed TLS handshake to the operator. */
final class HandshakeFailure {
    private static final String ALERT = "Received fatal alert: ";

    /** How the JDK reports an alert that the peer sent before it had the keys of the handshake. */
    private static final String UNENCRYPTED_ALERT = "Unexpected plaintext alert";

    private HandshakeFailure() {}

    /**
     * Describes the failure in a sentence about the peer that starts with {@code it} and has no final period.
     *
     * @param own the keys that this process presented
     */
    static String explain(Exception reason, KeyFiles own) {
        if (reason instanceof NotTlsException) {
            return "it uses plain TCP, not TLS. Its configuration must have tls.conf as the last include";
        }
        for (Throwable cause = reason; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateRejectedException rejected) {
                return String.valueOf(rejected.getMessage());
            }
        }
        String text = String.valueOf(reason.getMessage());
        if (text.toLowerCase(Locale.ROOT).contains("empty client certificate chain")) {
            return "it presented no certificate, or has none from a CA that is trusted here";
        } else if (isCancellation(reason)) {
            return "it cancelled the TLS handshake, which is harmless if one of the two processes was stopping";
        } else if (!text.contains(ALERT)) {
            return "the TLS handshake failed: " + text;
        }
        String alert = text.substring(text.indexOf(ALERT) + ALERT.length()); // The JDK adds a prefix.
        return alert.contains("certificate") || alert.equals("unknown_ca")
                ? "it does not accept the certificate of this process (" + alert + "), " + diagnoseOwnCertificate(own)
                : "it aborted the TLS handshake (" + alert
                        + "). Both sides need the same protocol and enabled-algorithms in pekko.remote.artery.ssl.config-ssl-engine";
    }

    /** Returns whether the peer has ended the handshake early, as it does when one of the two processes stops. */
    static boolean isCancellation(Exception reason) {
        for (Throwable cause = reason; cause != null; cause = cause.getCause()) {
            if (String.valueOf(cause.getMessage()).contains(UNENCRYPTED_ALERT)) {
                return true;
            }
        }
        return false;
    }

    private static String diagnoseOwnCertificate(KeyFiles own) {
        String certificate = Expiry.describe(own.own());
        if (!own.own().getNotAfter().toInstant().isAfter(Instant.now())) {
            return "which has expired: " + certificate;
        }
        return own.isSignedByTrustedCa()
                ? certificate + ". It must have the same CA in its trust store"
                : "which is not signed by a CA that is trusted here: " + certificate;
    }
}
