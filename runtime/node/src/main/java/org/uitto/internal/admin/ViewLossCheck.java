package org.uitto.internal.admin;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.node.Contact;
import org.uitto.node.ReplicaAddress;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ViewStatus;
import org.uitto.role.internal.RoleObserver;

/**
 * Delays a membership change on the leader while only voters that leave serve a view, and a target voter is going to. Only the Raft actor
 * calls its methods.
 */
public final class ViewLossCheck implements RoleObserver {
    private static final Logger LOG = LoggerFactory.getLogger(ViewLossCheck.class);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    private final ActorSystem<?> system;
    private final AdminClient admin;
    private final GroupId group;
    private @Nullable Change change;

    /** The index that the log reports for {@link #change}. It rises once the entry is compacted. */
    private long configurationIndex;

    public ViewLossCheck(ActorSystem<?> system, AdminClient admin, GroupId group) {
        this.system = system;
        this.admin = admin;
        this.group = group;
    }

    @Override
    public void onTransition(RoleState before, Transition transition, LogView log) {
        Configuration present = transition.next() instanceof RoleState.Leader
                ? log.configurationAt(Long.MAX_VALUE).orElse(null)
                : null;
        if (present == null || present.target().isEmpty() || present.target().containsAll(present.voters())) {
            change = null;
            return;
        } else if (change == null || !change.configuration.equals(present)) {
            change = new Change(present, log.configurationIndex());
        }
        configurationIndex = log.configurationIndex();
        change.poll();
    }

    /** Returns whether the change that the configuration at {@code index} describes may remove its voters. */
    public boolean hasPassed(long index) {
        return change != null && index == configurationIndex && change.hasPassed;
    }

    private final class Change {
        final Configuration configuration;
        volatile boolean hasPassed;

        /** That of the configuration. A replica that has not applied it may have yet to receive the entities. */
        private final long index;

        private volatile boolean isPolling;
        private volatile boolean hasLogged;
        private @Nullable Deadline nextPoll;

        Change(Configuration configuration, long index) {
            this.configuration = configuration;
            this.index = index;
        }

        void poll() {
            if (isPolling || hasPassed || (nextPoll != null && !nextPoll.isExpired())) {
                return;
            }
            isPolling = true;
            nextPoll = Deadline.in(system, RETRY_INTERVAL);
            var _ = StageResults.byKey(configuration.members().keySet(), this::statusOf)
                    .thenAccept(statuses -> {
                        Optional<ViewStatus> awaited = configuration.voters().stream()
                                .filter(node -> !configuration.target().contains(node))
                                .flatMap(node -> statuses.getOrDefault(node, Optional.empty()).stream())
                                .flatMap(leaving -> leaving.views().stream())
                                .filter(view ->
                                        !view.isUnique() && view.builtPercent() == 100 && isAwaited(view, statuses))
                                .findFirst();
                        if (awaited.isPresent() && !hasLogged) {
                            hasLogged = true;
                            LOG.info(
                                    "The membership change of group {} waits until one of {} serves view {} of {}",
                                    group,
                                    configuration.target(),
                                    awaited.get().name(),
                                    awaited.get().entityType());
                        }
                        hasPassed = awaited.isEmpty();
                        isPolling = false;
                    });
        }

        /** A voter that lacks the view or has a problem with it is not awaited, and neither is a present one that is down. */
        private boolean isAwaited(ViewStatus served, Map<NodeId, Optional<ReplicaStatus>> statuses) {
            boolean isExpected = false;
            for (NodeId node : configuration.target()) {
                ReplicaStatus status =
                        statuses.getOrDefault(node, Optional.empty()).orElse(null);
                if (status == null || status.appliedIndex() < index) {
                    isExpected |= !configuration.voters().contains(node) || status != null;
                    continue;
                }
                List<ViewStatus> same = status.views().stream()
                        .filter(view -> ReadinessCheck.isSameView(view, served)
                                && view.version() == served.version()
                                && view.problem().isEmpty())
                        .toList();
                if (same.stream().anyMatch(view -> view.builtPercent() == 100)) {
                    return false;
                }
                isExpected |= !same.isEmpty();
            }
            return isExpected;
        }

        private CompletionStage<Optional<ReplicaStatus>> statusOf(NodeId node) {
            return configuration
                    .contactOf(node)
                    .map(ReplicaAddress::withoutStart)
                    .filter(contact -> Contact.parse(contact).isPresent())
                    .map(contact -> admin.status(group, contact, false, REPLY_TIMEOUT)
                            .handle((status, _) -> Optional.ofNullable(status)))
                    .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
        }
    }
}
