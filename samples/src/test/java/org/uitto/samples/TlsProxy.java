package org.uitto.samples;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Terminates TLS in front of a port on loopback. */
final class TlsProxy implements AutoCloseable {
    private final ServerSocket server;

    TlsProxy(Path keyStore, int target) throws IOException, GeneralSecurityException {
        char[] password = Certificates.PASSWORD.toCharArray();
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(keyStore.toFile(), password), password);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        server = tls.getServerSocketFactory().createServerSocket(0, 0, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().daemon().name("proxy").start(() -> accept(target));
    }

    String url() {
        return "https://localhost:" + server.getLocalPort();
    }

    private void accept(int target) {
        try {
            while (true) {
                Socket browser = server.accept();
                Socket node = new Socket(InetAddress.getLoopbackAddress(), target);
                Thread.ofPlatform().daemon().name("proxy-in").start(() -> copy(browser, node));
                Thread.ofPlatform().daemon().name("proxy-out").start(() -> copy(node, browser));
            }
        } catch (IOException _) {
            // The proxy or its node has stopped.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One side has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
