package org.uitto.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Java's judgement on the certificates of others, and in plain words why one is not accepted. */
final class ExplainingTrustManager extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager judge;
    private final String trustStore;

    /** @param trustStore the file that the authorities are from */
    ExplainingTrustManager(X509ExtendedTrustManager judge, String trustStore) {
        this.judge = judge;
        this.trustStore = trustStore;
    }

    @FunctionalInterface
    private interface Check {
        void run() throws CertificateException;
    }

    private void checked(X509Certificate[] chain, Check check) throws CertificateException {
        try {
            check.run();
        } catch (CertificateException e) {
            throw chain.length == 0 ? e : new UnacceptedCertificate(inWords(chain[0], e), e);
        }
    }

    private String inWords(X509Certificate shown, CertificateException reason) {
        for (Throwable cause = reason; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException) {
                return "its certificate has ended: " + Expiry.inWords(shown);
            } else if (cause instanceof CertificateNotYetValidException) {
                return "its certificate begins on "
                        + Expiry.text(shown.getNotBefore().toInstant())
                        + " only; are the clocks of both machines right? It is of "
                        + shown.getSubjectX500Principal();
            }
        }
        String text = String.valueOf(reason.getMessage());
        boolean isOfAnother = text.contains("unable to find valid certification path")
                || text.contains("signature check failed")
                || text.contains("Path does not chain");
        return "its certificate is " + (isOfAnother ? "of another authority than those in " : "not accepted with ")
                + trustStore + (isOfAnother ? "" : " (" + text + ")") + ": " + Expiry.inWords(shown);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checked(chain, () -> judge.checkClientTrusted(chain, authType, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checked(chain, () -> judge.checkServerTrusted(chain, authType, engine));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checked(chain, () -> judge.checkClientTrusted(chain, authType, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checked(chain, () -> judge.checkServerTrusted(chain, authType, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checked(chain, () -> judge.checkClientTrusted(chain, authType));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checked(chain, () -> judge.checkServerTrusted(chain, authType));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return judge.getAcceptedIssuers();
    }
}
