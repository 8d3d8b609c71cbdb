package org.uitto.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ConfigurableApplicationContext;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.records.Tables;
import org.uitto.settings.NodeConfig;

/**
 * The owner of the actor system. Spring starts the web server after all singletons, and destroys beans after it has stopped the web
 * server, so the node is there for every request.
 */
final class UittoNode implements SmartInitializingSingleton, DisposableBean {
    static final String BEAN = "uittoNode";

    private static final Logger LOG = LoggerFactory.getLogger(UittoNode.class);

    private final ConfigurableApplicationContext context;
    private final ActorSystem<Void> system;
    private volatile boolean isStopping;

    UittoNode(ConfigurableApplicationContext context) {
        this.context = context;
        List<String> systems = List.of(context.getBeanNamesForType(ActorSystem.class, true, false));
        if (systems.size() > 1) {
            throw new ConfigurationException("There are several actor systems: " + systems
                    + ". Remove yours, inject that of the starter, and start actors with its systemActorOf.");
        }
        ClassLoader loader = Objects.requireNonNull(context.getClassLoader());
        Config config = NodeConfig.complete(SpringSettings.read(context.getEnvironment(), loader)
                .withFallback(ConfigFactory.defaultReferenceUnresolved(loader))
                .resolve());
        String name = config.getString("uitto.system-name");
        system = ActorSystem.create(
                Behaviors.empty(),
                name.isEmpty() ? "uitto" : name,
                BootstrapSetup.create(Optional.of(loader), Optional.of(config), Optional.empty()));
        try {
            Raft.get(system);
        } catch (RuntimeException | Error e) {
            destroy(); // Spring does not destroy a bean that it could not create.
            throw e;
        }
    }

    ActorSystem<Void> system() {
        return system;
    }

    @Override
    public void afterSingletonsInstantiated() {
        Tables.init(system, context.getBean(TableBeans.class).tables());
        hosted(Entity.class).forEach(entity -> ClusterSharding.get(system).init((Entity<?, ?>) entity));
        if (Raft.get(system).node().isPresent()) {
            hosted(ReplicatedActor.class).forEach(actor -> Raft.get(system).start((ReplicatedActor<?>) actor));
        }
        system.classicSystem().registerOnTermination(() -> {
            if (!isStopping) {
                LOG.error("The actor system has terminated, so the application stops. Start it again.");
                new Thread(this::closeContext, "uitto-context-close").start(); // It waits for this callback to end.
            }
        });
    }

    /** Returns the beans of {@code type}. Spring keeps them, and the beans that their handlers use, until the node has stopped. */
    private Iterable<?> hosted(Class<?> type) {
        var beans = context.getBeansOfType(type);
        beans.keySet().forEach(name -> context.getBeanFactory().registerDependentBean(name, BEAN));
        return beans.values();
    }

    private void closeContext() {
        context.close();
        var reason = CoordinatedShutdown.get(system).getShutdownReason();
        if (!reason.equals(Optional.of(CoordinatedShutdown.actorSystemTerminateReason()))) {
            System.exit(1); // The application did not ask for this, so its supervisor must see a failure.
        }
    }

    /** Runs Pekko's coordinated shutdown, which transfers leadership and waits for pending commands. */
    @Override
    public void destroy() {
        isStopping = true;
        long timeoutMillis = CoordinatedShutdown.get(system).totalTimeout().toMillis();
        system.terminate();
        system.getWhenTerminated()
                .toCompletableFuture()
                .orTimeout(timeoutMillis, TimeUnit.MILLISECONDS)
                .join();
    }
}
