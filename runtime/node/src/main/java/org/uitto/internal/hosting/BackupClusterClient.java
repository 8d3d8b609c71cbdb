package org.uitto.internal.hosting;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.Patterns;
import org.uitto.backup.BackupCluster;
import org.uitto.backup.EntityLayoutReader;
import org.uitto.backup.KeeperMessage;
import org.uitto.backup.internal.BackupStatusMessage;
import org.uitto.backup.internal.Relays;
import org.uitto.backup.internal.RepeatedAsk;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.backup.internal.source.BackupSource;
import org.uitto.backup.internal.source.LogTail;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.internal.admin.AdminClient;
import org.uitto.internal.admin.CatalogQuery;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.NodeCensus;
import org.uitto.internal.registry.NodeRecord;
import org.uitto.internal.registry.RegistryClient;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.node.ReplicaAddress;
import org.uitto.pieces.PatientAsk;
import org.uitto.platform.Platform;
import org.uitto.recovery.Recovery;
import org.uitto.recovery.RecoveryMessage.Order;
import org.uitto.recovery.RecoveryMessage.Outcome;
import org.uitto.recovery.internal.RecoveryAgent;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.protocol.ErasureProgress;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetErasure;
import org.uitto.replicated.internal.proxy.KnownAddresses;
import org.uitto.replicated.internal.session.CommandTimestampReader;
import org.uitto.replicated.internal.shared.LogCommand;
import org.uitto.role.GroupStatus;

/** Gives backups and recoveries access to the cluster. */
public final class BackupClusterClient implements BackupCluster, Recovery.Access {
    private final NodeEnvironment environment;
    private final ActorSystem<?> system;
    private final UittoSettings settings;
    private final LocalReplicaRunner hosting;
    private final AdminClient adminClient;
    private final RegistryClient nodes;

    private final Relays relays;
    private final Function<GroupId, ActorRef<Object>> proxies;
    private final Function<GroupId, KnownAddresses> contacts;

    /** The member addresses of each group, from the latest status replies. */
    private final Map<GroupId, MemberAddresses> members = new ConcurrentHashMap<>();

    /** Each node according to the latest census that has asked it. */
    private final Map<String, NodeCensus> latest = new ConcurrentHashMap<>();

    /** @param configurationIndex the log index of the newest configuration that any node has reported */
    private record MemberAddresses(long configurationIndex, Set<String> contacts) {}

    /** @param contacts the candidate addresses of a group's replicas */
    public BackupClusterClient(
            NodeEnvironment environment,
            LocalReplicaRunner hosting,
            AdminClient adminClient,
            RegistryClient nodes,
            Function<GroupId, KnownAddresses> contacts,
            Function<GroupId, ActorRef<Object>> proxies) {
        this.environment = environment;
        this.system = environment.system();
        this.settings = environment.settings();
        this.hosting = hosting;
        this.adminClient = adminClient;
        this.nodes = nodes;
        this.contacts = contacts;
        this.proxies = proxies;

        this.relays = new RelayClient(system, proxies, settings.proxy().giveUpAfter());
    }

    @Override
    public Optional<Relays> relays() {
        return Optional.of(relays);
    }

    @Override
    public CompletionStage<Optional<List<String>>> partsOf(GroupId group) {
        return CatalogQuery.read(system, proxies.apply(group), settings.proxy().giveUpAfter())
                .thenApply(catalog -> catalog.map(LogCommand.PartNames::parts));
    }

    @Override
    public List<String> contacts() {
        return Stream.concat(
                        environment.registry().contacts().stream(),
                        members.values().stream().flatMap(known -> known.contacts().stream()))
                .distinct()
                .toList();
    }

    @Override
    public CompletionStage<Set<String>> forgotten(Set<String> unresponsive, Duration timeout) {
        return nodes.forgotten(unresponsive, timeout);
    }

    @Override
    public Duration discoveryTimeout() {
        return settings.proxy().giveUpAfter();
    }

    @Override
    public CompletionStage<Census> census(
            Collection<String> addresses, Set<String> skipped, CensusScope scope, Duration timeout) {
        UnaryOperator<Collection<String>> asked = all ->
                all.stream().filter(address -> !skipped.contains(address)).toList();
        return adminClient
                .census()
                .take(asked.apply(addresses), asked.compose(Census::memberAddresses), scope, timeout)
                .thenApply(census -> {
                    latest.putAll(census.nodes());
                    census.responsive().forEach(node -> node.replicas().forEach(this::learn));
                    return census;
                });
    }

    @Override
    public CompletionStage<List<String>> possibleHolders(Duration timeout) {
        return nodes.possibleHolders(timeout);
    }

    /** Remembers the member addresses, because all configured nodes may have been replaced by the next use. */
    private void learn(GroupStatus status) {
        members.merge(
                status.group(),
                new MemberAddresses(status.configurationIndex(), contacts(status)),
                (known, reported) -> reported.configurationIndex() < known.configurationIndex() ? known : reported);
    }

    private static Set<String> contacts(GroupStatus status) {
        return status.configuration().members().values().stream()
                .flatMap(member -> member.contact().stream())
                .map(ReplicaAddress::withoutStart)
                .collect(Collectors.toSet());
    }

    @Override
    public List<String> contactsOf(GroupId group) {
        return contacts.apply(group).all();
    }

    @Override
    public List<String> sourcesOf(GroupId group) {
        Set<String> last = nodesThat(node -> !node.isResponsive());
        // A node does not reply for a group that it does not run. One that has no leader yet may be about to start
        // there.
        Set<String> without = Census.of(latest.values()).leaderOf(group).isEmpty()
                ? Set.of()
                : nodesThat(node -> node.isResponsive() && !node.started().contains(group));
        Set<String> forgotten = environment.registry().value().nodes().values().stream()
                .filter(NodeRecord::isForgotten)
                .map(NodeRecord::address)
                .filter(address -> !contacts().contains(address))
                .collect(Collectors.toSet());
        List<String> known = contactsOf(group);
        Stream<String> others = members.getOrDefault(group, new MemberAddresses(0, Set.of())).contacts().stream()
                .filter(address ->
                        known.stream().map(ReplicaAddress::withoutStart).noneMatch(address::equals))
                .sorted();
        return Stream.concat(known.stream(), others)
                .filter(contact -> !forgotten.contains(ReplicaAddress.withoutStart(contact)))
                .filter(contact -> !without.contains(ReplicaAddress.withoutStart(contact)))
                .sorted(Comparator.comparing(contact -> last.contains(ReplicaAddress.withoutStart(contact))))
                .toList();
    }

    private Set<String> nodesThat(Predicate<NodeCensus> condition) {
        return latest.values().stream()
                .filter(condition)
                .map(NodeCensus::address)
                .collect(Collectors.toSet());
    }

    @Override
    public CompletionStage<Long> committedIndex(GroupId group) {
        return hosting.committedIndex(group, () -> sourcesOf(group));
    }

    @Override
    public CompletionStage<Long> erasureIndex(GroupId group, String contact, long lastIndex, Duration timeout) {
        return adminClient
                .query(
                        adminClient.replicaPath(group, contact),
                        ErasureProgress.class,
                        replyTo -> new GetErasure("", replyTo),
                        timeout)
                .thenApply(progress ->
                        progress.appliedIndex() < lastIndex ? lastIndex : Math.min(progress.erasureIndex(), lastIndex));
    }

    @Override
    public CompletionStage<EntityLayoutReader.Layout> layoutOf(String entityType) {
        return environment.layoutOf(entityType);
    }

    @Override
    public Optional<SliceOwners> ownersOf(String entityType, List<String> contacts) {
        return environment.ownersOf(entityType, contacts);
    }

    @Override
    public CompletionStage<ReplicaStatus> status(GroupId group, String contact, Duration timeout) {
        return adminClient.status(group, ReplicaAddress.withoutStart(contact), false, timeout);
    }

    @Override
    public Optional<Instant> lastWritten(GroupId group, String contact, long lastIndex, Duration timeout) {
        return LogTail.find(
                Platform.of(system), this, group, contact, lastIndex, timeout, CommandTimestampReader::last);
    }

    @Override
    public <T> CompletionStage<T> ask(String contact, Function<ActorRef<T>, KeeperMessage> request, Duration timeout) {
        return RepeatedAsk.ask(
                system,
                BackupSource.REQUEST_TIMEOUT,
                () -> adminClient
                        .backupLogins()
                        .ask(
                                adminClient.pathOf(BackupSource.NAME, contact),
                                timeout,
                                (source, wrap) -> PatientAsk.<T>ask(system, source, request.andThen(wrap), timeout)));
    }

    @Override
    public CompletionStage<Optional<BackupStatusMessage.Report>> report(String contact, Duration timeout) {
        return reportOf(adminClient.pathOf(BackupStatusMessage.ACTOR, contact), timeout);
    }

    @Override
    public CompletionStage<Optional<BackupStatusMessage.Report>> requestPoint(String contact, Duration timeout) {
        return reportOf(adminClient.pathOf(BackupStatusMessage.POINT_ACTOR, contact), timeout);
    }

    private CompletionStage<Optional<BackupStatusMessage.Report>> reportOf(String path, Duration timeout) {
        return CompletionStageConverter.of(
                        system, Patterns.ask(environment.remoting().select(path), new Identify(0), timeout))
                .thenCompose(
                        identity -> ((ActorIdentity) identity).getActorRef().isEmpty()
                                ? CompletableFuture.completedFuture(Optional.empty())
                                : adminClient
                                        .query(
                                                path,
                                                BackupStatusMessage.Report.class,
                                                BackupStatusMessage.GetReport::new,
                                                timeout)
                                        .thenApply(Optional::of));
    }

    @Override
    public ActorSelection newBeginnings(String contact) {
        return environment.remoting().select(adminClient.pathOf(RecoveryAgent.NAME, contact));
    }

    @Override
    public CompletionStage<Outcome> order(String contact, Function<ActorRef<Outcome>, Order> order, Duration timeout) {
        return adminClient.askAsOperator(
                adminClient.pathOf(RecoveryAgent.NAME, contact), Outcome.class, order, timeout);
    }
}
