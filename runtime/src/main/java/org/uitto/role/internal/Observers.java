package org.uitto.role.internal;

import java.util.Arrays;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.uitto.core.PeerMessage;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.role.internal.RaftInput.PeerEnvelope;

/** Several observers of the same node, told one after the other. They stand in one row, for they are told of each message. */
final class Observers implements RoleObserver {
    private final RoleObserver[] row;

    Observers(RoleObserver first, RoleObserver second) {
        this.row = Stream.of(first, second)
                .flatMap(each -> each instanceof Observers several ? Arrays.stream(several.row) : Stream.of(each))
                .toArray(RoleObserver[]::new);
    }

    @Override
    public void onRefused(String reason, Throwable cause) {
        for (RoleObserver each : row) {
            each.onRefused(reason, cause);
        }
    }

    @Override
    public void onStarted(RoleState initial, LogView log) {
        for (RoleObserver each : row) {
            each.onStarted(initial, log);
        }
    }

    @Override
    public void onTransition(RoleState before, Transition transition, LogView log) {
        for (RoleObserver each : row) {
            each.onTransition(before, transition, log);
        }
    }

    @Override
    public void onHalted(RoleState state, String reason, Throwable cause) {
        for (RoleObserver each : row) {
            each.onHalted(state, reason, cause);
        }
    }

    @Override
    public void onStorageFailed(Throwable cause) {
        for (RoleObserver each : row) {
            each.onStorageFailed(cause);
        }
    }

    @Override
    public void onDurable(Persisted persisted) {
        for (RoleObserver each : row) {
            each.onDurable(persisted);
        }
    }

    @Override
    public void onReceived(PeerEnvelope envelope) {
        for (RoleObserver each : row) {
            each.onReceived(envelope);
        }
    }

    @Override
    public void onSent(NodeId to, PeerMessage message) {
        for (RoleObserver each : row) {
            each.onSent(to, message);
        }
    }

    @Override
    public Transition onDecision(RoleState before, Transition decision, LogView log) {
        Transition decided = decision;
        for (RoleObserver each : row) {
            decided = each.onDecision(before, decided, log);
        }
        return decided;
    }

    @Override
    public Logger log(Logger own) {
        Logger chosen = own;
        for (RoleObserver each : row) {
            chosen = each.log(chosen);
        }
        return chosen;
    }
}
