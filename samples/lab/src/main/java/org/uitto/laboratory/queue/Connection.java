package org.uitto.laboratory.queue;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A minimal RESP2 client connection to one node. Used by one thread. */
public final class Connection implements AutoCloseable {
    private final Socket socket = new Socket();
    private final InputStream input;

    /** @param address {@code host:port} */
    public Connection(String address, Duration timeout) throws IOException {
        int colon = address.lastIndexOf(':');
        int timeoutMillis = (int) timeout.toMillis();
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(timeoutMillis);
            socket.connect(
                    new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
                    timeoutMillis);
            this.input = new BufferedInputStream(socket.getInputStream());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Sends a command and returns the reply: a string, a number, a list of replies, {@link Nothing}, or an
     * {@link ErrorReply}.
     *
     * @throws IOException if there is no reply, in which case the outcome is unknown
     */
    public Object call(List<String> words) throws IOException {
        StringBuilder command = new StringBuilder("*" + words.size() + "\r\n");
        for (String word : words) {
            command.append('$')
                    .append(word.length())
                    .append("\r\n")
                    .append(word)
                    .append("\r\n");
        }
        socket.getOutputStream().write(command.toString().getBytes(StandardCharsets.US_ASCII));
        return read();
    }

    /** The null reply. */
    public enum Nothing {
        NOTHING
    }

    /** An error reply; the command had no effect. */
    public record ErrorReply(String text) {
        /** Returns the {@code host:port} of a {@code MOVED} redirection. */
        public Optional<String> movedTo() {
            return text.startsWith("MOVED ") ? Optional.of(text.split(" ", 3)[2]) : Optional.empty();
        }

        /** Returns whether the error is caused by the current state of the cluster, not by the command. */
        public boolean isTransient() {
            return text.matches("(MOVED|CLUSTERDOWN|TRYAGAIN|UNBLOCKED) .*");
        }
    }

    private Object read() throws IOException {
        int type = input.read();
        String line = line();
        return switch (type) {
            case '+' -> line;
            case '-' -> new ErrorReply(line);
            case ':' -> Long.parseLong(line);
            case '$' -> text(Integer.parseInt(line));
            case '*' -> list(Integer.parseInt(line));
            default -> throw new EOFException("The connection was closed");
        };
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = input.read(); next != '\r'; next = input.read()) {
            if (next < 0) {
                throw new EOFException("The connection was closed");
            }
            line.append((char) next);
        }
        input.skipNBytes(1);
        return line.toString();
    }

    private Object text(int length) throws IOException {
        if (length < 0) {
            return Nothing.NOTHING;
        }
        byte[] bytes = input.readNBytes(length);
        input.skipNBytes(2);
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    private Object list(int length) throws IOException {
        if (length < 0) {
            return Nothing.NOTHING;
        }
        List<Object> all = new ArrayList<>(length);
        for (int i = 0; i < length; i++) {
            all.add(read());
        }
        return all;
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
