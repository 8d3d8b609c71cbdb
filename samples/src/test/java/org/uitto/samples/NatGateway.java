package org.uitto.samples;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * Forwards connections from one loopback port to another, like NAT. The target sees the gateway's address. If the
 * target is not listening, the connection is accepted and closed at once.
 */
final class NatGateway implements AutoCloseable {
    private final ServerSocket outside;
    private final int inside;

    /** Guarded by this object's lock. */
    private final List<Socket> sockets = new ArrayList<>();

    private NatGateway(ServerSocket outside, int inside) {
        this.outside = outside;
        this.inside = inside;
    }

    static NatGateway open(int outside, int inside) throws IOException {
        NatGateway gateway = new NatGateway(new ServerSocket(outside, 50, InetAddress.getLoopbackAddress()), inside);
        start(gateway::acceptConnections);
        return gateway;
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "gateway");
        thread.setDaemon(true);
        thread.start();
    }

    private void acceptConnections() {
        try {
            while (!outside.isClosed()) {
                Socket caller = outside.accept();
                start(() -> forward(caller));
            }
        } catch (IOException _) {
            // Closed.
        }
    }

    private void forward(Socket caller) {
        try (caller;
                Socket node = new Socket()) {
            node.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), inside));
            synchronized (this) {
                sockets.add(caller);
                sockets.add(node);
            }
            start(() -> copy(node, caller));
            copy(caller, node);
        } catch (IOException _) {
            // One side has closed; both sockets are closed now.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // Treated as the end of the stream.
        }
    }

    @Override
    public void close() throws IOException {
        outside.close();
        synchronized (this) {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }
}
