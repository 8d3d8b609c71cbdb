package org.uitto.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializable;
import org.uitto.lease.LeaseCommand.Acquire;
import org.uitto.lease.LeaseCommand.Fence;
import org.uitto.lease.LeaseCommand.Release;
import org.uitto.lease.LeaseCommand.Renew;
import org.uitto.lease.LeaseCommand.RenewShare;
import org.uitto.lease.LeaseEvent.Granted;
import org.uitto.lease.LeaseEvent.Released;
import org.uitto.lease.LeaseReply.Fenced;
import org.uitto.lease.LeaseReply.Held;
import org.uitto.lease.LeaseReply.NotHeld;
import org.uitto.lease.LeaseReply.Taken;
import org.uitto.log.Lineage;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.LineageAware;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;

/**
 * The replicated actor that holds all leases. Ownership is replicated. Renewal times are known only to the leader, by
 * its own monotonic clock, and a new leader treats every lease as renewed at the time of its election.
 *
 * <p>This never expires a lease early: a leader acknowledges a renewal only after confirming that it still led after
 * the renewal arrived, so the next leader was elected later. No other owner therefore gets the lease until its timeout
 * has passed since the owner sent its last acknowledged renewal.
 *
 * <p>A restore or a recovery may lose a grant whose owner still relies on it. So a new history grants no lease for one
 * timeout.
 *
 * <p>A lease that is never released stays in the state, at a cost of a few hundred bytes.
 */
final class LeaseRegistry extends ReplicatedBehavior<LeaseCommand, LeaseEvent, LeaseRegistry.State>
        implements LineageAware {
    /**
     * The current owner of a lease, or the last one if the lease expired without being released.
     *
     * @param timeout how long the lease lasts after its last renewal
     */
    record Grant(LeaseOwner claim, Duration timeout) implements KryoSerializable {}

    /** All leases that were not released, by name. */
    @Immutable
    record State(TreeMap<String, Grant> tenancies) implements KryoSerializable {
        @Nullable
        Grant of(String lease) {
            return tenancies.get(lease);
        }

        private State after(LeaseEvent event) {
            TreeMap<String, Grant> next = new TreeMap<>(tenancies);
            if (event instanceof Granted granted) {
                next.put(granted.lease(), new Grant(granted.claim(), granted.timeout()));
            } else {
                next.remove(event.lease());
            }
            return new State(next);
        }
    }

    private static final String FORMER_OWNER = "a possible owner from before the restore or recovery";

    private final LongSupplier clock;
    private final LongSupplier timeOfDay;
    private int historyId;
    private long historyStartedAtMillis;

    // Volatile, leader only: the last renewal time by lease name.
    private final Map<String, Long> renewedAtNanos = new HashMap<>();
    private final LeaseAllocator allocator = new LeaseAllocator();
    private long leadingSinceNanos;
    private long term;
    private long issuedTokenCount;

    /** @param clock monotonic nanoseconds */
    LeaseRegistry(LongSupplier clock) {
        this(clock, System::currentTimeMillis);
    }

    /** @param timeOfDay milliseconds since the epoch */
    LeaseRegistry(LongSupplier clock, LongSupplier timeOfDay) {
        this.timeOfDay = timeOfDay;
        this.clock = clock;
        this.leadingSinceNanos = clock.getAsLong();
    }

    @Override
    public void onLineage(Lineage lineage) {
        historyId = lineage.currentId();
        historyStartedAtMillis = lineage.current().startedAtMillis();
    }

    @Override
    protected State emptyState() {
        return new State(new TreeMap<>());
    }

    @Override
    protected SignalHandler<State> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(ReplicaSignal.LeadershipGained.class, (_, gained) -> {
                    renewedAtNanos.clear();
                    allocator.clear();
                    term = gained.term();
                    leadingSinceNanos = clock.getAsLong();
                })
                .build();
    }

    @Override
    protected CommandHandler<LeaseCommand, LeaseEvent, State> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(Acquire.class, this::acquire)
                .onCommand(Renew.class, this::renew)
                .onCommand(RenewShare.class, this::renewShare)
                .onCommand(Release.class, this::release)
                .onCommand(Fence.class, this::fence)
                .onCommand(LeaseCommand.GetOwners.class, this::owners)
                .build();
    }

    private Effect<LeaseEvent, State> acquire(State state, Acquire command) {
        String lease = command.lease();
        Grant requested = new Grant(command.claim(), command.timeout());
        Grant current = state.of(lease);
        if (requested.equals(current)) {
            return held(lease, command.replyTo());
        } else if (current != null && !canTakeOver(lease, current, command.claim())) {
            return Effect().reply(command.replyTo(), new Taken(current.claim().owner()));
        } else if (mayHaveLostGrant(command.timeout())) {
            return Effect().reply(command.replyTo(), new Taken(FORMER_OWNER));
        }
        renewedAtNanos.put(lease, clock.getAsLong());
        return Effect()
                .persist(new Granted(lease, command.claim(), command.timeout()))
                .thenReply(command.replyTo(), _ -> new Held());
    }

    /** The time of day only spares later leaders the wait; the monotonic clock bounds it. */
    private boolean mayHaveLostGrant(Duration timeout) {
        return historyStartedAtMillis != 0
                && clock.getAsLong() - leadingSinceNanos < timeout.toNanos()
                && timeOfDay.getAsLong() - historyStartedAtMillis < timeout.toMillis();
    }

    /** An owner can take over a lease from its own earlier attempts. Other owners must wait until it has expired. */
    private boolean canTakeOver(String lease, Grant current, LeaseOwner next) {
        return current.claim().owner().equals(next.owner())
                ? !next.isNoLaterThan(current.claim())
                : isExpired(lease, current);
    }

    private boolean isExpired(String lease, Grant grant) {
        long renewedAt = renewedAtNanos.getOrDefault(lease, leadingSinceNanos);
        return clock.getAsLong() - renewedAt >= grant.timeout().toNanos();
    }

    private Effect<LeaseEvent, State> renew(State state, Renew command) {
        Grant current = state.of(command.lease());
        return current != null && current.claim().equals(command.claim())
                ? held(command.lease(), command.replyTo())
                : Effect().reply(command.replyTo(), new NotHeld());
    }

    private Effect<LeaseEvent, State> renewShare(State state, RenewShare command) {
        long session = command.claim().session();
        Set<Integer> requested = new HashSet<>(command.held());
        List<Integer> renewed = new ArrayList<>();
        List<Integer> free = new ArrayList<>();
        Map<Long, Integer> heldCounts = new HashMap<>();
        for (int number = 0; number < command.size(); number++) {
            String lease = LeaseSet.leaseName(command.lease(), number);
            Grant grant = state.of(lease);
            if (grant != null && grant.claim().session() == session && requested.contains(number)) {
                renewedAtNanos.put(lease, clock.getAsLong());
                renewed.add(number);
            }
            if (grant == null || isExpired(lease, grant)) {
                free.add(number);
            } else {
                heldCounts.merge(grant.claim().session(), 1, Integer::sum);
            }
        }
        return Effect()
                .reply(command.replyTo(), allocator.share(command, renewed, free, heldCounts, clock.getAsLong()));
    }

    private Effect<LeaseEvent, State> owners(State state, LeaseCommand.GetOwners command) {
        List<String> names = state.tenancies().entrySet().stream()
                .filter(lease ->
                        lease.getKey().startsWith(command.lease()) && !isExpired(lease.getKey(), lease.getValue()))
                .map(lease -> lease.getValue().claim().owner())
                .distinct()
                .toList();
        return Effect().reply(command.replyTo(), new LeaseReply.Owners(names));
    }

    /** Tokens need no event: only the present owner gets one, and the reply waits until this leader is confirmed. */
    private Effect<LeaseEvent, State> fence(State state, Fence command) {
        Grant current = state.of(command.lease());
        return Effect()
                .reply(
                        command.replyTo(),
                        current != null && current.claim().equals(command.claim())
                                ? new Fenced(new FencingToken(historyId, term, ++issuedTokenCount))
                                : new NotHeld());
    }

    private Effect<LeaseEvent, State> held(String lease, ActorRef<LeaseReply> replyTo) {
        renewedAtNanos.put(lease, clock.getAsLong());
        return Effect().reply(replyTo, new Held());
    }

    private Effect<LeaseEvent, State> release(State state, Release command) {
        Grant current = state.of(command.lease());
        if (current == null || !current.claim().isNoLaterThan(command.claim())) {
            return Effect().reply(command.replyTo(), new NotHeld());
        }
        renewedAtNanos.remove(command.lease());
        return Effect().persist(new Released(command.lease())).thenReply(command.replyTo(), _ -> new NotHeld());
    }

    @Override
    protected EventHandler<State, LeaseEvent> eventHandler() {
        return newEventHandlerBuilder()
                .forAnyState()
                .onEvent(LeaseEvent.class, State::after)
                .build();
    }
}
