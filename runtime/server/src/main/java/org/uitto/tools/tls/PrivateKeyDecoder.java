package org.uitto.tools.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;

/** Decodes the private key of a known public key from DER. */
final class PrivateKeyDecoder {
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    private static final int LONG_LENGTH = 0x80;
    private static final byte[] VERSION_0 = {0x02, 1, 0};

    private PrivateKeyDecoder() {}

    /** Decodes a PKCS#8 key (RFC 5208). */
    static PrivateKey pkcs8(byte[] der, PublicKey own) throws GeneralSecurityException {
        PrivateKey key = KeyFactory.getInstance(own.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(der));
        if (!arePair(key, own)) {
            throw new InvalidKeyException("the public keys differ");
        }
        return key;
    }

    /**
     * Decodes a PKCS#1 (RSA) or SEC1 (elliptic curve) key, which Java cannot read. PKCS#8 is the same structure in an
     * envelope that names the algorithm and the curve, and the encoding of the public key begins with those.
     */
    static PrivateKey traditional(byte[] der, PublicKey own) throws GeneralSecurityException {
        return pkcs8(element(SEQUENCE, VERSION_0, firstChild(own.getEncoded()), element(OCTET_STRING, der)), own);
    }

    private static boolean arePair(PrivateKey key, PublicKey own) throws GeneralSecurityException {
        if (key instanceof RSAKey secret && own instanceof RSAKey known) {
            return secret.getModulus().equals(known.getModulus());
        }
        Signature signature =
                Signature.getInstance(own.getAlgorithm().equals("EC") ? "SHA256withECDSA" : own.getAlgorithm());
        signature.initSign(key);
        signature.update(own.getEncoded());
        byte[] signed = signature.sign();
        signature.initVerify(own);
        signature.update(own.getEncoded());
        return signature.verify(signed);
    }

    private static byte[] firstChild(byte[] sequence) {
        int start = headerBytes(sequence, 0);
        int header = headerBytes(sequence, start);
        int length = header == 2 ? sequence[start + 1] : new BigInteger(1, sequence, start + 2, header - 2).intValue();
        return Arrays.copyOfRange(sequence, start, start + header + length);
    }

    private static int headerBytes(byte[] der, int start) {
        return 2 + Math.max(0, Byte.toUnsignedInt(der[start + 1]) - LONG_LENGTH);
    }

    private static byte[] element(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        der.write(tag);
        if (length >= LONG_LENGTH) {
            int count = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            der.write(LONG_LENGTH + count);
            for (int i = count - 1; i > 0; i--) {
                der.write(length >> (i * Byte.SIZE));
            }
        }
        der.write(length);
        Arrays.stream(parts).forEach(der::writeBytes);
        return der.toByteArray();
    }
}
