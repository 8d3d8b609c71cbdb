package org.uitto.testkit.entity;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;
import org.uitto.testkit.SeededRandom;

/** Types with and without views, and a live query for each kind of read. */
final class Boards {
    static final int SIZE = 4;

    static final EntityTypeKey<RecordCommand<Card>> CARD = RecordBehavior.typeKey("Card");
    static final EntityTypeKey<RecordCommand<Label>> LABEL = RecordBehavior.typeKey("Label");
    static final EntityTypeKey<Command> COUNTER = EntityTypeKey.create(Command.class, "Counter");

    static final View<Card, String> BY_BOARD =
            View.of(CARD, "by-board", 1, (_, card) -> List.of(View.row(Key.of(card.board, card.rank), card.slug)));

    static final Unique<Card> SLUG = Unique.of(CARD, "slug", 1, card -> Optional.of(Key.of(card.slug)));

    record Card(int board, int rank, String slug) implements KryoSerializable {}

    record Label(int version, String text) implements KryoSerializable {}

    sealed interface Command extends KryoSerializable {}

    record Add(int amount) implements Command {}

    /** Adds to another counter, by a durable message. */
    record Forward(String to) implements Command {}

    /** Makes a timer add to the counter. */
    record Arm() implements Command {}

    record Get(ActorRef<Integer> replyTo) implements Command {}

    record Added(int amount, boolean arms) implements KryoSerializable {}

    record Total(int value, boolean isArmed) implements KryoSerializable {}

    private static final class Counter extends ReplicatedBehavior<Command, Added, Total> {
        @Override
        protected Total emptyState() {
            return new Total(0, false);
        }

        @Override
        protected CommandHandler<Command, Added, Total> commandHandler() {
            return (total, command) -> switch (command) {
                case Add add -> Effect().persist(new Added(add.amount, false));
                case Forward forward -> Effect().none().thenSend(COUNTER, forward.to, new Add(10));
                case Arm _ -> Effect().persist(new Added(0, true));
                case Get get -> Effect().reply(get.replyTo, total.value);
            };
        }

        @Override
        protected EventHandler<Total, Added> eventHandler() {
            return (total, added) -> new Total(total.value + added.amount, added.arms);
        }

        @Override
        protected Timers<Command> timers(Total total) {
            return total.isArmed
                    ? Timers.<Command>none().every("add", Duration.ofMillis(300), new Add(100))
                    : Timers.none();
        }
    }

    enum Kind implements KryoSerializable {
        GET,
        GET_WITHOUT_VIEWS,
        LIST,
        FIRST,
        LAST,
        BOUNDS,
        PREFIXES,
        COUNT,
        PAGE,
        SECOND_PAGE,
        ALL,
        FIND,
        READ,
        STREAM,
        STREAM_ROWS,
        JOIN
    }

    record Query(Kind kind, int number) implements Procedure<String> {
        @Override
        public String run(Transaction tx) {
            ViewQuery<String> board = tx.query(BY_BOARD).prefix(number);
            String id = "id" + number;
            Object result = switch (kind) {
                case GET -> tx.get(CARD, id);
                case GET_WITHOUT_VIEWS -> tx.get(LABEL, id);
                case LIST -> tx.list(board);
                case FIRST -> tx.rows(board, 1);
                case LAST -> tx.rows(board.descending(), 1);
                case BOUNDS -> tx.rows(board.after(0).to(2));
                case PREFIXES -> tx.rows(tx.query(BY_BOARD).prefixes(List.of(Key.of(number), Key.of(number + 2))), 2);
                case COUNT -> tx.count(board);
                case PAGE -> tx.page(board, 1, Optional.empty());
                case SECOND_PAGE ->
                    tx.page(CARD, board, 1, tx.page(board, 1, Optional.empty()).next());
                case ALL -> tx.all(LABEL).keySet();
                case FIND -> tx.find(SLUG, Key.of("slug" + number));
                case READ -> tx.<Command, Integer>read(tx.entityRefFor(COUNTER, id), Get::new);
                case STREAM ->
                    tx.get(LABEL, id) + " "
                            + tx.stream(CARD)
                                    .mapToInt(card -> card.getValue().rank)
                                    .sum();
                case STREAM_ROWS -> tx.streamRows(board).toList();
                case JOIN -> tx.get(CARD, id).flatMap(card -> tx.get(LABEL, "id" + card.board));
            };
            return result.toString();
        }
    }

    /** Skips a step depending on the results so far, so that its read set changes with the data. */
    record Program(List<Query> steps) implements Procedure<String> {
        @Override
        public String run(Transaction tx) {
            String result = "";
            for (Query step : steps) {
                result += result.hashCode() % 3 == 1 ? "skipped" : step.run(tx);
            }
            return result;
        }
    }

    /** Returns two versions that each {@link Bump} raises together. */
    record Versions() implements Procedure<List<Integer>> {
        @Override
        public List<Integer> run(Transaction tx) {
            return List.of(
                    tx.get(LABEL, "version").map(Label::version).orElse(0),
                    tx.get(CARD, "version").map(Card::rank).orElse(0));
        }
    }

    record Bump() implements Procedure<Integer> {
        @Override
        public Integer run(Transaction tx) {
            int version = new Versions().run(tx).getFirst() + 1;
            tx.put(LABEL, "version", new Label(version, ""));
            tx.put(CARD, "version", new Card(-1, version, "version"));
            return version;
        }
    }

    /** Does nothing if another card has the slug. */
    record PutCard(String id, Card card) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            boolean isFree = tx.all(CARD).values().stream().noneMatch(other -> other.slug.equals(card.slug));
            if (isFree) {
                tx.put(CARD, id, card);
            }
            return isFree;
        }
    }

    record PutLabel(String id, Label label) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.put(LABEL, id, label);
            return true;
        }
    }

    /** Deletes a label, and the cards of its board. */
    record DeleteBoard(int board) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.list(tx.query(BY_BOARD).prefix(board)).keySet().forEach(id -> tx.delete(CARD, id));
            return tx.delete(LABEL, "id" + board);
        }
    }

    record Tell(String id, Command command) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            var _ = tx.tell(tx.entityRefFor(COUNTER, id), command);
            return true;
        }
    }

    private Boards() {}

    static List<Entity<?, ?>> entities() {
        return List.of(
                Entity.of(CARD, context -> new RecordBehavior<Card>(context) {})
                        .withViews(BY_BOARD)
                        .withUnique(SLUG),
                Entity.of(LABEL, context -> new RecordBehavior<Label>(context) {}),
                Entity.of(COUNTER, _ -> new Counter()));
    }

    /** Returns a query of each kind, and random programs of them. */
    static List<Procedure<String>> procedures(SeededRandom random) {
        List<Procedure<String>> all = new ArrayList<>();
        Stream.of(Kind.values()).forEach(kind -> all.add(new Query(kind, 0)));
        for (int i = 0; i < 12; i++) {
            // A procedure that streams cannot use a handler.
            var excluded = i % 2 == 0 ? Set.of(Kind.STREAM, Kind.STREAM_ROWS) : Set.of(Kind.FIND, Kind.READ);
            List<Kind> kinds = Stream.of(Kind.values())
                    .filter(kind -> !excluded.contains(kind))
                    .toList();
            all.add(new Program(Stream.generate(() ->
                            new Query(kinds.get((int) random.between(0, kinds.size() - 1)), (int) random.between(0, 2)))
                    .limit(3)
                    .toList()));
        }
        return all;
    }
}
