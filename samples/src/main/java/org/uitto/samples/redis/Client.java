package org.uitto.samples.redis;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;
import org.jspecify.annotations.Nullable;

/** A client's connection, with all that Redis keeps for one. Belongs to the {@link RedisServer}. */
@SuppressWarnings("FutureReturnValueIgnored") // What can't be done ends the connection, and that is told.
final class Client {
    /** What has been queued between {@code MULTI} and {@code EXEC}. */
    static final class Transaction {
        /** It becomes one event, see {@code redis-node.conf}. */
        static final long MOST_BYTES = 5 * 1024 * 1024;

        final List<List<Bytes>> commands = new ArrayList<>();

        /** That of its keys, and of those that are watched. */
        int slot;

        private long bytes;
        private boolean isRefused;

        Transaction(int slot) {
            this.slot = slot;
        }

        /** Nothing is kept of one that will never run. */
        void add(List<Bytes> command) {
            for (Bytes word : command) {
                bytes += word.length();
            }
            if (isRefused || isTooLarge()) {
                commands.clear();
            } else {
                commands.add(command);
            }
        }

        void refuse() {
            isRefused = true;
            commands.clear();
        }

        boolean isRefused() {
            return isRefused;
        }

        long bytes() {
            return bytes;
        }

        boolean isTooLarge() {
            return bytes > MOST_BYTES;
        }
    }

    /** Beyond so many questions under way, or so many bytes in them, no more are read. */
    private static final int MANY = 10_000;

    private static final long MANY_BYTES = 1024 * 1024;

    final long id;
    final Channel connection;
    final String address;
    final String ownAddress;
    final long sinceMillis;
    final CommandReader reader;
    final Deque<PendingRequest> questions = new ArrayDeque<>();

    boolean isResp3;
    boolean isStranger;
    boolean isReadOnly;
    boolean isClosing;

    /** {@code CLIENT REPLY OFF}, or {@code SKIP}: for how many commands, that one itself included. */
    boolean isSilent;

    int skippedReplies;
    boolean isGone;
    String name = "";
    String library = "";
    String libraryVersion = "";
    String lastCommand = "NULL";
    long lastMillis;

    /** What must be answered before anything more is read: somebody waits, or a later command depends on it. */
    @Nullable
    PendingRequest stall;

    @Nullable
    Transaction transaction;

    List<Request.Watched> watched = List.of();
    final Set<Bytes> channels = new LinkedHashSet<>();
    final Set<Bytes> patterns = new LinkedHashSet<>();

    /** The last of its questions that the first group of the store has not been handed, until it is answered. */
    @Nullable
    PendingRequest lastApart;

    private ByteStringBuilder output = new ByteStringBuilder();
    private boolean isWriting;
    private boolean isHeldUp;
    private long writingBytes;

    /** How much there is in questions under way. */
    long askedBytes;

    Client(long id, Channel connection, int maxRequestBytes, long nowMillis) {
        this.id = id;
        this.connection = connection;
        this.address = text(connection.remoteAddress());
        this.ownAddress = text(connection.localAddress());
        this.reader = new CommandReader(maxRequestBytes);
        this.sinceMillis = nowMillis;
        this.lastMillis = nowMillis;
    }

    private static String text(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress known
                ? known.getAddress().getHostAddress() + ":" + known.getPort()
                : "?:0"; // It has gone already.
    }

    /** The slot of the keys that it watches. */
    int watchedSlot() {
        return watched.isEmpty() ? Slots.NONE : Slots.of(watched.get(0).key());
    }

    int subscriptions() {
        return channels.size() + patterns.size();
    }

    /** Whether it gets messages of channels among its replies, and so may do little else. */
    boolean isListening() {
        return !isResp3 && subscriptions() > 0;
    }

    void reply(Reply reply) {
        reply(new PendingRequest(this), reply);
    }

    /** The same for what comes also to those who want no replies: it is about what they listen to. */
    void replyEvenSo(Reply reply) {
        PendingRequest question = new PendingRequest(this);
        question.isSilent = false;
        reply(question, reply);
    }

    private void reply(PendingRequest question, Reply reply) {
        question.reply = ReplyWriter.write(reply, isResp3);
        questions.add(question);
    }

    /** Sends what nobody has asked for, behind the replies that are ready. */
    void push(Reply message) {
        flushReplies();
        if (isResp3 || questions.isEmpty()) {
            write(ReplyWriter.write(message, isResp3));
        } else {
            replyEvenSo(message); // In RESP2 it would be taken for one of those that are to come.
        }
    }

    /** Sends the replies whose turn has come. */
    void flush() {
        flushReplies();
        send();
        boolean hasMany = questions.size() > MANY || askedBytes > MANY_BYTES;
        if (hasMany != isHeldUp) {
            isHeldUp = hasMany;
            connection.config().setAutoRead(!hasMany);
        }
        if (isClosing && questions.isEmpty() && !isWriting) {
            connection.close();
        }
    }

    private void flushReplies() {
        while (!questions.isEmpty() && isAnswered(questions.element())) {
            PendingRequest question = questions.remove();
            if (lastApart == question) {
                lastApart = null;
            }
            askedBytes -= question.bytes;
            write(question.isSilent ? null : question.reply);
        }
    }

    private static boolean isAnswered(PendingRequest first) {
        Runnable due = first.atItsTurn;
        if (due != null) {
            first.atItsTurn = null;
            due.run();
        }
        return first.reply != null;
    }

    private void write(@Nullable Bytes bytes) {
        if (bytes != null) {
            output.putBytes(bytes.shared());
        }
    }

    /** How much has been written that the client has not taken. */
    long untakenBytes() {
        return output.length() + writingBytes;
    }

    /** How much of that waits for what was handed over before: one large reply alone, however large, doesn't. */
    long waitingBytes() {
        return isWriting ? output.length() : 0;
    }

    private void send() {
        if (!isWriting && !output.isEmpty()) {
            ByteString ready = output.result();
            output = new ByteStringBuilder();
            ChannelFuture written = connection.writeAndFlush(Unpooled.wrappedBuffer(ready.toArrayUnsafe()));
            if (!written.isDone()) {
                isWriting = true;
                writingBytes = ready.length();
                written.addListener(gone -> {
                    isWriting = false;
                    writingBytes = 0;
                    flush();
                });
            }
        }
    }
}
