package org.uitto;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.uitto.backup.KeeperMessage;
import org.uitto.backup.internal.BackupCluster;
import org.uitto.backup.internal.BackupSource;
import org.uitto.backup.internal.LogTail;
import org.uitto.backup.internal.RepeatedAsk;
import org.uitto.log.GroupId;
import org.uitto.node.ReplicaAddress;
import org.uitto.pieces.PatientAsk;
import org.uitto.recovery.Recovery;
import org.uitto.recovery.RecoveryMessage.Order;
import org.uitto.recovery.RecoveryMessage.Outcome;
import org.uitto.recovery.internal.RecoveryAgent;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.EntryTimes;
import org.uitto.replicated.internal.KnownContacts;
import org.uitto.role.GroupStatus;

/** The cluster as backups and recoveries see it. */
final class BackupAdapter implements BackupCluster, Recovery.Access {
    private final ActorSystem<?> system;
    private final UittoSettings settings;
    private final Hosting hosting;
    private final AdminClient inquiry;
    private final Function<GroupId, KnownContacts> contacts;

    /** Where the members of each group are, as the nodes that were asked last have said. */
    private final Map<GroupId, Whereabouts> members = new ConcurrentHashMap<>();

    /** @param configurationIndex of the newest configuration that anyone has named */
    private record Whereabouts(long configurationIndex, Set<String> contacts) {}

    /** @param contacts where a group's replicas may be */
    BackupAdapter(
            ActorSystem<?> system,
            UittoSettings settings,
            Hosting hosting,
            AdminClient inquiry,
            Function<GroupId, KnownContacts> contacts) {
        this.system = system;
        this.settings = settings;
        this.hosting = hosting;
        this.inquiry = inquiry;
        this.contacts = contacts;
    }

    @Override
    public List<String> contacts() {
        return Stream.concat(
                        settings.contacts().stream(),
                        members.values().stream().flatMap(known -> known.contacts().stream()))
                .distinct()
                .toList();
    }

    @Override
    public Duration discoveryTimeout() {
        return settings.proxy().giveUpAfter();
    }

    @Override
    public CompletionStage<Map<GroupId, Set<String>>> groups(String contact, Duration timeout) {
        return inquiry.node(contact, timeout).thenApply(node -> {
            Map<GroupId, Set<String>> groups = new TreeMap<>();
            node.silent().forEach(group -> groups.put(group, Set.of()));
            node.groups().forEach(replica -> groups.put(replica.group().group(), contacts(replica.group())));
            node.groups().forEach(replica -> learn(replica.group()));
            return groups;
        });
    }

    /** All nodes that the settings name may be replaced before this is used again. */
    private void learn(GroupStatus status) {
        members.merge(
                status.group(),
                new Whereabouts(status.configurationIndex(), contacts(status)),
                (known, said) -> said.configurationIndex() < known.configurationIndex() ? known : said);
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
    public CompletionStage<Long> committedIndex(GroupId group) {
        return hosting.eventPages(group).committedIndex();
    }

    @Override
    public CompletionStage<ReplicaStatus> status(GroupId group, String contact, Duration timeout) {
        return inquiry.status(group, ReplicaAddress.withoutStart(contact), false, timeout);
    }

    @Override
    public Optional<Instant> lastWritten(GroupId group, String contact, long lastIndex, Duration timeout) {
        return LogTail.find(this, group, contact, lastIndex, timeout, EntryTimes::last);
    }

    @Override
    public <T> CompletionStage<T> ask(String contact, Function<ActorRef<T>, KeeperMessage> question, Duration timeout) {
        return RepeatedAsk.ask(
                system,
                BackupSource.REQUEST_TIMEOUT,
                () -> inquiry.logins()
                        .ask(
                                path(contact, BackupSource.NAME),
                                timeout,
                                (keeper, wrap) -> PatientAsk.<T>ask(system, keeper, question.andThen(wrap), timeout)));
    }

    @Override
    public ActorSelection newBeginnings(String contact) {
        return Adapter.toClassic(system).actorSelection(path(contact, RecoveryAgent.NAME));
    }

    @Override
    public CompletionStage<Outcome> order(String contact, Function<ActorRef<Outcome>, Order> order, Duration timeout) {
        return inquiry.askAsOperator(path(contact, RecoveryAgent.NAME), Outcome.class, order, timeout);
    }

    private String path(String contact, String actor) {
        return AdminClient.parsed(contact).address(settings.members().systemName()) + "/system/" + actor;
    }
}
