package org.uitto.access;

import com.typesafe.config.Config;
import java.lang.reflect.Field;
import java.time.Duration;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.tcp.ArteryTcpTransport;
import org.apache.pekko.stream.scaladsl.Flow;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;

/**
 * Bounds who may keep connections to the port of remoting: {@code uitto.remoting}. Loaded with each actor system.
 *
 * <p>Pekko lets every connection in and waits for ever for what it says. What it does with the bytes of a connection is a value that it
 * keeps in a field; here a {@link ConnectionLimiter} is put before it. Where that field has changed, all goes on without limits, and the log says so.
 */
final class InboundLimits extends AbstractExtensionId<InboundConnections> implements ExtensionIdProvider {
    /** The only one that counts: Pekko makes others, and asks them for this. */
    static final InboundLimits ID = new InboundLimits();

    private static final String FIELD = "inboundConnectionFlow";

    /** Pekko makes the value anew after a failure of all that comes in, which is rare. */
    private static final Duration LOOK_AGAIN_AFTER = Duration.ofSeconds(10);

    @Override
    public InboundLimits lookup() {
        return ID;
    }

    @Override
    public InboundConnections createExtension(ExtendedActorSystem system) {
        InboundConnections connections = new InboundConnections(() -> 0);
        if (system.provider() instanceof RemoteActorRefProvider remote
                && remote.transport() instanceof ArteryTcpTransport transport) {
            Config config = system.settings().config();
            ConnectionLimiter door = new ConnectionLimiter(
                    config.getDuration("uitto.remoting.first-message-within"),
                    config.getInt("uitto.remoting.max-connections"),
                    Math.max(
                            config.getBytes("pekko.remote.artery.advanced.maximum-frame-size"),
                            config.getBytes("pekko.remote.artery.advanced.maximum-large-frame-size")),
                    system.log());
            connections = new InboundConnections(door::openCount);
            try {
                Field field = ArteryTcpTransport.class.getDeclaredField(FIELD);
                field.setAccessible(true);
                Entrance entrance = new Entrance(transport, field, door, system.dispatcher());
                entrance.guard();
                system.scheduler()
                        .scheduleWithFixedDelay(
                                LOOK_AGAIN_AFTER, LOOK_AGAIN_AFTER, entrance::guard, system.dispatcher());
            } catch (ReflectiveOperationException | RuntimeException e) {
                system.log()
                        .warning(
                                "uitto.remoting has no effect with this version of Pekko ({}): connections are not limited.",
                                e.toString());
            }
        }
        return connections;
    }

    private static final class Entrance {
        private final ArteryTcpTransport transport;
        private final Field field;
        private final ConnectionLimiter door;
        private final ExecutionContext context;
        private @Nullable Object guarded;

        Entrance(ArteryTcpTransport transport, Field field, ConnectionLimiter door, ExecutionContext context) {
            this.transport = transport;
            this.field = field;
            this.door = door;
            this.context = context;
        }

        @SuppressWarnings("unchecked")
        void guard() {
            try {
                Object inside = field.get(transport);
                if (inside != guarded) {
                    Future<Flow<ByteString, ByteString, NotUsed>> flow =
                            (Future<Flow<ByteString, ByteString, NotUsed>>) inside;
                    guarded = flow.map(door::before, context);
                    field.set(transport, guarded);
                }
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
