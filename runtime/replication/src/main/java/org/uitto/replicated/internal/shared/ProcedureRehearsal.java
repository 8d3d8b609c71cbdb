package org.uitto.replicated.internal.shared;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.ProcedureCall;
import org.uitto.replicated.internal.part.ProcedureRun;
import org.uitto.replicated.internal.part.ReplicaLocals;

/**
 * Runs a procedure on a reader thread of the disk store, only to find out what it reads. The store may be newer than
 * the state, so the result is dropped. Used once.
 */
final class ProcedureRehearsal implements ProcedureCall.Source {
    /** A command of the procedure, and the reply that it has got on the replica's thread. */
    record Replied(InPart step, Object reply) {}

    private final ActorSystem<?> system;
    private final SharedState state;
    private final List<Object> commands;
    private final List<Replied> replies;
    private final ProcedureRun run = new ProcedureRun();

    /** @param missing the commands that are known to need a load */
    ProcedureRehearsal(ActorSystem<?> system, SharedState state, List<?> missing, List<Replied> replies) {
        this.system = system;
        this.state = state;
        this.commands = new ArrayList<>(missing);
        this.replies = replies;
    }

    /** Returns the commands whose data the store has to load. Blocks. */
    List<?> run(ProcedureCall call) {
        try {
            ProcedureCall.Expansion expansion = call.expand(this);
            if (expansion.request() != null) {
                commands.add(expansion.request());
            }
        } catch (ProcedureCall.Interruption _) {
            // The next expansion gets further.
        }
        return commands;
    }

    @Override
    public ActorSystem<?> system() {
        return system;
    }

    @Override
    public ProcedureRun run() {
        return run;
    }

    @Override
    public boolean isRehearsal() {
        return true;
    }

    @Override
    public ReplicaLocals replica() {
        throw new IllegalStateException("A rehearsal does not run on the replica's thread");
    }

    @Override
    public Object stateOf(String part) {
        Catalog.Row row = state.catalog.find(part);
        Object own = row == null ? null : state.stateOf(row);
        if (own == null) {
            throw new ProcedureCall.Interruption();
        }
        return own;
    }

    /** Handlers run only on the replica's thread, so it ends at a command that has no reply yet. */
    @Override
    public Object read(InPart step) {
        commands.add(step);
        for (int i = 0; i < replies.size(); i++) {
            InPart earlier = replies.get(i).step;
            if (earlier.key().equals(step.key())
                    && earlier.message().getClass() == step.message().getClass()) {
                return replies.remove(i).reply;
            }
        }
        throw new ProcedureCall.Interruption();
    }

    @Override
    public Map<String, Object> readOtherParts(List<String> parts, Object command) {
        return Map.of();
    }

    @Override
    public void load(List<InPart> steps) {
        commands.addAll(steps);
    }

    @Override
    public void beforeStoredQuery() {
        // It may block.
    }
}
