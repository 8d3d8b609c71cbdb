package org.uitto.replicated.internal.messaging;

import java.time.Duration;
import java.util.function.Consumer;
import org.uitto.concurrent.internal.ReplicaScheduler;
import org.uitto.kryo.KryoCodec;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.StateMachineContext;

/** The environment of the relay and the dispatcher for one term of leadership. Used on the replica's thread. */
final class MessagingContext {
    /**
     * A step of the leader that reads the latest rows, and may change them.
     *
     * @param entityId the entity in whose mailbox it waits; empty for none
     */
    record Task(String entityId, Consumer<MessageTable> action) implements EntityAddressing.Addressed {}

    final GroupMessages.Setup setup;
    final StateMachineContext machine;
    final EntityAddressing entities;
    final Mailboxes<Object> mailboxes;
    final MessageSettings settings;
    final KryoCodec codec;
    final long term;
    /** The name under which this group sends. */
    final String name;

    private boolean hasEnded;

    MessagingContext(
            GroupMessages.Setup setup,
            StateMachineContext machine,
            EntityAddressing entities,
            Mailboxes<Object> mailboxes,
            long term,
            String name) {
        this.setup = setup;
        this.machine = machine;
        this.entities = entities;
        this.mailboxes = mailboxes;
        this.term = term;
        this.name = name;
        this.settings = MessageSettings.of(machine.system().settings().config());
        this.codec = KryoCodec.get(machine.system());
    }

    String group() {
        return setup.group().value();
    }

    EntityAddressing.Placement placementOf(Object state) {
        return entities.placementOf(state, group());
    }

    long nowMillis() {
        return machine.clock().getAsLong();
    }

    void submit(Consumer<MessageTable> action) {
        mailboxes.add(new Task("", action));
    }

    /** Runs {@code task} on the replica's thread, if this leadership lasts. Thread-safe. */
    void execute(Runnable task) {
        mailboxes.execute(() -> {
            if (!hasEnded) {
                task.run();
            }
        });
    }

    void after(Duration delay, Runnable task) {
        ReplicaScheduler.scheduleOnce(machine.system(), delay, () -> execute(task));
    }

    void end() {
        hasEnded = true;
    }
}
