package org.uitto;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.log.GroupId;
import org.uitto.reach.Lookout;
import org.uitto.reach.Misaddressed;
import org.uitto.replicated.internal.KnownContacts;
import org.uitto.replicated.internal.Proxy;
import org.uitto.replicated.internal.Proxy.ProxySetup;
import org.uitto.replicated.internal.ProxyAddress;
import org.uitto.replicated.internal.ProxyMailbox;
import org.uitto.tls.Certificates;

/** The actors that stand for replicated actors in this system, one for each, made when it is first asked for. Thread-safe. */
final class Proxies {
    private final ActorSystem<?> system;
    private final UittoSettings settings;
    private final CriticalActorWatcher lasting;
    private final Lookout lookout;
    private final Map<GroupId, ActorRef<Object>> proxies = new ConcurrentHashMap<>();
    private final Map<GroupId, KnownContacts> contacts = new ConcurrentHashMap<>();
    private final AtomicLong endedProxies = new AtomicLong();

    Proxies(ActorSystem<?> system, UittoSettings settings, CriticalActorWatcher lasting, AdminClient inquiry) {
        this.system = system;
        this.settings = settings;
        this.lasting = lasting;
        this.lookout = newLookout(inquiry);
    }

    /**
     * Has the members of the groups asked for again and again, as long as this system is.
     *
     * @param hasToAsk whether this system would else not hear of them
     */
    void watchContacts(Predicate<GroupId> hasToAsk) {
        lasting.add(system.systemActorOf(
                MemberListRefresher.create(
                        () -> proxies.entrySet().stream()
                                .filter(proxy -> hasToAsk.test(proxy.getKey()))
                                .map(Map.Entry::getValue)
                                .toList(),
                        settings.askAroundInterval()),
                "uitto-contacts",
                DispatcherSelector.fromConfig(settings.raftDispatcher())));
    }

    private Lookout newLookout(AdminClient inquiry) {
        Lookout newLookout = new Lookout(
                settings.members().systemName(),
                system.dispatchers().lookup(DispatcherSelector.blocking()),
                contact -> inquiry.groups(contact.toString(), Duration.ofSeconds(1))
                        .thenApply(groups -> groups.stream().map(GroupId::value).toList()),
                Certificates.of(Adapter.toClassic(system)));
        lasting.add(Adapter.toTyped(((ExtendedActorSystem) Adapter.toClassic(system))
                .systemActorOf(Misaddressed.props(newLookout::found), Misaddressed.NAME)));
        return newLookout;
    }

    /** Stands for the replicated actor of {@code group}. */
    <Command> ActorRef<Command> of(GroupId group) {
        return proxies.computeIfAbsent(group, this::newProxy).narrow();
    }

    /** Where replicas of {@code group} may be, as far as this system knows. */
    KnownContacts contactsOf(GroupId group) {
        return contacts.computeIfAbsent(group, added -> new KnownContacts(settings.contacts()));
    }

    private ActorRef<Object> newProxy(GroupId group) {
        RemoteReplicas replicas = new RemoteReplicas(system, settings, group, contactsOf(group), Optional.of(lookout));
        ProxySetup setup =
                new ProxySetup(group.value(), replicas, settings.proxy(), System::nanoTime, UnaryOperator.identity());
        long ended = endedProxies.get();
        ActorRef<Object> proxy = system.systemActorOf(
                Proxy.create(setup),
                ProxyMailbox.PROXY + group + (ended == 0 ? "" : "~" + ended) + ProxyAddress.READS_LINEAGE,
                DispatcherSelector.fromConfig(settings.replicaDispatcher()).withMailboxFromConfig(ProxyMailbox.CONFIG));
        return lasting.add(proxy, gone -> {
            endedProxies.incrementAndGet();
            proxies.remove(group, gone);
        });
    }
}
