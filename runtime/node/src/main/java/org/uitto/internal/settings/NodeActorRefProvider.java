package org.uitto.internal.settings;

import com.typesafe.config.Config;
import java.lang.reflect.Field;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.DynamicAccess;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.uitto.access.internal.SecurityConfigCheck;
import org.uitto.settings.Finding;
import org.uitto.settings.NodeConfig;

/**
 * Pekko's provider for remoting, which first completes the system's configuration with {@link NodeConfig}. {@code uitto.conf} selects it.
 * HOCON cannot look up a member by this node's id, and no other code of a library runs before remoting reads its address.
 * For the same reason, it is here that an unauthenticated network port is refused before it is opened.
 */
public final class NodeActorRefProvider extends RemoteActorRefProvider {
    private static final String NO_PEERS =
            " Neither uitto.members nor uitto.contact-points is set: if they come from environment variables, check those.";

    /** Called by Pekko. */
    public NodeActorRefProvider(
            String systemName, ActorSystem.Settings settings, EventStream eventStream, DynamicAccess dynamicAccess) {
        super(systemName, completed(settings, dynamicAccess), eventStream, dynamicAccess);
    }

    /** Logs under the name of the superclass, to which users' log levels for Pekko apply. */
    @Override
    public LoggingAdapter log() {
        return Logging.getLogger(eventStream(), RemoteActorRefProvider.class);
    }

    /** Pekko warns at each start without Pekko Cluster. Its warning for each remote watch that it drops remains. */
    @Override
    public void warnIfUseUnsafeWithoutCluster() {}

    private static ActorSystem.Settings completed(ActorSystem.Settings settings, DynamicAccess dynamicAccess) {
        PekkoVersionCheck.run(dynamicAccess.classLoader());
        Config complete = NodeConfig.complete(settings.config());
        if (SecurityConfigCheck.openPort(complete).isPresent()) {
            // The cause may be another error: after one in the addresses, Pekko's default host applies.
            boolean hasPeers =
                    !UittoSettings.of(complete, settings.name()).contacts().isEmpty();
            Finding error = SecurityConfigCheck.of(complete).getFirst();
            throw SettingException.at(complete, error.path(), error.text() + (hasPeers ? "" : NO_PEERS));
        }
        if (!complete.equals(settings.config())) {
            try { // In place, so that the plugins and the application see the same values as remoting.
                Field config = ActorSystem.Settings.class.getDeclaredField("config");
                config.setAccessible(true);
                config.set(settings, complete);
            } catch (ReflectiveOperationException | RuntimeException e) {
                throw new ConfigurationException(
                        "Cannot add the derived settings to the actor system. Create it with the result of "
                                + NodeConfig.class.getName() + ".complete(config).",
                        e);
            }
        }
        return settings;
    }
}
