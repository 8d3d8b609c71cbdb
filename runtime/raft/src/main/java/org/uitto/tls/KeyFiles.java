package org.uitto.tls;

import com.typesafe.config.Config;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/** A validated snapshot of the configured key store and trust store. */
final class KeyFiles {
    static final String KEY_STORE = "key-store";
    private static final String KEY_STORE_PASSWORD = "key-store-password";
    static final String KEY_PASSWORD = "key-password";
    private static final String TRUST_STORE = "trust-store";
    private static final String TRUST_STORE_PASSWORD = "trust-store-password";
    private static final String CREATE_HINT =
            " config/make-certificates creates these files, see docs/operate/security.md.";

    private final byte[] keyBytes;
    private final byte[] trustBytes;
    private final KeyStore keys;
    private final KeyStore trusted;
    private final String alias;
    private final X509Certificate own;

    private KeyFiles(Config settings) throws UnusableStoreException {
        this.keyBytes = bytes(settings, KEY_STORE);
        this.trustBytes = bytes(settings, TRUST_STORE);
        this.keys = open(settings, KEY_STORE, keyBytes, KEY_STORE_PASSWORD);
        this.trusted = open(settings, TRUST_STORE, trustBytes, TRUST_STORE_PASSWORD);
        this.alias = aliasOfKey(settings, keys);
        try {
            this.own = (X509Certificate) keys.getCertificate(alias);
            if (trusted.size() == 0) {
                throw new UnusableStoreException(
                        TRUST_STORE,
                        settings.getString(TRUST_STORE)
                                + " contains no trusted certificate. Import the CA's certificate with keytool -importcert."
                                + CREATE_HINT);
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot read the size of a loaded key store", e);
        }
    }

    /**
     * Reads and validates both files.
     *
     * @param settings {@code pekko.remote.artery.ssl.config-ssl-engine}
     * @throws UnusableStoreException if a file is missing, cannot be opened, or lacks the key or trusted certificate
     */
    static KeyFiles read(Config settings) throws UnusableStoreException {
        return new KeyFiles(settings);
    }

    /** Returns whether both files are unchanged since they were read. */
    boolean areUnchanged(Config settings) throws UnusableStoreException {
        return Arrays.equals(keyBytes, bytes(settings, KEY_STORE))
                && Arrays.equals(trustBytes, bytes(settings, TRUST_STORE));
    }

    KeyStore keys() {
        return keys;
    }

    KeyStore trusted() {
        return trusted;
    }

    /** Returns the alias of the private key in {@link #keys}. */
    String alias() {
        return alias;
    }

    /** Returns the certificate that this process presents. */
    X509Certificate own() {
        return own;
    }

    /** Returns whether this process's certificate is signed by a CA in its own trust store. Ignores expiry. */
    boolean isSignedByTrustedCa() {
        try {
            for (String authority : Collections.list(trusted.aliases())) {
                if (isSignedBy(trusted.getCertificate(authority))) {
                    return true;
                }
            }
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot read the entries of a loaded key store", e);
        }
    }

    private boolean isSignedBy(java.security.cert.@Nullable Certificate authority) {
        if (authority == null || own.equals(authority)) {
            return authority != null;
        }
        try {
            own.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    private static byte[] bytes(Config settings, String setting) throws UnusableStoreException {
        String file = settings.getString(setting);
        try {
            return Files.readAllBytes(Path.of(file));
        } catch (NoSuchFileException _) {
            boolean isUnnamed = setting.equals(KEY_STORE) && file.endsWith("/.p12");
            throw new UnusableStoreException(
                    setting,
                    isUnnamed
                            ? "a client has no node name, so its key store must be configured explicitly: set this to, for example, \"tls/client.p12\"."
                            : "there is no file " + Path.of(file).toAbsolutePath() + "." + CREATE_HINT);
        } catch (AccessDeniedException _) {
            throw new UnusableStoreException(
                    setting,
                    "permission denied: the user that runs this process cannot read " + file + ". Grant read access.");
        } catch (IOException | InvalidPathException e) {
            throw new UnusableStoreException(setting, file + " can't be read: " + e.getMessage() + "." + CREATE_HINT);
        }
    }

    private static KeyStore open(Config settings, String setting, byte[] bytes, String passwordSetting)
            throws UnusableStoreException {
        String file = settings.getString(setting);
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(
                    new ByteArrayInputStream(bytes),
                    settings.getString(passwordSetting).toCharArray());
            return store;
        } catch (IOException e) {
            if (e.getCause() instanceof UnrecoverableKeyException) {
                throw new UnusableStoreException(passwordSetting, wrongPassword(file));
            }
            throw new UnusableStoreException(
                    setting, file + " is not a key store: " + e.getMessage() + "." + CREATE_HINT);
        } catch (GeneralSecurityException e) {
            throw new UnusableStoreException(
                    setting, file + " is not a key store that Java can read: " + e.getMessage() + ".");
        }
    }

    private static String wrongPassword(String file) {
        return file
                + " cannot be opened with this password. config/tls.conf reads it from the environment variable UITTO_TLS_PASSWORD: set that to the password that the file was created with.";
    }

    private static String aliasOfKey(Config settings, KeyStore keys) throws UnusableStoreException {
        String file = settings.getString(KEY_STORE);
        try {
            for (String alias : Collections.list(keys.aliases())) {
                if (keys.isKeyEntry(alias)
                        && keys.getKey(alias, settings.getString(KEY_PASSWORD).toCharArray()) != null
                        && keys.getCertificate(alias) instanceof X509Certificate) {
                    return alias;
                }
            }
        } catch (UnrecoverableKeyException _) {
            throw new UnusableStoreException(KEY_PASSWORD, "the key in " + wrongPassword(file));
        } catch (GeneralSecurityException e) {
            throw new UnusableStoreException(
                    KEY_STORE, "the key in " + file + " can't be read: " + e.getMessage() + ".");
        }
        throw new UnusableStoreException(
                KEY_STORE, file + " contains no private key with a certificate." + CREATE_HINT);
    }
}
