package org.uitto.samples.redis;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.HdrHistogram.Histogram;

/**
 * A load generator like {@code redis-benchmark} that appends {@code WAIT 1 0} to each pipeline, which that tool cannot
 * do. It uses one thread and has one pipeline in flight per connection.
 */
final class WaitingLoad {
    /** The state of a connection: when its pipeline was sent, and the type byte of the reply line being read. */
    private static final class ConnectionState {
        long sentNanos;
        byte kind;
    }

    private final List<String> command;
    private final int pipeline;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(64 * 1024);
    private final Histogram nanos = new Histogram(3);

    /** @param command the command, in which {@link BesideRedis#RANDOM} is replaced by a random number */
    WaitingLoad(List<String> command, int pipeline) {
        this.command = command;
        this.pipeline = pipeline;
    }

    BesideRedis.Turn run(int port, Duration lasting) throws IOException {
        try (Selector selector = Selector.open()) {
            for (int i = 0; i < BesideRedis.CONNECTIONS; i++) {
                SocketChannel connection =
                        SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                connection.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
                connection.register(selector, SelectionKey.OP_READ, new ConnectionState());
            }
            long endNanos = System.nanoTime() + lasting.toNanos();
            for (SelectionKey key : selector.keys()) {
                send(key);
            }
            while (System.nanoTime() - endNanos < 0) {
                selector.select(lasting.toMillis());
                for (SelectionKey key : selector.selectedKeys()) {
                    read(key);
                }
                selector.selectedKeys().clear();
            }
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
        }
        return new BesideRedis.Turn(
                nanos.getTotalCount() * pipeline * 1e9 / lasting.toNanos(), nanos.getValueAtPercentile(99) / 1e6);
    }

    private void send(SelectionKey key) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < pipeline; i++) {
            text.append('*').append(command.size()).append("\r\n");
            for (String word : command) {
                String sent = word.endsWith(BesideRedis.RANDOM)
                        ? word.replace(
                                BesideRedis.RANDOM,
                                Integer.toString(ThreadLocalRandom.current().nextInt(BesideRedis.KEYS)))
                        : word;
                text.append('$')
                        .append(sent.length())
                        .append("\r\n")
                        .append(sent)
                        .append("\r\n");
            }
        }
        buffer.clear()
                .put(text.append("WAIT 1 0\r\n").toString().getBytes(US_ASCII))
                .flip();
        ((ConnectionState) key.attachment()).sentNanos = System.nanoTime();
        while (buffer.hasRemaining()) {
            ((SocketChannel) key.channel()).write(buffer);
        }
    }

    /** The reply to {@code WAIT} is the only integer reply. */
    private void read(SelectionKey key) throws IOException {
        ConnectionState line = (ConnectionState) key.attachment();
        if (((SocketChannel) key.channel()).read(buffer.clear()) < 0) {
            throw new IOException("The server has closed a connection");
        }
        boolean isAnswered = false;
        for (int i = 0; i < buffer.position(); i++) {
            byte next = buffer.get(i);
            if (line.kind == 0 && next == '-') {
                throw new IOException("A command was refused: " + US_ASCII.decode(buffer.flip()));
            }
            isAnswered = next == '\n' && line.kind == ':';
            line.kind = next == '\n' ? 0 : line.kind == 0 ? next : line.kind;
        }
        if (isAnswered) {
            nanos.recordValue(System.nanoTime() - line.sentNanos);
            send(key);
        }
    }
}
