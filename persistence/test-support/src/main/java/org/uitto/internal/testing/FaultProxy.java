package org.uitto.internal.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A TCP proxy on loopback that injects faults between an S3 client and its server. */
public final class FaultProxy implements AutoCloseable {
    /** The fault that a connection suffers. */
    public enum Fault {
        NONE,
        /** It is closed at once. */
        DOWN,
        /** Nothing is read or written. */
        HANG,
        /** The reply is 100 Continue, and nothing is read. */
        STALL,
        /** The reply is 503 SlowDown. */
        THROTTLE,
        /** The reply is 403, with a text that repeats the access key. */
        REFUSE,
        /** The server handles the request, but its response is dropped. */
        LOSE_RESPONSE,
        /** It is closed after 10,000 bytes of responses. */
        CUT_RESPONSE
    }

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final int target;
    private Fault fault = Fault.NONE;
    private int remaining;

    /** Forwards to the loopback port {@code target}. */
    public FaultProxy(int target) throws IOException {
        this.target = target;
        start(() -> {
            while (!listener.isClosed()) {
                Socket client = listener.accept();
                Fault chosen = register(client);
                start(() -> serve(client, chosen));
            }
        });
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Closes all connections, and applies {@code next} to the new ones. */
    public void inject(Fault next) throws IOException {
        inject(next, Integer.MAX_VALUE);
    }

    /** Closes all connections, and applies {@code next} to this many new ones. */
    public synchronized void inject(Fault next, int count) throws IOException {
        fault = next;
        remaining = count;
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }

    private synchronized Fault register(Socket client) {
        sockets.add(client);
        return remaining-- > 0 ? fault : Fault.NONE;
    }

    private void serve(Socket client, Fault chosen) throws IOException {
        switch (chosen) {
            case HANG -> {}
            case STALL ->
                client.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            case DOWN -> client.close();
            case THROTTLE -> reply(client, 503, "SlowDown");
            case REFUSE -> reply(client, 403, "InvalidAccessKeyId");
            default -> {
                try (client;
                        Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
                    client.setTcpNoDelay(true);
                    server.setTcpNoDelay(true);
                    start(() -> {
                        try (server) {
                            client.getInputStream().transferTo(server.getOutputStream());
                        }
                    });
                    forward(server.getInputStream(), client.getOutputStream(), chosen);
                }
            }
        }
    }

    private static void forward(InputStream server, OutputStream client, Fault chosen) throws IOException {
        long limit = chosen == Fault.CUT_RESPONSE ? 10_000 : Long.MAX_VALUE;
        byte[] bytes = new byte[4096];
        for (int count; limit > 0 && (count = server.read(bytes)) >= 0; limit -= count) {
            if (chosen == Fault.LOSE_RESPONSE
                    && !new String(bytes, StandardCharsets.ISO_8859_1).startsWith("HTTP/1.1 100")) {
                return;
            }
            client.write(bytes, 0, count);
        }
    }

    private static void reply(Socket client, int status, String code) throws IOException {
        String body = "<Error><Code>" + code + "</Code><Message>Key " + SeaweedFs.KEY + "</Message></Error>";
        try (client) {
            client.getOutputStream()
                    .write(("HTTP/1.1 " + status + " Error\r\nConnection: close\r\nContent-Length: " + body.length()
                                    + "\r\n\r\n" + body)
                            .getBytes(StandardCharsets.US_ASCII));
            client.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void start(Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException _) {
                        // The connection or the proxy was closed.
                    }
                },
                "fault-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        inject(Fault.DOWN);
    }
}
