package org.uitto.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scala.concurrent.Await;

/** Tests a connection in pull mode, as streams use it, on the event loop and with a real socket. */
@Timeout(120)
class ConnectionMailboxTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Tcp.Event WRITTEN = new Tcp.Event() {};

    private static volatile ActorRef lastConnection = ActorRef.noSender();

    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    private ActorSystem system;
    private ServerSocket server;

    /** Forwards commands to the connection from the loop's thread. */
    private static final class Handler extends AbstractActor {
        private final BlockingQueue<Object> received;
        private ActorRef connection = ActorRef.noSender();

        Handler(BlockingQueue<Object> received, InetSocketAddress address) {
            this.received = received;
            Tcp.get(getContext().getSystem())
                    .manager()
                    .tell(TcpMessage.connect(address, null, List.of(), TIMEOUT, true), getSelf());
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(Tcp.Connected.class, connected -> {
                        connection = getSender();
                        lastConnection = connection;
                        connection.tell(TcpMessage.register(getSelf()), getSelf());
                        received.add(connected);
                    })
                    .match(Tcp.Command.class, command -> connection.tell(command, getSelf()))
                    .matchAny(received::add)
                    .build();
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        system = ActorSystem.create(
                "connection",
                ConfigFactory.parseString("pekko.actor.provider = local")
                        .withFallback(EventLoopExecutorTest.PROFILE)
                        .withFallback(ConfigFactory.load())
                        .resolve());
    }

    @AfterEach
    void end() throws Exception {
        Await.ready(system.terminate(), scala.concurrent.duration.Duration.fromNanos(TIMEOUT.toNanos()));
        server.close();
    }

    @Test
    void readsOnlyAfterResumeReading() throws Exception {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getLocalPort());
        ActorRef handler = system.actorOf(Props.create(Handler.class, () -> new Handler(received, address)));
        Socket peer = server.accept();
        peer.setTcpNoDelay(true);
        assertInstanceOf(Tcp.Connected.class, next());
        for (int i = 0; i < 1000; i++) {
            if (i % 10 == 9) {
                handler.tell(TcpMessage.suspendReading(), ActorRef.noSender());
            }
            if (i % 3 == 0) { // Resumes before the data arrive; the other iterations resume afterwards.
                handler.tell(TcpMessage.resumeReading(), ActorRef.noSender());
            }
            peer.getOutputStream().write(i);
            if (i % 3 != 0) {
                handler.tell(TcpMessage.write(ByteString.fromString("x"), WRITTEN), ActorRef.noSender());
                assertEquals(WRITTEN, next());
                handler.tell(TcpMessage.resumeReading(), ActorRef.noSender());
            }
            assertEquals(
                    (byte) i,
                    assertInstanceOf(Tcp.Received.class, next()).data().apply(0));
        }
        handler.tell(TcpMessage.resumeReading(), ActorRef.noSender());
        peer.close();
        assertInstanceOf(Tcp.ConnectionClosed.class, next());
    }

    /** A search among the selector's keys would make the cost of a new connection grow with the number of open ones. */
    @Test
    void findsTheChannelOfAConnectionWithoutASearch() throws Exception {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getLocalPort());
        system.actorOf(Props.create(Handler.class, () -> new Handler(received, address)));
        assertInstanceOf(Tcp.Connected.class, next());

        SocketChannel channel =
                (SocketChannel) ConnectionMailbox.channelOf(lastConnection).orElseThrow();

        assertEquals(address, channel.getRemoteAddress());
    }

    @Test
    void uittoConfLeavesTheSchedulerAsItIs() {
        assertFalse(ConfigFactory.parseResources("uitto.conf").hasPath("pekko.scheduler"));
    }

    private Object next() throws InterruptedException {
        Object next = received.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertNotNull(next);
        return next;
    }
}
