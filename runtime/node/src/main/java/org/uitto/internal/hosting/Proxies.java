package org.uitto.internal.hosting;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.reach.Lookout;
import org.uitto.replicated.internal.compatibility.OlderPeers;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.proxy.KnownAddresses;
import org.uitto.replicated.internal.proxy.PartProxy;
import org.uitto.replicated.internal.proxy.Proxy;
import org.uitto.replicated.internal.proxy.Proxy.ProxySetup;
import org.uitto.replicated.internal.proxy.ProxyLimits;
import org.uitto.replicated.internal.proxy.ProxyMailbox;

/** The proxies of this actor system: one for each replicated actor, created on first use. Thread-safe. */
public final class Proxies {
    private final NodeEnvironment environment;
    private final UittoSettings settings;
    private final Optional<Lookout> reachability;
    private final ProxyLimits limits;
    private final Map<GroupId, ActorRef<Object>> proxies = new ConcurrentHashMap<>();
    private final Map<GroupId, KnownAddresses> contacts = new ConcurrentHashMap<>();

    private final Map<GroupId, ActorRef<Object>> parts = new ConcurrentHashMap<>();
    private final Aliases aliases = new Aliases();
    private final TypeLookup lookup;

    public Proxies(NodeEnvironment environment, AdminClient adminClient) {
        aliases.subscribe((part, log) ->
                Optional.ofNullable(proxies.get(part)).ifPresent(proxy -> proxy.tell(new ProxyInput.Aliased(log))));
        aliases.subscribeToRemovals(part -> {
            proxies.remove(part);
            parts.remove(part);
        });
        this.environment = environment;
        this.lookup = new TypeLookup(
                environment, adminClient, aliases, group -> contactsOf(group).all());
        this.settings = environment.settings();
        this.reachability = environment.newReachabilityProbe(adminClient);
        this.limits = new ProxyLimits(environment::nanoTime);
    }

    /** Returns a live view of the proxies. */
    public Collection<ActorRef<Object>> all() {
        return proxies.values();
    }

    /**
     * Starts the periodic refresh of the groups' member lists, for the lifetime of the system.
     *
     * @param needsRefresh whether this system would otherwise not learn of a group's membership changes
     */
    public void startMemberRefresh(Predicate<GroupId> needsRefresh) {
        environment.spawnService(
                MemberListRefresher.create(
                        () -> proxies.entrySet().stream()
                                .filter(proxy -> needsRefresh.test(proxy.getKey()))
                                .map(Map.Entry::getValue)
                                .toList(),
                        settings.memberRefreshInterval()),
                "uitto-contacts");
    }

    /** Returns the proxy for {@code group}. It is the same in each call, so that a sender's commands stay in order. */
    public <Command> ActorRef<Command> of(GroupId group) {
        ActorRef<Object> known = proxies.get(group);
        if (known != null) {
            return known.narrow();
        }
        return (aliases.logOf(group).isPresent() ? direct(group) : proxies.computeIfAbsent(group, this::newProxy))
                .narrow();
    }

    /** Like {@link #of}, but bypasses a proxy that was started before its group was known to be a part of a shared log. */
    public ActorRef<Object> direct(String group) {
        return direct(new GroupId(group));
    }

    private ActorRef<Object> direct(GroupId group) {
        return aliases.logOf(group)
                .map(log -> parts.computeIfAbsent(
                        group, part -> new PartProxy(part.value(), of(log)).toRef(environment.system())))
                .orElseGet(() -> of(group));
    }

    /** Returns whether this is a client whose contact points all belong to another cluster. */
    public boolean isRefusedEverywhere() {
        return environment.remoting().isRefusedEverywhere();
    }

    public Aliases aliases() {
        return aliases;
    }

    public TypeLookup lookup() {
        return lookup;
    }

    /** Returns the known candidate addresses of the replicas of {@code group}. */
    public KnownAddresses contactsOf(GroupId group) {
        return contacts.computeIfAbsent(
                group, _ -> new KnownAddresses(settings.contacts(), environment.registry()::contacts));
    }

    /** See {@link Lookout#misaddressing}. */
    public Optional<String> misaddressing(String contact) {
        return reachability.flatMap(probe -> probe.misaddressing(AdminClient.parseAddress(contact)));
    }

    private ActorRef<Object> newProxy(GroupId group) {
        RemoteReplicas replicas = new RemoteReplicas(environment, group, contactsOf(group), reachability);
        replicas.whenAliased(lookup, log -> {
            aliases.add(group, log);
            return of(aliases.resolve(group));
        });
        ProxySetup setup = new ProxySetup(group.value(), replicas, settings.proxy(), environment::nanoTime, limits);
        int incarnation = environment.nextIncarnation();
        ActorRef<Object> proxy = environment.spawn(
                Proxy.create(setup),
                ProxyMailbox.PROXY + group + "~" + incarnation + OlderPeers.LATEST_SUFFIX,
                DispatcherSelector.fromConfig(settings.replicaDispatcher()).withMailboxFromConfig(ProxyMailbox.CONFIG));
        environment.watcher().whenTerminated(proxy, () -> {
            environment.watcher().onUnexpectedTermination(proxy);
            proxies.remove(group, proxy);
        });
        return proxy;
    }
}
