package org.uitto.internal.hosting;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.history.EventPage;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.GroupId;
import org.uitto.node.Contact;
import org.uitto.node.ReplicaAddress;
import org.uitto.pieces.PatientAsk;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.events.EventPageSource;
import org.uitto.replicated.internal.events.EventRetention;
import org.uitto.replicated.internal.events.LocalFirstEventPages;
import org.uitto.replicated.internal.events.LocalFirstEventPages.PagesSetup;
import org.uitto.replicated.internal.protocol.EventPageWithSender;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.proxy.KnownAddresses;
import org.uitto.role.internal.EventHistoryLossCheck;

/** Knows which groups retain their events on this node, and reads events from local and remote replicas. Thread-safe. */
final class EventSources {
    /**
     * The time for which a node with a gap in its event history searches for a node that has the events, before it logs a warning.
     * With a limited retention period, it then continues without them.
     */
    private static final Duration EVENT_SEARCH_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration REPLICA_ASK_TIMEOUT = Duration.ofSeconds(10);

    private final NodeEnvironment environment;
    private final ActorSystem<?> system;
    private final UittoSettings settings;
    private final RetentionChoice choice;
    private final HostedGroups hosted;
    private final Function<GroupId, KnownAddresses> contactsOf;
    /** The groups whose events are retained when the log is compacted. */
    private final Set<GroupId> retaining = ConcurrentHashMap.newKeySet();

    EventSources(NodeEnvironment environment, HostedGroups hosted, Function<GroupId, KnownAddresses> contactsOf) {
        this.environment = environment;
        this.system = environment.system();
        this.settings = environment.settings();
        this.choice = new RetentionChoice(settings.events().scope());
        this.hosted = hosted;
        this.contactsOf = contactsOf;
    }

    /** Decides whether {@code group}, which runs {@code behavior}, retains its events. */
    void register(GroupId group, ReplicatedBehavior<?, ?, ?> behavior) {
        if (choice.retains(group, behavior)) {
            retaining.add(group);
        }
    }

    boolean retains(GroupId group, ReplicatedBehavior<?, ?, ?> behavior) {
        return choice.retains(group, behavior);
    }

    /** Returns the retention of this node's replica, which fills gaps from {@code members}. */
    EventRetention retention(GroupId group, Supplier<List<String>> members) {
        return new EventRetention(
                retaining.contains(group),
                settings.events().keep(),
                EventRetention.persistenceId(group, settings.node().orElseThrow()),
                Optional.of(pages(group, members, Optional::empty, EVENT_SEARCH_TIMEOUT)));
    }

    /** Returns a reader of the committed events of {@code group}, from the local replica or any other. */
    EventPageSource eventPages(GroupId group) {
        return eventPages(group, () -> contactsOf.apply(group).all());
    }

    /** Likewise for one part of a shared log. */
    EventPageSource eventPages(GroupId log, GroupId part) {
        return new LocalFirstEventPages(
                setup(
                        log,
                        () -> contactsOf.apply(log).all(),
                        () -> Optional.ofNullable(hosted.running().get(log)),
                        settings.proxy().giveUpAfter()),
                part.value());
    }

    EventPageSource eventPages(GroupId group, Supplier<List<String>> contacts) {
        return pages(
                group,
                contacts,
                () -> Optional.ofNullable(hosted.running().get(group)),
                settings.proxy().giveUpAfter());
    }

    private EventPageSource pages(
            GroupId group,
            Supplier<List<String>> contacts,
            Supplier<Optional<ActorRef<ReplicaInput>>> own,
            Duration timeout) {
        return new LocalFirstEventPages(setup(group, contacts, own, timeout));
    }

    private PagesSetup setup(
            GroupId group,
            Supplier<List<String>> contacts,
            Supplier<Optional<ActorRef<ReplicaInput>>> own,
            Duration timeout) {
        RemoteReplicas replicas = new RemoteReplicas(environment, group, contactsOf.apply(group), Optional.empty());
        return new PagesSetup(
                system,
                group,
                contacts,
                replicas::selection,
                replicas::learn,
                own,
                settings.self().map(Contact::toString),
                timeout);
    }

    Optional<EventHistoryLossCheck> historyCheck(GroupId group) {
        if (!retaining.contains(group)) {
            return Optional.empty();
        }
        RemoteReplicas replicas = new RemoteReplicas(environment, group, contactsOf.apply(group), Optional.empty());
        return Optional.of(new EventHistoryLossCheck(
                group,
                (contact, index) -> PatientAsk.<Object>ask(
                                system,
                                replicas.selection(ReplicaAddress.withoutStart(contact)),
                                replyTo -> new ReplicaInput.GetEvents(index, replyTo.narrow()),
                                REPLICA_ASK_TIMEOUT)
                        .thenApply(reply -> EventPageWithSender.of(reply).page()),
                () -> settings.events()
                        .keep()
                        .map(keep -> environment.clock().millis() - keep.toMillis())
                        .orElse(Long.MIN_VALUE),
                environment::nanoTime,
                system.executionContext()));
    }

    CompletionStage<Optional<EventPage>> retainedEvents(GroupId group, long index) {
        ActorRef<ReplicaInput> replica = hosted.running().get(group);
        if (!retaining.contains(group)) {
            return CompletableFuture.completedFuture(Optional.empty());
        } else if (replica == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("This node runs no replica of " + group));
        }
        return CompletionStageConverter.direct(AskPattern.<ReplicaInput, Object>ask(
                        replica,
                        replyTo -> new ReplicaInput.GetEvents(index, replyTo.narrow()),
                        REPLICA_ASK_TIMEOUT,
                        system.scheduler()))
                .thenApply(reply -> Optional.of(EventPageWithSender.of(reply).page()));
    }
}
