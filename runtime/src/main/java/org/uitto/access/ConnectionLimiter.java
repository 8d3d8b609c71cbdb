package org.uitto.access;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.NotUsed;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.scaladsl.Flow;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * What the bytes of each connection pass: it closes those that are too many, and those that don't say a whole message of Pekko remoting
 * soon. A node or client connects when it has something to say, and says it at once; a connection that has spoken may be silent.
 */
final class ConnectionLimiter extends GraphStage<FlowShape<ByteString, ByteString>> {
    /** Four bytes that say what follows, one that says for which stream, and the length of the first message, in four. */
    private static final int HEAD_BYTES = 9;

    private static final int MAGIC_BYTES = 4;
    private static final Set<String> MAGIC = Set.of("AKKA", "PEKK");

    private static final long COMPLAIN_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Inlet<ByteString> in = Inlet.create("Door.in");
    private final Outlet<ByteString> out = Outlet.create("Door.out");
    private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
    private final Duration firstMessageWithin;
    private final int maxConnections;
    private final long maxMessageBytes;
    private final LoggingAdapter log;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicLong complainedNanos = new AtomicLong(System.nanoTime() - COMPLAIN_EVERY_NANOS);

    /** @param maxMessageBytes the largest message that anybody sends */
    ConnectionLimiter(Duration firstMessageWithin, int maxConnections, long maxMessageBytes, LoggingAdapter log) {
        this.firstMessageWithin = firstMessageWithin;
        this.maxConnections = maxConnections;
        this.maxMessageBytes = maxMessageBytes;
        this.log = log;
    }

    /** How many connections there are. */
    int openCount() {
        return open.get();
    }

    /** {@code inside}, behind this door. */
    Flow<ByteString, ByteString, NotUsed> before(Flow<ByteString, ByteString, NotUsed> inside) {
        return org.apache.pekko.stream.javadsl.Flow.fromGraph(this).via(inside).asScala();
    }

    @Override
    public FlowShape<ByteString, ByteString> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Passage();
    }

    private void complain() {
        long last = complainedNanos.get();
        long now = System.nanoTime();
        if (now - last >= COMPLAIN_EVERY_NANOS && complainedNanos.compareAndSet(last, now)) {
            log.warning(
                    "There are {} connections to the port of remoting, as many as uitto.remoting.max-connections allows: further"
                            + " ones are closed. Who connects there? If these are all nodes and clients, set it higher.",
                    maxConnections);
        }
    }

    private final class Passage extends TimerGraphStageLogic {
        private ByteString heard = ByteString.emptyByteString();
        private boolean hasSpoken;

        Passage() {
            super(shape);
            setHandler(in, new AbstractInHandler() {
                @Override
                public void onPush() {
                    ByteString bytes = grab(in);
                    if (hasSpoken) {
                        push(out, bytes);
                    } else {
                        hear(bytes);
                    }
                }
            });
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    pull(in);
                }
            });
        }

        @Override
        public void preStart() {
            if (open.incrementAndGet() > maxConnections) {
                complain();
                completeStage();
            } else {
                scheduleOnce(this, firstMessageWithin);
            }
        }

        @Override
        public void onTimer(Object silent) {
            completeStage();
        }

        @Override
        public void postStop() {
            open.decrementAndGet();
        }

        /** Keeps what comes until it is a whole message: of anything less Pekko would complain in the log. */
        private void hear(ByteString bytes) {
            heard = heard.concat(bytes);
            boolean isForeign = heard.length() >= MAGIC_BYTES
                    && !MAGIC.contains(heard.take(MAGIC_BYTES).utf8String()); // Pekko knows what to do with that.
            long length = heard.length() < HEAD_BYTES ? 0 : messageBytes();
            if (!isForeign && length > maxMessageBytes) {
                completeStage();
            } else if (isForeign || (heard.length() > HEAD_BYTES && heard.length() >= HEAD_BYTES + length)) {
                hasSpoken = true;
                cancelTimer(this);
                push(out, heard);
                heard = ByteString.emptyByteString();
            } else {
                pull(in);
            }
        }

        /** The length stands at the end of the head, with its least significant byte first. */
        private long messageBytes() {
            long length = 0;
            for (int at = HEAD_BYTES - 1; at >= HEAD_BYTES - Integer.BYTES; at--) {
                length = length << 8 | (heard.apply(at) & 0xff);
            }
            return length;
        }
    }
}
