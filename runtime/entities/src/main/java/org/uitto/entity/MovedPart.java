package org.uitto.entity;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.internal.host.EntityEnvelopes;
import org.uitto.entity.internal.host.EntityHostParameters;
import org.uitto.entity.internal.schedule.LogScheduler;
import org.uitto.entity.internal.schedule.ScheduledCall;
import org.uitto.entity.internal.transaction.KeyBehavior;
import org.uitto.internal.types.HostedType;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.machine.CallScheduler;
import org.uitto.replicated.internal.machine.EntityAddressing;

/** The group that a move has placed in a shared log. */
record MovedPart(
        String group,
        Optional<String> configuredLog,
        Entity<?, ?> entity,
        ActorSystem<?> system,
        EntityHostParameters parameters)
        implements HostedType {
    @Override
    public void startOwnGroups() {
        throw new IllegalStateException(group + " is a part of " + configuredLog.orElseThrow());
    }

    @Override
    public ReplicatedBehavior<?, ?, ?> part() {
        return entity.host(system, parameters);
    }

    @Override
    public ReplicatedBehavior<?, ?, ?> transactionKeys() {
        return KeyBehavior.entity().host(system, EntityHostParameters.singleGroup());
    }

    @Override
    public ReplicatedBehavior<?, ?, ?> scheduledCalls() {
        return ScheduledCall.entity().host(system, EntityHostParameters.singleGroup());
    }

    @Override
    public CallScheduler scheduler(CallScheduler.Log log) {
        return new LogScheduler(log);
    }

    @Override
    public EntityAddressing addressingOf(String part) {
        return EntityEnvelopes.ofPart(part);
    }
}
