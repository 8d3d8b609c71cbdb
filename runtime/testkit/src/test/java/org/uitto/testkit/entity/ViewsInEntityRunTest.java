package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.ViewRow;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.testkit.Faults;

@Tag("thorough")
class ViewsInEntityRunTest {
    private static final EntityTypeKey<Push> KEY = EntityTypeKey.create(Push.class, "Stack");

    /** Changes the state that it gets. */
    private static final View<Items, Done> TOP =
            View.of(KEY, "top", 1, (_, items) -> List.of(View.row(Key.of(items.all.removeLast()))));

    private static final View<Items, Integer> SIZE =
            View.of(KEY, "size", 1, (id, items) -> List.of(View.row(Key.of(id), items.all.size())));

    record Push(int item, ActorRef<Integer> replyTo) implements KryoSerializable {}

    record Items(ArrayList<Integer> all) implements KryoSerializable {}

    private static final class Stack extends ReplicatedBehavior<Push, Integer, Items> {
        @Override
        protected Items emptyState() {
            return new Items(new ArrayList<>());
        }

        @Override
        protected CommandHandler<Push, Integer, Items> commandHandler() {
            return (_, push) -> Effect().persist(push.item).thenReply(push.replyTo, after -> after.all.size());
        }

        @Override
        protected EventHandler<Items, Integer> eventHandler() {
            return (items, item) -> {
                items.all.add(item);
                return items;
            };
        }
    }

    private static EntityTestKit kit() {
        return EntityTestKit.of(Entity.of(KEY, _ -> new Stack()).withViews(TOP, SIZE));
    }

    private static void pushAndCheck(EntityRun run) {
        for (int item = 1; item <= 6; item++) {
            int pushed = item;
            String id = item % 2 == 0 ? "even" : "odd";
            assertEquals((item + 1) / 2, run.<Push, Integer>ask(KEY, id, replyTo -> new Push(pushed, replyTo)));
        }
        assertEquals(
                List.of(Key.of(5), Key.of(6)),
                run.rows(TOP).stream().map(ViewRow::key).toList());
        assertEquals(List.of(3, 3), run.rows(SIZE).stream().map(ViewRow::value).toList());
    }

    @Test
    void aFunctionThatChangesItsStateAffectsNeitherTheEntityNorAnotherView() {
        kit().replay("1", run -> {
            pushAndCheck(run);
            assertEquals(1, run.await(run.query(TOP).after(5).count(Duration.ofSeconds(5))));
        });
    }

    @Test
    void rowsOutlastFaults() {
        kit().faults(Faults.random()).seeds(1, 2).check(ViewsInEntityRunTest::pushAndCheck);
    }
}
