package org.uitto.tools.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.RoleChanged;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.shared.SharedLog;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.samples.etcd.EmbeddedEtcd;
import org.uitto.samples.redis.EmbeddedRedis;
import org.uitto.tools.commandline.JavaAgentTracing;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.web.WebAddress;

/** Runs a node's replicas, and reports their role changes to the operator. */
final class NodeGuardian extends AbstractBehavior<NodeGuardian.Input> {
    /** The guardian's messages. */
    sealed interface Input extends NoSerializationVerificationNeeded {}

    private record Changed(RoleChanged change) implements Input {}

    private record PagesServed(
            Optional<WebAddress> address, @Nullable Throwable failure) implements Input {}

    private record Status(SampleActor actor, Optional<ReplicaStatus> status) implements Input {}

    private enum PollStatus implements Input {
        INSTANCE
    }

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

    private final TimerScheduler<Input> timers;
    private final List<SampleActor> actors;
    private final CompletableFuture<Done> startFailure;
    private final Consumer<String> output;
    private final Raft raft;
    private final String node;
    private final String ownAddress;
    private boolean ready;
    private final Map<GroupId, RoleChanged> lastChanges = new HashMap<>();

    private NodeGuardian(
            ActorContext<Input> context,
            TimerScheduler<Input> timers,
            List<SampleActor> actors,
            CompletableFuture<Done> startFailure,
            Consumer<String> output) {
        super(context);
        this.timers = timers;
        this.actors = List.copyOf(actors);
        this.startFailure = startFailure;
        this.output = output;
        ActorRef<RoleChanged> changes = context.messageAdapter(RoleChanged.class, Changed::new);
        context.getSystem().eventStream().tell(new EventStream.Subscribe<>(RoleChanged.class, changes));
        this.raft = Raft.get(context.getSystem());
        JavaAgentTracing.bindIfPresent(context.getSystem());
        actors.forEach(actor -> actor.start(context.getSystem()));
        if (actors.contains(SampleActor.ETCD)) {
            EmbeddedEtcd.serve(context.getSystem());
        }
        if (actors.contains(SampleActor.REDIS)) {
            EmbeddedRedis.serve(context.getSystem());
        }
        this.node = raft.node().orElseThrow().value();
        Config canonical = settings().getConfig("pekko.remote.artery.canonical");
        this.ownAddress = canonical.getString("hostname") + ":" + canonical.getInt("port");
        context.getSelf().tell(PollStatus.INSTANCE);
        if (isChat()) { // Its groups are started with its pages.
            servePages();
        }
    }

    private boolean isChat() {
        return actors.contains(SampleActor.CHAT);
    }

    /**
     * Starts the web server, if possible only after the data folder has been accepted, so that a storage error is
     * reported first. Runs in the background, because loading the server takes seconds on a busy machine.
     */
    private void servePages() {
        ActorSystem<?> system = getContext().getSystem();
        getContext()
                .pipeToSelf(
                        CompletableFuture.supplyAsync(
                                        () -> NodeRoutes.serve(system, node, actors),
                                        system.dispatchers().lookup(DispatcherSelector.blocking()))
                                .thenCompose(served -> served),
                        (address, failure) -> new PagesServed(address == null ? Optional.empty() : address, failure));
    }

    /**
     * Creates the guardian of a node.
     *
     * @param startFailure fails with {@link SettingsRefused} if the node cannot start
     * @param output receives the lines for the operator
     */
    static Behavior<Input> create(
            List<SampleActor> actors, CompletableFuture<Done> startFailure, Consumer<String> output) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            try {
                return new NodeGuardian(context, timers, actors, startFailure, output);
            } catch (ConfigurationException | ConfigException | SettingsRefused e) {
                startFailure.completeExceptionally(asSettingsError(e));
                return Behaviors.empty();
            }
        }));
    }

    private static Throwable asSettingsError(Throwable failure) {
        Throwable cause = StageFailures.causeOf(failure);
        return cause instanceof ConfigurationException || cause instanceof ConfigException
                ? new SettingsRefused(String.valueOf(cause.getMessage()))
                : cause;
    }

    @Override
    public Receive<Input> createReceive() {
        return newReceiveBuilder()
                .onMessage(Changed.class, changed -> onChanged(changed.change()))
                .onMessageEquals(PollStatus.INSTANCE, this::pollStatus)
                .onMessage(Status.class, this::onStatus)
                .onMessage(PagesServed.class, this::onPagesServed)
                .build();
    }

    private Behavior<Input> onPagesServed(PagesServed served) {
        if (served.failure() != null) {
            startFailure.completeExceptionally(asSettingsError(served.failure()));
        }
        served.address().ifPresent(address -> print("pages at " + address.url() + "/"));
        return this;
    }

    private Behavior<Input> onChanged(RoleChanged change) {
        String group = change.group().value();
        if (!group.startsWith(SharedLog.PREFIX)
                && actors.stream().noneMatch(actor -> actor.id().equals(group))) {
            return this; // One of an actor's further groups, of which there may be many.
        } else if (change.role() == Role.HALTED) {
            return pollStatus(); // Only the status has the reason.
        }
        if (!ready) {
            ready = true;
            if (!isChat()) {
                servePages();
            }
            print("ready at " + ownAddress
                    + dataFolder().map(folder -> ", data in " + folder).orElse("") + ", "
                    + raft.operations().connections());
        }
        RoleChanged last = lastChanges.put(change.group(), change);
        boolean sameRole = last != null && last.role() == change.role();
        boolean sameLeader =
                change.leader().isEmpty() || (last != null && last.leader().equals(change.leader()));
        if (!sameRole || !sameLeader || (last != null && change.role() == Role.LEADER)) {
            print(groupPrefix(group) + describe(change));
        }
        return this;
    }

    private static String describe(RoleChanged change) {
        String role = change.role().name().toLowerCase(Locale.ROOT).replace('_', '-');
        String leader = change.role() != Role.FOLLOWER
                ? ""
                : change.leader().map(id -> " of " + id).orElse(", no leader known");
        return role + leader + ", term " + change.term();
    }

    private Behavior<Input> pollStatus() {
        for (SampleActor actor : actors) {
            getContext()
                    .pipeToSelf(
                            raft.operations().status(actor.id(), ownAddress, STATUS_TIMEOUT),
                            (status, _) -> new Status(actor, Optional.ofNullable(status)));
        }
        return this;
    }

    private Behavior<Input> onStatus(Status reply) {
        Optional<String> haltReason = reply.status()
                .map(ReplicaStatus::group)
                .filter(group -> group.role() == Role.HALTED)
                .flatMap(GroupStatus::trouble);
        if (haltReason.isPresent() && !ready) {
            startFailure.completeExceptionally(new SettingsRefused(haltReason.get()));
        } else if (haltReason.isPresent()) {
            print(groupPrefix(reply.actor().id()) + "halted: " + haltReason.get());
        } else if (!ready) {
            timers.startSingleTimer(PollStatus.INSTANCE, POLL_INTERVAL);
        }
        return this;
    }

    /** Returns the prefix that names a line's group, if the node runs several. */
    private String groupPrefix(String group) {
        return actors.size() == 1 ? "" : group + ": ";
    }

    private Optional<Path> dataFolder() {
        String journal = settings().getString("uitto.log.journal");
        return journal.equals("uitto.journal")
                ? Optional.of(
                        Path.of(settings().getString("uitto.journal.directory")).toAbsolutePath())
                : Optional.empty();
    }

    private Config settings() {
        return getContext().getSystem().settings().config();
    }

    private void print(String line) {
        output.accept("node " + node + ": " + line);
    }
}
