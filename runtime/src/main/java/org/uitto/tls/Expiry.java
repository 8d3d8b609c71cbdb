package org.uitto.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** When certificates end, in words. */
final class Expiry {
    private static final Duration NOTICE = Duration.ofDays(30);

    private Expiry() {}

    /** Such as {@code 2026-12-24T18:00:00Z}. */
    static String text(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Whose certificate it is, who has signed it and until when it is valid. */
    static String inWords(X509Certificate certificate) {
        return certificate.getSubjectX500Principal() + ", signed by " + certificate.getIssuerX500Principal()
                + ", until " + text(certificate.getNotAfter().toInstant());
    }

    /**
     * That a certificate ends within 30 days, or has ended; empty before.
     *
     * @param whose begins the sentence, such as {@code The certificate of this process}
     */
    static Optional<String> notice(String whose, Instant end, Instant now) {
        if (now.plus(NOTICE).isBefore(end)) {
            return Optional.empty();
        }
        String advice = " Renew it: docs/operate/security.md says how, without a stop.";
        if (!now.isBefore(end)) {
            return Optional.of(
                    whose + " has ended on " + text(end) + ": nobody opens a connection with it any more." + advice);
        }
        long days = Duration.between(now, end).toDays();
        String left = days == 0 ? "within a day" : days == 1 ? "in a day" : "in " + days + " days";
        return Optional.of(whose + " ends " + left + ", on " + text(end) + "." + advice);
    }
}
