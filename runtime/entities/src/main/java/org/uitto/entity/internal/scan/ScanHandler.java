package org.uitto.entity.internal.scan;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.scan.ScanMessage.Hold;
import org.uitto.entity.internal.scan.ScanMessage.Open;
import org.uitto.entity.internal.scan.ScanMessage.Opened;
import org.uitto.entity.internal.scan.ScanMessage.Selection;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.tls.internal.operator.OperatorAccess;

/** Opens the scans of one replica, on its thread. */
public record ScanHandler(StateMachineContext context, EntityNode node) {
    /**
     * Holds the selected states, and starts the actor that serves them.
     *
     * @param parts answers a {@link Hold} for each group
     */
    public Opened open(Open<?> request, boolean isLeader, BiFunction<String, Object, Object> parts) {
        ActorSystem<?> system = context.system();
        OperatorAccess access = OperatorAccess.get(system);
        int version = context.protocolVersion().getAsInt();
        if (request.selections().isEmpty() && version >= ProtocolVersion.NINTH) {
            return new Opened(Status.CHANGED, "", system.ignoreRef(), "", 0);
        } else if (request.selections().isEmpty()
                && !Objects.requireNonNull(context.storage()).isVersionKnown().getAsBoolean()) {
            throw new RejectionException(
                    new Rejection(ErrorCode.READ_DELAYED, "The replica has not joined its group yet."));
        } else if (request.needsFollower()
                && (isLeader || !context.isStateTrusted().getAsBoolean())) {
            // With this code, the proxy tries the other replicas.
            throw new RejectionException(
                    new Rejection(ErrorCode.VIEW_UNAVAILABLE, "No follower with a complete state has replied."));
        } else if (request.format() != ScanMessage.Format.RECORDS && !access.accepts(request.token())) {
            return new Opened(Status.LOGIN_REQUIRED, system.address().toString(), system.ignoreRef(), "", 0);
        }
        List<HeldEntities> held = new ArrayList<>();
        try {
            for (Selection each : request.selections()) {
                held.add((HeldEntities) parts.apply(each.group(), new Hold<>(each.endSlice(), false)));
            }
            if (request.format() == ScanMessage.Format.RECORDS
                    && !held.stream().allMatch(each -> each.type().hasRecords())) {
                throw new RejectionException(Rejection.of(request + " names a type that is not one of records."));
            }
            ChunkWriter writer = new ChunkWriter(system, held, held.size(), new PageWriter(system, request, held));
            return Scanner.start(node, writer, context.clock().getAsLong());
        } catch (RuntimeException e) {
            held.forEach(HeldEntities::close);
            throw e;
        }
    }
}
