package org.uitto.access;

import com.typesafe.config.Config;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.tcp.ArteryTcpTransport;
import org.apache.pekko.stream.scaladsl.Flow;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;

/**
 * Applies the limits of {@code uitto.remoting} to inbound remoting connections, in actor systems that use Uitto.
 *
 * <p>Pekko accepts every connection and waits indefinitely for its first message. It keeps the flow that handles a
 * connection in a private field; this extension puts a {@link ConnectionLimiter} in front of that flow. If a Pekko
 * version lacks the field, the system runs without limits and logs a warning.
 */
final class InboundLimits extends AbstractExtensionId<InboundConnections> {
    static final InboundLimits ID = new InboundLimits();

    private static final String FIELD = "inboundConnectionFlow";

    /** Pekko recreates the flow when the whole inbound stream fails, which is rare. */
    private static final Duration REINSTALL_INTERVAL = Duration.ofSeconds(10);

    /**
     * Loaded with every actor system. Applies the limits from the start if the settings name Uitto nodes; any other
     * system gets them only when it first uses the {@code Raft} extension.
     */
    static final class Loader extends AbstractExtensionId<Extension> implements ExtensionIdProvider {
        private static final List<Object> UNSET = List.of("", Map.of(), List.of());

        @Override
        public Loader lookup() {
            return this;
        }

        @Override
        public Extension createExtension(ExtendedActorSystem system) {
            Config config = system.settings().config();
            if (Stream.of("uitto.node", "uitto.members", "uitto.contact-points")
                    .anyMatch(path -> config.hasPath(path) && !UNSET.contains(config.getAnyRef(path)))) {
                ID.get(system);
            }
            return new Extension() {};
        }
    }

    @Override
    public InboundConnections createExtension(ExtendedActorSystem system) {
        InboundConnections connections = new InboundConnections(() -> 0);
        if (system.provider() instanceof RemoteActorRefProvider remote
                && remote.transport() instanceof ArteryTcpTransport transport) {
            Config config = system.settings().config();
            ConnectionLimiter limiter = new ConnectionLimiter(
                    config.getDuration("uitto.remoting.first-message-within"),
                    config.getInt("uitto.remoting.max-connections"),
                    Math.max(
                            config.getBytes("pekko.remote.artery.advanced.maximum-frame-size"),
                            config.getBytes("pekko.remote.artery.advanced.maximum-large-frame-size")),
                    system.log());
            connections = new InboundConnections(limiter::openCount);
            try {
                Field field = ArteryTcpTransport.class.getDeclaredField(FIELD);
                field.setAccessible(true);
                LimiterInstaller installer = new LimiterInstaller(transport, field, limiter, system.dispatcher());
                installer.install();
                system.scheduler()
                        .scheduleWithFixedDelay(
                                REINSTALL_INTERVAL, REINSTALL_INTERVAL, installer::install, system.dispatcher());
            } catch (ReflectiveOperationException | RuntimeException e) {
                system.log()
                        .warning(
                                "uitto.remoting has no effect with this version of Pekko ({}): connections are not limited.",
                                e.toString());
            }
        }
        return connections;
    }

    private static final class LimiterInstaller {
        private final ArteryTcpTransport transport;
        private final Field field;
        private final ConnectionLimiter limiter;
        private final ExecutionContext context;
        private @Nullable Object limitedFlow;

        LimiterInstaller(
                ArteryTcpTransport transport, Field field, ConnectionLimiter limiter, ExecutionContext context) {
            this.transport = transport;
            this.field = field;
            this.limiter = limiter;
            this.context = context;
        }

        @SuppressWarnings({"unchecked", "ReferenceEquality"})
        void install() {
            try {
                Object inside = field.get(transport);
                if (inside != limitedFlow) {
                    Future<Flow<ByteString, ByteString, NotUsed>> flow =
                            (Future<Flow<ByteString, ByteString, NotUsed>>) inside;
                    limitedFlow = flow.map(limiter::inFrontOf, context);
                    field.set(transport, limitedFlow);
                }
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
