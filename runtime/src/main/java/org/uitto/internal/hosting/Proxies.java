package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.pieces.MessageBatching;
import org.uitto.reach.Lookout;
import org.uitto.reach.Misaddressed;
import org.uitto.replicated.internal.protocol.ProxyAddress;
import org.uitto.replicated.internal.proxy.KnownAddresses;
import org.uitto.replicated.internal.proxy.Proxy;
import org.uitto.replicated.internal.proxy.Proxy.ProxySetup;
import org.uitto.replicated.internal.proxy.ProxyLimits;
import org.uitto.replicated.internal.proxy.ProxyMailbox;
import org.uitto.replicated.internal.proxy.ShutdownDrain;
import org.uitto.tls.Certificates;

/** The proxies of this actor system: one for each replicated actor, created on first use. Thread-safe. */
public final class Proxies {
    private final ActorSystem<?> system;
    private final UittoSettings settings;
    private final CriticalActorWatcher criticalActors;
    private final Lookout reachability;
    private final ProxyLimits limits = new ProxyLimits(System::nanoTime);
    private final Map<GroupId, ActorRef<Object>> proxies = new ConcurrentHashMap<>();
    private final Map<GroupId, KnownAddresses> contacts = new ConcurrentHashMap<>();

    public Proxies(
            ActorSystem<?> system,
            UittoSettings settings,
            CriticalActorWatcher criticalActors,
            AdminClient adminClient) {
        this.system = system;
        this.settings = settings;
        this.criticalActors = criticalActors;
        this.reachability = newProbe(adminClient);
        ShutdownDrain.get(system).register(proxies.values());
    }

    /**
     * Starts the periodic refresh of the groups' member lists, for the lifetime of the system.
     *
     * @param needsRefresh whether this system would otherwise not learn of a group's membership changes
     */
    public void startMemberRefresh(Predicate<GroupId> needsRefresh) {
        criticalActors.add(system.systemActorOf(
                MemberListRefresher.create(
                        () -> proxies.entrySet().stream()
                                .filter(proxy -> needsRefresh.test(proxy.getKey()))
                                .map(Map.Entry::getValue)
                                .toList(),
                        settings.memberRefreshInterval()),
                "uitto-contacts",
                DispatcherSelector.fromConfig(settings.raftDispatcher())));
    }

    private Lookout newProbe(AdminClient adminClient) {
        Lookout newProbe = new Lookout(
                settings.members().systemName(),
                system.dispatchers().lookup(DispatcherSelector.blocking()),
                contact -> adminClient
                        .groups(contact.toString(), Duration.ofSeconds(1))
                        .thenApply(groups -> groups.stream().map(GroupId::value).toList()),
                Certificates.of(Adapter.toClassic(system)));
        criticalActors.add(Adapter.toTyped(((ExtendedActorSystem) Adapter.toClassic(system))
                .systemActorOf(Misaddressed.props(newProbe::found), Misaddressed.NAME)));
        return newProbe;
    }

    /** Returns the proxy for {@code group}. */
    public <Command> ActorRef<Command> of(GroupId group) {
        return proxies.computeIfAbsent(group, this::newProxy).narrow();
    }

    /** Returns the known candidate addresses of the replicas of {@code group}. */
    public KnownAddresses contactsOf(GroupId group) {
        return contacts.computeIfAbsent(group, added -> new KnownAddresses(settings.contacts()));
    }

    private ActorRef<Object> newProxy(GroupId group) {
        RemoteReplicas replicas =
                new RemoteReplicas(system, settings, group, contactsOf(group), Optional.of(reachability));
        ProxySetup setup = new ProxySetup(
                group.value(), replicas, settings.proxy(), System::nanoTime, UnaryOperator.identity(), limits);
        int incarnation = MessageBatching.get(system).nextIncarnation(criticalActors::add);
        ActorRef<Object> proxy = system.systemActorOf(
                Proxy.create(setup),
                ProxyMailbox.PROXY + group + "~" + incarnation + ProxyAddress.READS_LINEAGE,
                DispatcherSelector.fromConfig(settings.replicaDispatcher()).withMailboxFromConfig(ProxyMailbox.CONFIG));
        return criticalActors.add(proxy, gone -> proxies.remove(group, gone));
    }
}
