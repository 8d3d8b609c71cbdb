package org.uitto.tools.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.uitto.tools.commandline.SettingsRefused;

/**
 * The contents of a PEM file (RFC 7468). One file may hold both certificates and a key. Every method throws {@link
 * SettingsRefused} if the file is unusable.
 *
 * @param setting the setting that names the file
 */
record PemFile(String setting, String path, String text) {
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END ", Pattern.DOTALL);

    static PemFile read(String setting, String path) {
        try {
            return new PemFile(setting, path, Files.readString(Path.of(path), ISO_8859_1));
        } catch (NoSuchFileException _) {
            throw new SettingsRefused(
                    setting + ": there is no file " + Path.of(path).toAbsolutePath() + ".");
        } catch (AccessDeniedException _) {
            throw new SettingsRefused(setting + ": permission denied: the user that runs this process cannot read "
                    + path + ". Grant read access.");
        } catch (IOException | InvalidPathException e) {
            throw new SettingsRefused(setting + ": " + path + " can't be read: " + e.getMessage() + ".");
        }
    }

    /** Returns the certificates in the order of the file; at least one. */
    List<X509Certificate> certificates() {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (MatchResult block : blocks("CERTIFICATE")) {
                certificates.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(bytes(block))));
            }
        } catch (CertificateException e) {
            throw unusable("contains a corrupt certificate: " + e.getMessage() + ".");
        }
        if (certificates.isEmpty()) {
            throw unusable("contains no certificate in PEM format, which begins with -----BEGIN CERTIFICATE-----.");
        }
        return List.copyOf(certificates);
    }

    /** Returns the first private key, which must belong to {@code certificate}. */
    PrivateKey keyOf(X509Certificate certificate) {
        MatchResult block = blocks(".*PRIVATE KEY").stream()
                .findFirst()
                .orElseThrow(() -> unusable("contains no private key in PEM format (PKCS#8, PKCS#1 or SEC1)."));
        if (block.group(1).startsWith("ENCRYPTED") || block.group(2).contains("Proc-Type:")) {
            throw unusable("is encrypted. Decrypt it with: openssl pkey -in " + path + " -out NEW_FILE");
        }
        try {
            return block.group(1).equals("PRIVATE KEY")
                    ? PrivateKeyDecoder.pkcs8(bytes(block), certificate.getPublicKey())
                    : PrivateKeyDecoder.traditional(bytes(block), certificate.getPublicKey());
        } catch (GeneralSecurityException e) {
            throw unusable("is not the private key of the certificate " + certificate.getSubjectX500Principal() + ": "
                    + e.getMessage() + ".");
        }
    }

    private List<MatchResult> blocks(String label) {
        return BLOCK.matcher(text)
                .results()
                .filter(block -> block.group(1).matches(label))
                .toList();
    }

    private byte[] bytes(MatchResult block) {
        try {
            return Base64.getMimeDecoder().decode(block.group(2));
        } catch (IllegalArgumentException e) {
            throw unusable("is corrupt: " + e.getMessage() + ".");
        }
    }

    private SettingsRefused unusable(String reason) {
        return new SettingsRefused(setting + ": " + path + " " + reason);
    }

    /** Omits the text, which may contain a private key. */
    @Override
    public String toString() {
        return path;
    }
}
