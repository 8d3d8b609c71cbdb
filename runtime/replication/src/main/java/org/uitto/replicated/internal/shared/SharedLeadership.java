package org.uitto.replicated.internal.shared;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.ActorRefFactory;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.concurrent.internal.ReplicaScheduler;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

/**
 * One term of leadership of a shared log. The commands of a part that does not run here wait at first, because the application may be about to initialize it, or another
 * node may take over. Later they are rejected at once, so that they cannot fill the mailboxes.
 */
final class SharedLeadership {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** The most entities whose commands wait, which is far below the limit of the mailboxes. */
    private static final int MAX_WAITING = 1_000;

    /** Makes the commands of an entity wait for a part. */
    record AwaitPart(String key, String part) {
        AwaitPart(String key) {
            this(key, InPart.partOf(key));
        }
    }

    private final Mailboxes<Object> mailboxes;
    private final Map<String, List<String>> heldByPart = new TreeMap<>();
    private int heldCount;
    private final Set<Long> pauses = new HashSet<>();
    private boolean isPatient = true;

    SharedLeadership(Mailboxes<Object> mailboxes, ActorSystem<?> system) {
        this.mailboxes = mailboxes;
        ReplicaScheduler.scheduleOnce(
                system,
                PATIENCE,
                () -> mailboxes.execute(() -> {
                    isPatient = false;
                    List.copyOf(heldByPart.keySet()).forEach(this::release);
                }));
    }

    /** Returns whether a command may wait for a part that does not run. */
    boolean mayWait(boolean isStarting) {
        return (isPatient || isStarting) && heldCount < MAX_WAITING;
    }

    void hold(AwaitPart command) {
        mailboxes.hold(command.key());
        heldByPart.computeIfAbsent(command.part(), _ -> new ArrayList<>()).add(command.key());
        heldCount++;
    }

    /** Records a pause of the relays, because another leader may run parts that this one does not. */
    void pause(long id) {
        pauses.add(id);
    }

    /** Returns whether a pause has started in this term. */
    boolean resume(long id) {
        return pauses.remove(id);
    }

    /** Lets the commands of a part continue. */
    void release(String part) {
        List<String> held = heldByPart.remove(part);
        if (held != null) {
            heldCount -= held.size();
            held.forEach(mailboxes::release);
        }
    }

    /**
     * Returns the mailboxes as one part sees them.
     *
     * @param replica runs that part's tasks
     */
    Mailboxes<Object> mailboxesOf(String part, Executor replica) {
        return new Mailboxes<>() {
            @Override
            public void execute(Runnable task) {
                replica.execute(task);
            }

            @Override
            public void add(Object command) {
                mailboxes.add(new InPart(part, command));
            }

            @Override
            public void addFirst(Object command, Handling trace) {
                mailboxes.addFirst(new InPart(part, command), trace);
            }

            @Override
            public void hold(String entityId) {
                mailboxes.hold(InPart.keyOf(part, entityId));
            }

            @Override
            public void release(String entityId) {
                mailboxes.release(InPart.keyOf(part, entityId));
            }

            @Override
            public boolean isOccupied(String entityId) {
                return mailboxes.isOccupied(InPart.keyOf(part, entityId));
            }

            @Override
            public ActorRefFactory actors() {
                return mailboxes.actors();
            }
        };
    }
}
