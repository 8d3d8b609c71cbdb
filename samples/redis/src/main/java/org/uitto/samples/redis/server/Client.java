package org.uitto.samples.redis.server;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.CommandReader;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.protocol.ReplyWriter;
import org.uitto.samples.redis.replica.Request;

/** A client connection and its Redis session state. Confined to the {@link RedisServer}'s thread. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed operation closes the connection, which is reported.
final class Client {
    /** The commands queued between {@code MULTI} and {@code EXEC}. */
    static final class Transaction {
        /** The size limit, unless a single command may be larger. */
        private static final long MIN_LIMIT_BYTES = 5 * 1024 * 1024;

        final long maxBytes;

        final List<List<Bytes>> commands = new ArrayList<>();

        /** The slot of its keys and of the watched keys. */
        int slot;

        private long bytes;
        private boolean isAborted;

        Transaction(int slot, long maxRequestBytes) {
            this.maxBytes = Math.max(MIN_LIMIT_BYTES, maxRequestBytes);
            this.slot = slot;
        }

        /** Queues a command. The commands of a transaction that will be aborted are discarded. */
        void add(List<Bytes> command) {
            for (Bytes word : command) {
                bytes += Math.max(word.length(), 16); // A short argument takes at least this much heap.
            }
            if (isAborted || isTooLarge()) {
                commands.clear();
            } else {
                commands.add(command);
            }
        }

        void abort() {
            isAborted = true;
            commands.clear();
        }

        boolean isAborted() {
            return isAborted;
        }

        long bytes() {
            return bytes;
        }

        boolean isTooLarge() {
            return bytes > maxBytes;
        }
    }

    /** Reading pauses when the pending requests exceed this count or the size below. */
    private static final int MAX_PENDING = 10_000;

    private static final long MAX_PENDING_BYTES = 1024 * 1024;

    final long id;
    final Channel connection;
    final String address;
    final String localAddress;
    final long connectedAtMillis;
    final CommandReader reader;
    final Deque<PendingRequest> pending = new ArrayDeque<>();

    boolean isResp3;
    boolean needsAuth;
    boolean isReadOnly;
    boolean isClosing;

    /** Whether the client has half-closed the connection. The commands that it sent before are still executed. */
    boolean isInputClosed;

    int database;

    /** The state of {@code CLIENT REPLY OFF} and {@code SKIP}; the skip count includes that command itself. */
    boolean isSilent;

    int skippedReplies;
    boolean isClosed;
    String name = "";
    String library = "";
    String libraryVersion = "";
    String lastCommand = "NULL";
    long lastMillis;

    /** The request that must complete before more input is read, because it blocks or a later command depends on it. */
    @Nullable
    PendingRequest stalledOn;

    @Nullable
    Transaction transaction;

    List<Request.Watched> watched = List.of();
    final Set<Bytes> channels = new LinkedHashSet<>();
    final Set<Bytes> patterns = new LinkedHashSet<>();

    /** The number of confirmations that wait until the leader counts the subscription. No message may overtake them. */
    int unconfirmed;

    /** The last pending request that was not dispatched to the store's first group. */
    @Nullable
    PendingRequest lastOutsideFirstGroup;

    /** Whether a check of its progress in reading replies is scheduled. */
    boolean isOutputWatched;

    final OutputQueue output = new OutputQueue();
    private final Consumer<Client> onWritten;
    private long writtenChunks;
    private boolean isWriting;
    private boolean isReadingPaused;
    private long writingBytes;

    /** The total size of the pending requests. */
    long pendingBytes;

    /** @param onWritten called when the socket has accepted output that it could not take at once */
    Client(long id, Channel connection, int maxRequestBytes, long nowMillis, Consumer<Client> onWritten) {
        this.onWritten = onWritten;
        this.id = id;
        this.connection = connection;
        this.address = text(connection.remoteAddress());
        this.localAddress = text(connection.localAddress());
        this.reader = new CommandReader(maxRequestBytes);
        this.connectedAtMillis = nowMillis;
        this.lastMillis = nowMillis;
    }

    private static String text(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress known
                ? known.getAddress().getHostAddress() + ":" + known.getPort()
                : "?:0"; // Already disconnected.
    }

    /** Returns the slot of the watched keys. */
    int watchedSlot() {
        return watched.isEmpty()
                ? Slots.NONE
                : Slots.of(watched.getFirst().key().key());
    }

    int subscriptions() {
        return channels.size() + patterns.size();
    }

    /** Returns whether the client is in RESP2 subscriber mode, in which few commands are allowed. */
    boolean isInSubscriberMode() {
        return !isResp3 && subscriptions() > 0;
    }

    void reply(Reply reply) {
        add(new Reply.Encoded(ReplyWriter.write(reply, isResp3)));
    }

    /** Sends an error after the pending replies, and then closes the connection. */
    void closeWith(Reply error) {
        reply(error);
        isClosing = true;
    }

    /** Queues a reply that this node computes; null if it is set later. */
    PendingRequest add(@Nullable Reply reply) {
        PendingRequest request = new PendingRequest(this);
        request.reply = reply;
        pending.add(request);
        return request;
    }

    /** Sends an encoded push message after the replies that are ready. */
    void push(Reply message) {
        flushReplies();
        if ((isResp3 && unconfirmed == 0) || pending.isEmpty()) {
            output.add(message, isResp3);
        } else {
            add(message).isSilent = false; // In RESP2 it would otherwise be mistaken for a pending reply.
        }
    }

    /** Sends the completed replies, in request order. The input of a blocked client is still read, to detect a disconnect. */
    void flush(boolean isBlocked) {
        flushReplies();
        send();
        boolean isOverLimit = pending.size() > MAX_PENDING
                || pendingBytes > MAX_PENDING_BYTES
                || (stalledOn != null && !isBlocked && reader.pendingBytes() > MAX_PENDING_BYTES);
        if (isOverLimit != isReadingPaused) {
            isReadingPaused = isOverLimit;
            connection.config().setAutoRead(!isOverLimit);
        }
        if (isClosing && pending.isEmpty() && !isWriting) {
            connection.close();
        }
    }

    private void flushReplies() {
        while (!pending.isEmpty() && isComplete(pending.element())) {
            PendingRequest request = pending.remove();
            if (lastOutsideFirstGroup == request) {
                lastOutsideFirstGroup = null;
            }
            pendingBytes -= request.bytes;
            if (!request.isSilent && request.reply != null) {
                output.add(request.reply, request.isResp3);
            }
        }
    }

    private static boolean isComplete(PendingRequest first) {
        Runnable due = first.whenFirst;
        if (due != null) {
            first.whenFirst = null;
            due.run();
        }
        return first.reply != null;
    }

    /** Returns the size of the output that has not yet been written to the socket. */
    long unsentBytes() {
        return output.bytes() + writingBytes;
    }

    /** Returns a number that grows while the client reads its replies. */
    long writtenChunks() {
        return writtenChunks;
    }

    private void send() {
        while (!isWriting && !output.isEmpty()) {
            if (!connection.isActive()) {
                output.clear();
                return;
            }
            ByteBuffer chunk = output.takeChunk();
            writtenChunks++;
            int length = chunk.remaining();
            ChannelFuture written = connection.writeAndFlush(Unpooled.wrappedBuffer(chunk));
            if (!written.isDone()) {
                isWriting = true;
                writingBytes = length;
                written.addListener(_ -> {
                    isWriting = false;
                    writingBytes = 0;
                    onWritten.accept(this);
                });
            }
        }
    }
}
