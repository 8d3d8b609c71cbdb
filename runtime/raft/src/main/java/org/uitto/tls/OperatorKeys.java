package org.uitto.tls;

import com.typesafe.config.Config;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Signs with the TLS key of this process, and verifies that a signature is an operator's. An operator's certificate has {@code
 * OU=uitto-operator} in its subject. Renewed key files take effect at once. Thread-safe; the methods read files and block.
 */
@InternalApi
public final class OperatorKeys {
    /** The setting that turns on the check of operator certificates. */
    public static final String REQUIRED = "uitto.remoting.require-operator-certificate";

    private static final String OPERATORS = "OU=uitto-operator";

    private final Config settings;
    private @Nullable KeyFiles files;

    /** Uses the key store and the trust store that {@code config} names for remoting. */
    public OperatorKeys(Config config) {
        this.settings = NodeKeys.settings(config);
    }

    /**
     * A signature with the certificates that belong to it.
     *
     * @param chain DER encodings, the signer's certificate first
     * @param signature of a text in UTF-8
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Proof(byte[] chain, byte[] signature) {}

    /** Returns why this process cannot log in as an operator; empty if it can. */
    public Optional<String> obstacle() {
        try {
            verify("self-check", sign("self-check"));
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Signs {@code text}. */
    public Proof sign(String text) throws GeneralSecurityException {
        KeyFiles current = files();
        KeyStore keys = current.keys();
        String alias = current.alias();
        Key key = keys.getKey(alias, settings.getString(KeyFiles.KEY_PASSWORD).toCharArray());
        Signature signature = signatureFor(key);
        signature.initSign((PrivateKey) key);
        signature.update(text.getBytes(StandardCharsets.UTF_8));
        ByteArrayOutputStream chain = new ByteArrayOutputStream();
        for (Certificate certificate : keys.getCertificateChain(alias)) {
            chain.writeBytes(certificate.getEncoded());
        }
        return new Proof(chain.toByteArray(), signature.sign());
    }

    /**
     * Returns the subject of the operator who has signed {@code text}.
     *
     * @throws GeneralSecurityException if the certificate is untrusted, expired or not an operator's, or the signature does not match
     */
    public String verify(String text, Proof proof) throws GeneralSecurityException {
        Collection<? extends Certificate> presented =
                CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(proof.chain()));
        X509Certificate[] chain =
                presented.stream().map(X509Certificate.class::cast).toArray(X509Certificate[]::new);
        if (chain.length == 0) {
            throw new CertificateException("no certificate was presented");
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(files().trusted());
        ((X509TrustManager) trust.getTrustManagers()[0])
                .checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
        Signature signature = signatureFor(chain[0].getPublicKey());
        signature.initVerify(chain[0].getPublicKey());
        signature.update(text.getBytes(StandardCharsets.UTF_8));
        if (!signature.verify(proof.signature())) {
            throw new CertificateException("the signature does not match");
        }
        String subject = chain[0].getSubjectX500Principal().getName();
        if (!isOperator(subject)) {
            throw new CertificateException("the certificate " + subject + " lacks " + OPERATORS);
        }
        return subject;
    }

    private static boolean isOperator(String subject) {
        try {
            return new LdapName(subject).getRdns().contains(new Rdn(OPERATORS));
        } catch (InvalidNameException _) {
            return false;
        }
    }

    private static Signature signatureFor(Key key) throws GeneralSecurityException {
        return Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default -> key.getAlgorithm();
                });
    }

    /** As with connections, the earlier keys stay in use while the files are unusable. */
    private synchronized KeyFiles files() throws GeneralSecurityException {
        KeyFiles current = files;
        try {
            if (current == null || !current.areUnchanged(settings)) {
                current = KeyFiles.read(settings);
                files = current;
            }
        } catch (UnusableStoreException e) {
            if (current == null) {
                throw new GeneralSecurityException(NodeKeys.SETTINGS + "." + e.setting() + ": " + e.getMessage(), e);
            }
        }
        return current;
    }
}
