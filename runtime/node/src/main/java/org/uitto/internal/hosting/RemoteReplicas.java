package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.internal.settings.SettingException;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.node.Contact;
import org.uitto.node.ReplicaAddress;
import org.uitto.reach.Lookout;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.proxy.KnownAddresses;
import org.uitto.replicated.internal.proxy.ReplicaLocator;

/**
 * Locates the replicas of a group: first at the configured members and contact points ({@code host:port}), then at the
 * leader's address that these report ({@code host:port~incarnation}).
 */
final class RemoteReplicas implements ReplicaLocator {
    /** The time without any reply after which the replicas' reachability is probed. */
    private static final Duration MAX_PROBE_DELAY = Duration.ofSeconds(2);

    private final NodeEnvironment environment;
    private final UittoSettings settings;
    private final GroupId group;
    private final KnownAddresses contacts;
    private final Map<String, ActorRef<ReplicaInput>> remote = new ConcurrentHashMap<>();

    /** Saves parsing the address for each batch to a local replica. */
    private final Map<String, String> exactPaths = new ConcurrentHashMap<>();

    private @Nullable Function<GroupId, ActorRef<Object>> onAliased;
    private Optional<TypeLookup> lookup = Optional.empty();

    private final Optional<Lookout> reachability;
    /**
     * The monotonic time of the oldest request without a reply; empty if any replica has replied since the
     * last request.
     */
    private Optional<Long> silentSinceNanos = Optional.empty();

    /**
     * Creates a locator for {@code group}.
     *
     * @param contacts the candidate addresses; updated with the addresses that are discovered
     * @param reachability diagnoses addresses that do not reply
     */
    RemoteReplicas(
            NodeEnvironment environment, GroupId group, KnownAddresses contacts, Optional<Lookout> reachability) {
        this.reachability = reachability;
        this.environment = environment;
        this.settings = environment.settings();
        this.group = group;
        this.contacts = contacts;
        if (contacts.all().isEmpty()) {
            throw SettingException.at(
                    environment.system().settings().config(),
                    "uitto.contact-points",
                    "no address is configured to find the leader of " + group
                            + ". List at least one member here as host:port, or all of them in uitto.members.");
        }
    }

    @Override
    public List<String> contacts() {
        return contacts.all();
    }

    @Override
    public int localHistory() {
        return contacts.localHistory();
    }

    @Override
    public void learn(List<String> members) {
        contacts.learn(members);
        silentSinceNanos = Optional.empty();
        reachability.ifPresent(Lookout::answered);
    }

    @Override
    public String diagnosis() {
        String report = reachability.map(probe -> probe.report(contacts.all())).orElse("");
        return environment
                .remoting()
                .refusal()
                .or(() -> lookup.flatMap(types -> types.whyWaiting(group)
                        .or(() -> types.whyUnknown(group.value()).map(reason -> reason + report))))
                .map(reason -> ". " + reason)
                .orElse(report);
    }

    @Override
    public Optional<String> refusal() {
        return environment.remoting().isRefusedEverywhere()
                ? environment.remoting().refusal()
                : Optional.empty();
    }

    @Override
    public Optional<String> own() {
        return settings.self().map(Contact::toString);
    }

    @Override
    public ActorRef<ReplicaInput> at(String contact) {
        ActorRef<ReplicaInput> known = remote.get(contact);
        if (known != null) {
            return known;
        }
        String path = exactPaths.computeIfAbsent(
                contact,
                added -> settings.members()
                        .exactReplicaPath(group, ReplicaAddress.parse(added).orElseThrow()));
        // Without an incarnation number, this resolves to a nonexistent actor in the right actor system.
        ActorRef<ReplicaInput> found = environment.remoting().resolve(path);
        if (!isLocal(
                found)) { // Local refs are not cached: they are bound to one actor instance, which may not have started
            // yet.
            remote.put(contact, found);
        }
        return found;
    }

    @Override
    public void ask(String contact, ReplicaInput request) {
        reachability.ifPresent(probe -> probeIfUnresponsive(probe, contact));
        selection(contact).tell(request, org.apache.pekko.actor.ActorRef.noSender());
    }

    @Override
    public boolean isLocal(ActorRef<ReplicaInput> replica) {
        return environment.remoting().isLocal(replica);
    }

    private void probeIfUnresponsive(Lookout probe, String contact) {
        long now = environment.nanoTime();
        long since = silentSinceNanos.orElse(now);
        silentSinceNanos = Optional.of(since);
        long probeDelayNanos = Math.min(
                MAX_PROBE_DELAY.toNanos(), settings.proxy().giveUpAfter().toNanos() / 4);
        if (now - since >= probeDelayNanos) {
            lookup.ifPresent(types -> types.refresh(group));
            Contact.parse(contact).ifPresent(silent -> probe.lookAt(silent, group.value()));
        }
    }

    /**
     * Returns a selection for the replica at {@code contact}. After a graceful shutdown, Artery quarantines the address
     * until it hears from a new system there, and lets only messages to selections through. Without them, a client that
     * the nodes never contact could not reach a restarted node.
     */
    ActorSelection selection(String contact) {
        ReplicaAddress address = ReplicaAddress.parse(contact).orElseThrow();
        return environment.remoting().select(settings.members().replicaPath(group, address));
    }

    /** Sets the implementation of {@link #onAliased}, before the proxy starts. */
    void whenAliased(TypeLookup types, Function<GroupId, ActorRef<Object>> handler) {
        lookup = Optional.of(types);
        onAliased = handler;
    }

    @Override
    public ActorRef<Object> onAliased(GroupId log) {
        return Objects.requireNonNull(onAliased).apply(log);
    }
}
