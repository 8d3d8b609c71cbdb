package org.uitto.internal.hosting;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.SelectionPathElement;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.Patterns;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.admin.GetClusterName;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.node.internal.Remoting;
import scala.collection.immutable.IndexedSeq;

/**
 * The remoting of a client that sets {@code uitto.cluster}. It sends nothing to a node until that node has reported the same name. Only
 * selections are checked, because a client resolves only the addresses that a node has reported. Thread-safe.
 */
final class NamedClusterRemoting implements Remoting {
    private static final String SETTING = "uitto.cluster";
    private static final String DEFAULT_NAME = "uitto";

    /** Allows for a slow handshake. Each message has its own check, so a lost one delays no other. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ActorSystem<?> system;
    private final Remoting network;
    private final String own;
    private final List<Address> contactPoints;
    private final Set<Address> admitted = ConcurrentHashMap.newKeySet();
    private final Map<Address, String> refusals = new ConcurrentHashMap<>();
    private final CompletableFuture<Boolean> verdict = new CompletableFuture<>();

    private NamedClusterRemoting(ActorSystem<?> system, UittoSettings settings, Remoting network) {
        this.system = system;
        this.network = network;
        this.own = system.settings().config().getString(SETTING);
        this.contactPoints = settings.contacts().stream()
                .map(contact -> AddressFromURIString.parse(AdminClient.parseAddress(contact)
                        .address(settings.members().systemName())))
                .toList();
    }

    /** Returns {@code network} itself for a node, which has {@link ClusterNameCheck}, and for a client that names no cluster. */
    static Remoting of(ActorSystem<?> system, UittoSettings settings, Remoting network) {
        Config config = system.settings().config();
        boolean isNamed = !config.getString(SETTING).equals(DEFAULT_NAME)
                || !config.getValue(SETTING).origin().description().startsWith("reference.conf");
        return isNamed && settings.node().isEmpty() ? new NamedClusterRemoting(system, settings, network) : network;
    }

    @Override
    public ActorSelection select(String path) {
        ActorSelection target = network.select(path);
        Address node = target.anchorPath().address();
        return node.hasLocalScope() || admitted.contains(node) ? target : new CheckedSelection(target);
    }

    @Override
    public <T> org.apache.pekko.actor.typed.ActorRef<T> resolve(String path) {
        return network.resolve(path);
    }

    @Override
    public boolean isLocal(org.apache.pekko.actor.typed.ActorRef<?> actor) {
        return network.isLocal(actor);
    }

    @Override
    public Stream<String> addressesOf(String host) {
        return network.addressesOf(host);
    }

    @Override
    public Optional<String> refusal() {
        return admitted.isEmpty() ? refusals.values().stream().sorted().findFirst() : Optional.empty();
    }

    @Override
    public boolean isRefusedEverywhere() {
        return admitted.isEmpty() && !refusals.isEmpty() && refusals.keySet().containsAll(contactPoints);
    }

    @Override
    public void awaitAdmission(Duration timeout) {
        contactPoints.forEach(this::check);
        verdict.copy()
                .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    /** Completes with whether the node may be used. A node with another name is asked again each time, because it may have been replaced. */
    private CompletionStage<Boolean> check(Address node) {
        return admitted.contains(node) ? completedFuture(true) : nameOf(node).thenApply(name -> onName(node, name));
    }

    private CompletionStage<String> nameOf(Address node) {
        return exists(node, GetClusterName.ACTOR)
                .thenCompose(canReport -> canReport
                        ? askName(node)
                        : CompletableFuture.failedStage(
                                new IllegalStateException(node + " is starting, or is no node")));
    }

    private CompletionStage<Boolean> exists(Address node, String actor) {
        return CompletionStageConverter.of(
                        system, Patterns.ask(network.select(node + "/system/" + actor), new Identify(0), TIMEOUT))
                .thenApply(reply -> ((ActorIdentity) reply).getActorRef().isPresent());
    }

    private CompletionStage<String> askName(Address node) {
        ActorSelection to = network.select(node + "/system/" + GetClusterName.ACTOR);
        return CompletionStageConverter.of(
                        system,
                        Patterns.askWithReplyTo(to, replyTo -> new GetClusterName(Adapter.toTyped(replyTo)), TIMEOUT))
                .thenApply(String.class::cast);
    }

    private boolean onName(Address node, String name) {
        boolean matches = name.equals(own);
        if (matches) {
            admitted.add(node);
            refusals.remove(node);
        } else {
            String refusal =
                    "The node at " + node.hostPort().replaceFirst(".*@", "") + " belongs to the cluster \"" + name
                            + "\", but this client has " + SETTING + " = \"" + own
                            + "\", so it sends nothing there. Correct uitto.contact-points and uitto.members, or the name.";
            if (!refusal.equals(refusals.put(node, refusal))) {
                system.log().error("{}", refusal);
            }
        }
        if (matches || isRefusedEverywhere()) {
            verdict.complete(matches);
        }
        return matches;
    }

    /** Passes each message on once its node is admitted, and drops it otherwise. */
    @SuppressWarnings("serial") // It is never sent.
    private final class CheckedSelection extends ActorSelection {
        private final ActorSelection target;

        CheckedSelection(ActorSelection target) {
            this.target = target;
        }

        @Override
        public ActorRef anchor() {
            return target.anchor();
        }

        @Override
        public IndexedSeq<SelectionPathElement> path() {
            return target.path();
        }

        @Override
        public void tell(Object message, ActorRef sender) {
            check(target.anchorPath().address()).thenAccept(isAdmitted -> {
                if (isAdmitted) {
                    target.tell(message, sender);
                }
            });
        }
    }
}
