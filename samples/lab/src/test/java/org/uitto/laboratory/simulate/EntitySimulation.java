package org.uitto.laboratory.simulate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.Entities;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.laboratory.simulate.TestEntity.Command;
import org.uitto.laboratory.simulate.TestEntity.Contents;
import org.uitto.laboratory.simulate.TestEntity.Finish;
import org.uitto.laboratory.simulate.TestEntity.Read;
import org.uitto.laboratory.simulate.TestEntity.Tear;
import org.uitto.laboratory.simulate.TestEntity.Write;
import org.uitto.testkit.Faults;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedTestKit;
import org.uitto.testkit.ScriptedRun;
import org.uitto.testkit.ScriptedRun.Asked;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.SequentialModel;
import org.uitto.testkit.SequentialSemantics;

/** Simulates a few test entities under all faults, while their replicas move. */
final class EntitySimulation {
    private static final List<String> IDS = List.of("anna", "bert", "cleo");

    /** Large enough that no number is generated twice. */
    private static final long NUMBERS = 999_999_999_999L;

    private static final long LAST_REMINDER_MILLIS = 9_000;
    private static final int TIMEOUT_SECONDS = 120;

    private EntitySimulation() {}

    /** @param factory creates each entity's behavior */
    static ReplicatedTestKit<EntityCommand<Command>, EntityEvent, Entities> kit(Supplier<TestEntity> factory) {
        return ReplicatedTestKit.in(
                        "diaries",
                        system -> Entity.of(TestEntity.KEY, _ -> factory.get()).hostBehavior(system))
                .config(TestEntity.REGISTRATIONS)
                .clients(4)
                .commands(12, EntitySimulation::randomCommand)
                .faults(Faults.random().and(Faults.Kind.MOVE))
                .afterwards(EntitySimulation::awaitReminders)
                .withoutExamination();
    }

    private static EntityCommand<Command> randomCommand(SeededRandom random, ActorRef<Object> replyTo) {
        String id = IDS.get(random.below(IDS.size()));
        long remindAtMillis = random.chance(0.6) ? random.between(1, LAST_REMINDER_MILLIS) : 0;
        return new ShardingEnvelope<>(
                id,
                random.chance(0.6)
                        ? new Write(random.between(1, NUMBERS), remindAtMillis, replyTo.narrow())
                        : random.chance(0.85) ? new Read(replyTo.narrow()) : new Tear(replyTo.narrow()));
    }

    private static void awaitReminders(ScriptedRun<EntityCommand<Command>> run) {
        for (String id : IDS) {
            for (int seconds = 0; !isFinished(run, id); seconds++) {
                if (seconds == TIMEOUT_SECONDS) {
                    throw new AssertionError("A timer of entity " + id + " did not fire");
                }
                run.runFor(Duration.ofSeconds(1));
            }
        }
    }

    private static boolean isFinished(ScriptedRun<EntityCommand<Command>> run, String id) {
        Asked<Boolean> asked = run.ask("reader", replyTo -> new ShardingEnvelope<>(id, new Finish(replyTo)));
        run.await("a reply from entity " + id, asked::isDone);
        return !asked.hasFailed();
    }

    /**
     * Returns the sequential specification that clients must observe: independent entities, with invisible reminders.
     */
    static SequentialSemantics<EntityCommand<Command>> semantics() {
        return Models.of(new NumberListModel());
    }

    private static final class NumberListModel implements SequentialModel<List<Long>, EntityCommand<Command>, Object> {
        @Override
        public List<Long> initial() {
            return List.of();
        }

        @Override
        public Step<List<Long>, Object> apply(List<Long> numbers, EntityCommand<Command> command) {
            Command message = message(command);
            if (message instanceof Write write) {
                List<Long> more = new ArrayList<>(numbers);
                more.add(write.number());
                return new Step<>(List.copyOf(more), new Contents(more));
            }
            return new Step<>(
                    message instanceof Tear ? List.of() : numbers,
                    message instanceof Finish ? true : new Contents(numbers));
        }

        private static Command message(EntityCommand<Command> command) {
            return ((ShardingEnvelope<Command>) command).message();
        }

        @Override
        public Object part(EntityCommand<Command> command) {
            return ((ShardingEnvelope<Command>) command).entityId();
        }

        @Override
        public boolean isRead(EntityCommand<Command> command) {
            return message(command) instanceof Read || message(command) instanceof Finish;
        }
    }
}
