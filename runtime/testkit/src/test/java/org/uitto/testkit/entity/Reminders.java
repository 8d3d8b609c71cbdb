package org.uitto.testkit.entity;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Table;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Tables;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;

/** The example of the guide to scheduled procedures. */
final class Reminders {
    @Table
    record Task(Instant due, int reminders) {
        static final EntityTypeKey<RecordCommand<Task>> KEY = Tables.keyOf(Task.class);
    }

    record AddTask(String id, Instant due) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.put(Task.class, id, new Task(due, 0));
            tx.schedule("remind " + id, due, new Remind(id));
            return true;
        }
    }

    record Remind(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.update(Task.class, id, task -> new Task(task.due(), task.reminders() + 1))
                    .ifPresent(_ -> tx.schedule("remind " + id, tx.now().plus(Duration.ofDays(1)), this));
            return true;
        }
    }

    record FinishTask(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.unschedule("remind " + id);
            return tx.delete(Task.class, id);
        }
    }

    /** Counts its runs in a task, which it creates if necessary. The task's time is that of the last run. */
    record Count(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            int count = tx.get(Task.class, id).map(Task::reminders).orElse(0);
            tx.put(Task.class, id, new Task(tx.now(), count + 1));
            return true;
        }
    }

    /** Fails, after a write, until the task "repaired" exists. */
    record Fragile(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            new Count(id).run(tx);
            return tx.get(Task.class, "repaired").map(_ -> true).orElseThrow(() -> new IllegalStateException("broken"));
        }
    }

    private Reminders() {}

    static Entity<RecordCommand<Task>, ?> entity() {
        return Entity.of(Task.KEY, context -> new RecordBehavior<Task>(context) {});
    }

    static List<String> ids(int count) {
        return IntStream.range(0, count).mapToObj(number -> "t" + number).toList();
    }
}
