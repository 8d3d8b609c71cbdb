package org.uitto.replicated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.internal.behavior.Rehearsal;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;

/** Tests common styles of {@code EventSourcedBehavior}, with only the imports and the superclass changed. */
// Each behavior would normally be in its own file. The replacement of Rehearsal is in a module above this one.
@SuppressWarnings("SameNameButDifferent")
class FromEventSourcedTest {
    /** Has a null empty state, one state class per lifecycle phase, and handlers with varying parameter lists. */
    private static final class Account extends ReplicatedBehavior<Account.Command, Account.Event, Account.State> {
        interface Command {}

        record Open(ActorRef<StatusReply<Done>> replyTo) implements Command {}

        record Deposit(long amount, ActorRef<StatusReply<Done>> replyTo) implements Command {}

        record Withdraw(long amount, ActorRef<StatusReply<Done>> replyTo) implements Command {}

        record Close(ActorRef<StatusReply<Done>> replyTo) implements Command {}

        interface Event {}

        enum Opened implements Event {
            INSTANCE
        }

        record Deposited(long amount) implements Event {}

        record Withdrawn(long amount) implements Event {}

        record Closed() implements Event {}

        interface State {}

        record OpenAccount(long balance) implements State {
            OpenAccount with(Deposited event) {
                return new OpenAccount(balance + event.amount());
            }

            OpenAccount with(Withdrawn event) {
                return new OpenAccount(balance - event.amount());
            }
        }

        record ClosedAccount() implements State {}

        @Override
        @SuppressWarnings("NullAway")
        public State emptyState() {
            return null;
        }

        @Override
        public CommandHandler<Command, Event, State> commandHandler() {
            CommandHandlerBuilder<Command, Event, State> builder = newCommandHandlerBuilder();

            builder.forNullState().onCommand(Open.class, this::open);

            builder.forStateType(OpenAccount.class)
                    .onCommand(Deposit.class, this::change)
                    .onCommand(Withdraw.class, this::change)
                    .onCommand(Close.class, this::close);

            builder.forStateType(ClosedAccount.class)
                    .onAnyCommand(() -> Effect().unhandled().thenNoReply());

            return builder.build();
        }

        private Effect<Event, State> open(Open command) {
            return Effect().persist(Opened.INSTANCE).thenReply(command.replyTo(), _ -> StatusReply.ack());
        }

        private Effect<Event, State> change(OpenAccount account, Deposit command) {
            return Effect()
                    .persist(new Deposited(command.amount()))
                    .thenReply(command.replyTo(), _ -> StatusReply.ack());
        }

        private Effect<Event, State> change(OpenAccount account, Withdraw command) {
            return account.balance() < command.amount()
                    ? Effect().reply(command.replyTo(), StatusReply.error("not enough money"))
                    : Effect()
                            .persist(new Withdrawn(command.amount()))
                            .thenReply(command.replyTo(), _ -> StatusReply.ack());
        }

        private Effect<Event, State> close(OpenAccount account, Close command) {
            return Effect().persist(new Closed()).thenReply(command.replyTo(), _ -> StatusReply.ack());
        }

        @Override
        public EventHandler<State, Event> eventHandler() {
            EventHandlerBuilder<State, Event> builder = newEventHandlerBuilder();

            builder.forNullState().onEvent(Opened.class, () -> new OpenAccount(0));

            builder.forStateType(OpenAccount.class)
                    .onEvent(Deposited.class, OpenAccount::with)
                    .onEvent(Withdrawn.class, OpenAccount::with)
                    .onEvent(Closed.class, _ -> new ClosedAccount());

            return builder.build();
        }
    }

    /** Has an optional state, with one builder per case, combined at the end. */
    private static final class Post extends ReplicatedBehavior<Post.Command, String, Optional<String>> {
        interface Command {}

        record Write(String text) implements Command {}

        record Append(String text) implements Command {}

        record Read(ActorRef<String> replyTo) implements Command {}

        private final CommandHandlerBuilder.ForState<Command, String, Optional<String>, Optional<String>> blank =
                newCommandHandlerBuilder()
                        .forState(text -> !text.isPresent())
                        .onCommand(Write.class, write -> Effect().persist(write.text()));

        private CommandHandlerBuilder.ForState<Command, String, Optional<String>, Optional<String>> written() {
            return newCommandHandlerBuilder()
                    .forState(Optional::isPresent)
                    .onCommand(Append.class, (_, more) -> Effect().persist(more.text()))
                    .onCommand(Read.class, (text, read) -> Effect().reply(read.replyTo(), text.get()));
        }

        @Override
        public Optional<String> emptyState() {
            return Optional.empty();
        }

        @Override
        public CommandHandler<Command, String, Optional<String>> commandHandler() {
            return blank.orElse(written())
                    .onCommand(
                            command -> command instanceof Write, _ -> Effect().unhandled())
                    .build();
        }

        @Override
        public EventHandler<Optional<String>, String> eventHandler() {
            return newEventHandlerBuilder()
                    .forState(text -> !text.isPresent())
                    .onEvent(String.class, Optional::of)
                    .orElse(newEventHandlerBuilder()
                            .forState(Optional::isPresent)
                            .onEvent(String.class, (text, more) -> text.map(before -> before + more)))
                    .build();
        }
    }

    /** Keeps the last five items. Its commands ignore the state, and its catch-all case needs no {@code build()}. */
    private static final class Recent extends ReplicatedBehavior<Object, Recent.Event, List<String>> {
        sealed interface Event {}

        record Added(String text) implements Event {}

        enum Cleared implements Event {
            INSTANCE
        }

        private final List<String> seen = new ArrayList<>();

        @Override
        protected List<String> emptyState() {
            return List.of();
        }

        @Override
        protected CommandHandler<Object, Event, List<String>> commandHandler() {
            return newCommandHandlerBuilder()
                    .forAnyState()
                    .onCommand(String.class, text -> Effect().persist(new Added(text)))
                    .onCommand(Integer.class, () -> Effect().persist(Cleared.INSTANCE))
                    .onAnyCommand(command -> Effect().none().thenRun(() -> seen.add(command.toString())));
        }

        @Override
        protected EventHandler<List<String>, Event> eventHandler() {
            return newEventHandlerBuilder()
                    .forAnyState()
                    .onEvent(Cleared.class, () -> List.of())
                    .onAnyEvent((state, event) -> {
                        List<String> all = new ArrayList<>(state);
                        all.add(((Added) event).text());
                        return List.copyOf(all.subList(Math.max(0, all.size() - 5), all.size()));
                    });
        }
    }

    /** Ported from a {@code DurableStateBehavior}: the event is the new state. */
    private static final class Tally extends ReplicatedBehavior<Integer, Integer, Integer> {
        @Override
        protected Integer emptyState() {
            return 0;
        }

        @Override
        protected CommandHandler<Integer, Integer, Integer> commandHandler() {
            return (state, more) -> Effect().persist(state + more);
        }

        @Override
        protected EventHandler<Integer, Integer> eventHandler() {
            return (_, next) -> next;
        }
    }

    private static <C, E, S> S after(Rehearsal<C, E, S> rehearsal, List<? extends C> commands) {
        S state = rehearsal.emptyState();
        for (C command : commands) {
            state = rehearsal.handle(state, command).state();
        }
        return state;
    }

    @Test
    void supportsANullEmptyStateAndStateTypes() {
        Rehearsal<Account.Command, Account.Event, Account.State> account = Rehearsal.of(new Account());
        Account.State open = after(
                account,
                List.of(
                        new Account.Open(Rehearsal.asker()),
                        new Account.Deposit(7, Rehearsal.asker()),
                        new Account.Withdraw(3, Rehearsal.asker())));

        assertEquals(new Account.OpenAccount(4), open);
        assertEquals(
                StatusReply.error("not enough money"),
                account.handle(open, new Account.Withdraw(5, Rehearsal.asker())).reply());
        Account.State closed =
                account.handle(open, new Account.Close(Rehearsal.asker())).state();
        assertEquals(new Account.ClosedAccount(), closed);
        assertEquals(
                List.of(),
                account.handle(closed, new Account.Deposit(1, Rehearsal.asker()))
                        .events());
        assertThrows(
                IllegalArgumentException.class,
                () -> account.handle(account.emptyState(), new Account.Deposit(1, Rehearsal.asker())),
                "null matches no state type");
    }

    @Test
    void combinedBuildersAreTriedInOrder() {
        Rehearsal<Post.Command, String, Optional<String>> post = Rehearsal.of(new Post());
        Optional<String> written =
                after(post, List.of(new Post.Write("a"), new Post.Append("b"), new Post.Write("forgotten")));

        assertEquals(Optional.of("ab"), written);
        assertEquals(
                "ab", post.handle(written, new Post.Read(Rehearsal.asker())).reply());
        assertThrows(
                IllegalArgumentException.class, () -> post.handle(post.emptyState(), new Post.Append("too early")));
    }

    @Test
    void aCatchAllCaseNeedsNoBuildCall() {
        Rehearsal<Object, Recent.Event, List<String>> recent = Rehearsal.of(new Recent());

        assertEquals(List.of("b", "c", "d", "e", "f"), after(recent, List.of("a", "b", "c", "d", "e", "f", 'x')));
        assertEquals(List.of("g"), after(recent, List.of("a", 0, "g")));
    }

    @Test
    void aStateCanBeItsOwnEvent() {
        assertEquals(6, after(Rehearsal.of(new Tally()), List.of(1, 2, 3)));
    }

    @Test
    void combinedCasesKeepTheirStatePredicates() {
        CommandHandlerBuilder<String, String, Number> builder = new CommandHandlerBuilder<>();
        EffectFactory<String, Number> effects = new EffectFactory<>();
        var any = builder.forNonNullState().onCommand(String.class, () -> effects.persist("any"));
        var small = builder.forState(Integer.class, number -> number < 10)
                .onCommand("x"::equals, (number, _) -> effects.persist("small " + number));

        assertEquals(List.of("any"), builder.build().apply(1, "x").events(), "the first matching case wins");
        CommandHandler<String, String, Number> both = small.orElse(any).build();
        assertEquals(List.of("small 1"), both.apply(1, "x").events());
        assertEquals(List.of("any"), both.apply(10, "x").events());
        assertEquals(List.of("any"), both.apply(1.0, "x").events());
        assertEquals(List.of("any"), both.apply(1, "y").events());
    }

    @Test
    void aCallbackMayDeclareAStateSubtype() {
        List<Object> seen = new ArrayList<>();
        Effect<String, Number> effect = new EffectFactory<String, Number>()
                .none()
                .thenRun((Integer number) -> seen.add(number + 1))
                .thenRun(number -> seen.add(number.longValue()))
                .thenRun(seen::add);
        List<PostCommitSideEffect<Number>> steps = effect.steps();

        steps.forEach(
                step -> ((PostCommitSideEffect.Run<Number>) step).callback().accept(1));

        assertEquals(List.of(2, 1L, 1), seen);
        assertThrows(
                ClassCastException.class,
                () -> ((PostCommitSideEffect.Run<Number>) steps.getFirst())
                        .callback()
                        .accept(1.0));
    }
}
