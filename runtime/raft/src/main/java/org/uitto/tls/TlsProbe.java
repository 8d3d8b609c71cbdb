package org.uitto.tls;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** Detects whether a port uses TLS. */
final class TlsProbe {
    private static final int TIMEOUT_MILLIS = 500;
    private static final int HANDSHAKE = 22;
    private static final int ALERT = 21;

    /** The response to a ClientHello. */
    enum Response {
        TLS,
        /** Other bytes, or an immediate close, which is how Pekko responds over plain TCP. */
        NOT_TLS,
        /** A timeout, or no connection. */
        NONE
    }

    private TlsProbe() {}

    /** Sends a ClientHello to {@code address} and classifies the response. */
    static Response probe(String address) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        int port = Integer.parseInt(address.substring(colon + 1));
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(clientHello());
            return readResponse(socket);
        } catch (IOException _) {
            return Response.NONE;
        }
    }

    private static Response readResponse(Socket socket) {
        try {
            int type = socket.getInputStream().read();
            return type == HANDSHAKE || type == ALERT ? Response.TLS : Response.NOT_TLS;
        } catch (SocketTimeoutException _) {
            return Response.NONE;
        } catch (IOException _) {
            return Response.NOT_TLS;
        }
    }

    private static byte[] clientHello() throws IOException {
        try {
            SSLEngine engine = SSLContext.getDefault().createSSLEngine();
            engine.setUseClientMode(true);
            byte[] clientHello = new byte[engine.getSession().getPacketBufferSize()];
            int length = engine.wrap(ByteBuffer.allocate(0), ByteBuffer.wrap(clientHello))
                    .bytesProduced();
            return Arrays.copyOf(clientHello, length);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("TLS is not available in this JVM", e);
        }
    }
}
