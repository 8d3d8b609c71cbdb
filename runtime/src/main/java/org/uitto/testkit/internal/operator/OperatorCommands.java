package org.uitto.testkit.internal.operator;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.backup.BackupChain;
import org.uitto.backup.BackupCluster;
import org.uitto.backup.Backups;
import org.uitto.backup.KeeperMessage;
import org.uitto.backup.Restore;
import org.uitto.backup.UnusableBackupException;
import org.uitto.backup.internal.source.BackupSource;
import org.uitto.backup.internal.source.LogTail;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.history.EventPage;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.pieces.PatientAsk;
import org.uitto.platform.Platform;
import org.uitto.recovery.Recovery;
import org.uitto.recovery.RecoveryMessage;
import org.uitto.recovery.RecoveryOutcome;
import org.uitto.recovery.RecoveryPlan;
import org.uitto.recovery.internal.RecoveryAgent;
import org.uitto.recovery.internal.RecoveryAgent.AgentSetup;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.session.CommandTimestampReader;
import org.uitto.role.GroupStatus;
import org.uitto.testkit.internal.cluster.SimulatedCluster;

/**
 * Runs the production code of {@code backup}, {@code restore}, {@code recover}, {@code members} and {@code status} against an {@link
 * OperatorSimulationCluster}. Every method blocks, and the world runs meanwhile. The operator reaches every node that is up.
 */
final class OperatorCommands implements BackupCluster, Recovery.Access {
    private static final GroupId GROUP = SimulatedCluster.GROUP;
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);

    private final OperatorSimulationCluster nodes;
    private final ActorSystem<?> system;
    private final Platform platform;
    private final Path folder;
    private final Map<NodeId, ActorRef<KeeperMessage.Question>> keepers = new HashMap<>();
    private final Map<NodeId, ActorRef<RecoveryMessage.Order>> recoverers = new HashMap<>();
    private List<NodeId> contacts = List.of();
    private int backupCount;

    /** Creates the commands, which write their backups to {@code folder}. */
    OperatorCommands(OperatorSimulationCluster nodes, Path folder) {
        this.nodes = nodes;
        this.system = nodes.system();
        this.platform = Platform.of(system);
        this.folder = folder;
        for (NodeId node : OperatorSimulationCluster.MACHINES) {
            keepers.put(
                    node,
                    nodes.spawn(
                            "keeper-" + node,
                            BackupSource.create(
                                    group -> nodes.cluster().replicaOf(node).map(ActorRef::path),
                                    group -> askReplica(node, ReplicaInput.GetStateError::new),
                                    (group, index) -> keptEvents(node, index))));
            recoverers.put(
                    node,
                    nodes.spawn(
                            "recoverer-" + node,
                            RecoveryAgent.create(new AgentSetup(
                                    node,
                                    (group, change) -> whileStopped(node, change),
                                    group -> askStatus(node)
                                            .thenApply(status -> status.group().commitIndex())))));
        }
    }

    private CompletionStage<Optional<EventPage>> keptEvents(NodeId node, long index) {
        if (!nodes.keepsEvents()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return this.<EventPage>askReplica(node, replyTo -> new ReplicaInput.GetEvents(index, replyTo))
                .thenApply(Optional::of);
    }

    /** Sets the contact points of the commands that follow. */
    void connectTo(List<NodeId> members) {
        contacts = List.copyOf(members);
    }

    /** Makes a backup, incremental if there is a {@code since}; empty if the command reports a failure. */
    Optional<Path> backUp(Optional<Path> since) {
        Path file = folder.resolve(++backupCount + ".uitto");
        try {
            // This timeout runs on the real clock. With zero the command tries once, and the caller retries in virtual
            // time.
            platform.join(new Backups(system, this).make(new Backups.Wanted(List.of(), file, since, Duration.ZERO)));
            return Optional.of(file);
        } catch (CompletionException e) {
            if (e.getCause() instanceof UncheckedIOException failed
                    && failed.getCause() instanceof UnusableBackupException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Restores {@code backup} on the first of {@code members}, which is down and has an empty disk. */
    void restore(Path backup, List<NodeId> members) {
        Map<String, String> settings =
                new HashMap<>(Map.of("uitto.node", members.get(0).value()));
        members.forEach(member -> settings.put("uitto.members." + member, member.value()));
        try {
            Restore.through(
                    system,
                    ConfigFactory.parseMap(settings)
                            .withFallback(system.settings().config()),
                    BackupChain.endingWith(backup));
        } catch (IOException e) {
            throw new AssertionError("Failed to restore a backup: " + e.getMessage(), e);
        }
    }

    RecoveryPlan planRecovery(List<NodeId> lost) {
        return platform.join(new Recovery(system, this).plan(GROUP.value(), lost, REPLY_TIMEOUT));
    }

    RecoveryOutcome recover(RecoveryPlan plan) {
        return platform.join(new Recovery(system, this).carryOut(plan, RECOVERY_TIMEOUT));
    }

    private CompletionStage<Void> whileStopped(NodeId node, Runnable change) {
        return CompletableFuture.runAsync(
                () -> {
                    nodes.kill(node);
                    try {
                        change.run();
                    } finally {
                        nodes.start(node);
                    }
                },
                system.executionContext());
    }

    /** Returns whether {@code change} is done, by the rule of {@code members replace}; if it is not, asks the leader for it. */
    boolean changeMembers(MembershipChange change) {
        return leader().filter(leader -> {
                    Configuration present = leader.configuration();
                    if (!change.isFulfilledBy(present) && !change.isUnderWayIn(present)) {
                        replica(leader.node()).tell(new ReplicaInput.ChangeMembers(change, system.ignoreRef()));
                    }
                    return change.isFulfilledBy(present)
                            && leader.configurationIndex() <= leader.commitIndex()
                            && present.isVoter(leader.node());
                })
                .isPresent();
    }

    /** Returns the status of the contact point that leads in the highest term. */
    Optional<GroupStatus> leader() {
        return contacts.stream()
                .flatMap(node -> status(node).stream())
                .map(ReplicaStatus::group)
                .filter(status -> status.role() == GroupStatus.Role.LEADER)
                .max(Comparator.comparingLong(GroupStatus::term));
    }

    Optional<ReplicaStatus> status(NodeId node) {
        if (!nodes.isUp(node)) {
            return Optional.empty();
        }
        return platform.join(askStatus(node).handle((status, timeout) -> Optional.ofNullable(status)));
    }

    /** Returns the checksum of the state of {@code node}, as {@code status} shows it; empty if the node does not reply. */
    Optional<String> stateDigest(NodeId node) {
        return platform.join(
                this.<ReplicaStatus>askReplica(node, replyTo -> new ReplicaInput.GetReplicaStatus(replyTo, true))
                        .handle((status, timeout) -> Optional.ofNullable(status).map(ReplicaStatus::stateDigest)));
    }

    private CompletionStage<ReplicaStatus> askStatus(NodeId node) {
        return askReplica(node, replyTo -> new ReplicaInput.GetReplicaStatus(replyTo, false));
    }

    private <T> CompletionStage<T> askReplica(NodeId node, Function<ActorRef<T>, ReplicaInput> request) {
        return CompletionStageConverter.of(
                system, AskPattern.ask(replica(node), request::apply, REPLY_TIMEOUT, system.scheduler()));
    }

    private ActorRef<ReplicaInput> replica(NodeId node) {
        return nodes.cluster().replicaOf(node).orElseGet(system::deadLetters);
    }

    /** The production code joins futures directly, so it gets them only when they are complete. */
    private <T> CompletionStage<T> completed(CompletionStage<T> stage) {
        CompletionStage<T> result = CompletionStageConverter.of(system, stage);
        platform.join(result.handle((value, failure) -> true));
        return result;
    }

    @Override
    public List<String> contacts() {
        return contacts.stream().map(NodeId::value).toList();
    }

    @Override
    public List<String> contactsOf(GroupId group) {
        return contacts();
    }

    @Override
    public Duration discoveryTimeout() {
        return Duration.ZERO;
    }

    @Override
    public CompletionStage<Map<GroupId, Set<String>>> groups(String contact, Duration timeout) {
        return status(GROUP, contact, timeout).thenApply(status -> Map.of(GROUP, Set.copyOf(contacts())));
    }

    @Override
    public CompletionStage<Long> committedIndex(GroupId group) {
        return completed(nodes.pages(new NodeId("operator"), () -> contacts).committedIndex());
    }

    @Override
    public <T> CompletionStage<T> ask(String contact, Function<ActorRef<T>, KeeperMessage> question, Duration timeout) {
        return completed(PatientAsk.ask(
                system,
                nodes.select(Objects.requireNonNull(keepers.get(new NodeId(contact)))),
                question,
                REPLY_TIMEOUT));
    }

    @Override
    public CompletionStage<ReplicaStatus> status(GroupId group, String contact, Duration timeout) {
        return status(new NodeId(contact))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() ->
                        CompletableFuture.failedFuture(new TimeoutException("Node " + contact + " does not reply")));
    }

    @Override
    public Optional<Instant> lastWritten(GroupId group, String contact, long lastIndex, Duration timeout) {
        return LogTail.find(platform, this, group, contact, lastIndex, timeout, CommandTimestampReader::last);
    }

    @Override
    public ActorSelection newBeginnings(String contact) {
        return nodes.select(Objects.requireNonNull(recoverers.get(new NodeId(contact))));
    }
}
