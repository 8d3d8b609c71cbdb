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

/** The key store and the trust store that the settings name, as they were at one moment: found to be usable. */
final class KeyFiles {
    static final String KEY_STORE = "key-store";
    private static final String KEY_STORE_PASSWORD = "key-store-password";
    static final String KEY_PASSWORD = "key-password";
    private static final String TRUST_STORE = "trust-store";
    private static final String TRUST_STORE_PASSWORD = "trust-store-password";
    private static final String MAKE = " config/make-certificates makes such files, see docs/operate/security.md.";

    private final byte[] keyBytes;
    private final byte[] trustBytes;
    private final KeyStore keys;
    private final KeyStore trusted;
    private final String alias;
    private final X509Certificate own;

    private KeyFiles(Config settings) throws UnusableStore {
        this.keyBytes = bytes(settings, KEY_STORE);
        this.trustBytes = bytes(settings, TRUST_STORE);
        this.keys = opened(settings, KEY_STORE, keyBytes, KEY_STORE_PASSWORD);
        this.trusted = opened(settings, TRUST_STORE, trustBytes, TRUST_STORE_PASSWORD);
        this.alias = aliasOfKey(settings, keys);
        try {
            this.own = (X509Certificate) keys.getCertificate(alias);
            if (trusted.size() == 0) {
                throw new UnusableStore(
                        TRUST_STORE,
                        settings.getString(TRUST_STORE)
                                + " has no certificate in it that Java takes for one to trust. Put the authority's there"
                                + " with keytool -importcert." + MAKE);
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("A store that was loaded has a size", e);
        }
    }

    /**
     * Reads both files.
     *
     * @param settings {@code pekko.remote.artery.ssl.config-ssl-engine}
     * @throws UnusableStore if one is missing, can't be opened, or lacks what it is for
     */
    static KeyFiles read(Config settings) throws UnusableStore {
        return new KeyFiles(settings);
    }

    /** Whether the files hold what was read. */
    boolean areStillAs(Config settings) throws UnusableStore {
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

    /** The certificate that this process shows. */
    X509Certificate own() {
        return own;
    }

    /** Whether whoever has the same trust store would accept the certificate of this process, if it has not ended. */
    boolean isOfATrustedAuthority() {
        try {
            for (String authority : Collections.list(trusted.aliases())) {
                if (isSignedBy(trusted.getCertificate(authority))) {
                    return true;
                }
            }
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("A store that was loaded has entries", e);
        }
    }

    private boolean isSignedBy(java.security.cert.@Nullable Certificate authority) {
        if (authority == null || own.equals(authority)) {
            return authority != null;
        }
        try {
            own.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static byte[] bytes(Config settings, String setting) throws UnusableStore {
        String file = settings.getString(setting);
        try {
            return Files.readAllBytes(Path.of(file));
        } catch (NoSuchFileException e) {
            boolean isUnnamed = setting.equals(KEY_STORE) && file.endsWith("/.p12");
            throw new UnusableStore(
                    setting,
                    isUnnamed
                            ? "a client has no node's name, so it must say which key store is its own: set this to"
                                    + " \"tls/client.p12\" or so."
                            : "there is no file " + Path.of(file).toAbsolutePath() + "." + MAKE);
        } catch (AccessDeniedException e) {
            throw new UnusableStore(
                    setting, "the user that runs this process may not read " + file + ". Give it the right to.");
        } catch (IOException | InvalidPathException e) {
            throw new UnusableStore(setting, file + " can't be read: " + e.getMessage() + "." + MAKE);
        }
    }

    private static KeyStore opened(Config settings, String setting, byte[] bytes, String passwordSetting)
            throws UnusableStore {
        String file = settings.getString(setting);
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(
                    new ByteArrayInputStream(bytes),
                    settings.getString(passwordSetting).toCharArray());
            return store;
        } catch (IOException e) {
            if (e.getCause() instanceof UnrecoverableKeyException) {
                throw new UnusableStore(passwordSetting, wrongPassword(file));
            }
            throw new UnusableStore(setting, file + " is no key store: " + e.getMessage() + "." + MAKE);
        } catch (GeneralSecurityException e) {
            throw new UnusableStore(setting, file + " is no key store that Java can read: " + e.getMessage() + ".");
        }
    }

    private static String wrongPassword(String file) {
        return file
                + " does not open with this password. config/tls.conf takes it from UITTO_TLS_PASSWORD in the environment"
                + " of the process: set that to the one with which the file was made.";
    }

    private static String aliasOfKey(Config settings, KeyStore keys) throws UnusableStore {
        String file = settings.getString(KEY_STORE);
        try {
            for (String alias : Collections.list(keys.aliases())) {
                if (keys.isKeyEntry(alias)
                        && keys.getKey(alias, settings.getString(KEY_PASSWORD).toCharArray()) != null
                        && keys.getCertificate(alias) instanceof X509Certificate) {
                    return alias;
                }
            }
        } catch (UnrecoverableKeyException e) {
            throw new UnusableStore(KEY_PASSWORD, "the key in " + wrongPassword(file));
        } catch (GeneralSecurityException e) {
            throw new UnusableStore(KEY_STORE, "the key in " + file + " can't be read: " + e.getMessage() + ".");
        }
        throw new UnusableStore(KEY_STORE, file + " has no private key with a certificate in it." + MAKE);
    }
}
