package org.uitto.samples.moving;

import java.io.Serializable;
import java.util.List;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.uitto.samples.accounts.Account;

/** The account as a Pekko Persistence behavior, before the migration. It stops after each command. */
final class FormerAccount extends EventSourcedBehavior<FormerAccount.Pay, Object, Long> {
    /** Deposits and withdraws, with one event per amount. */
    record Pay(List<Long> amounts, ActorRef<Done> replyTo) {}

    /** The deposit event from before {@link Account.Paid} existed. */
    record Deposited(long amount) implements Serializable {}

    FormerAccount(String id) {
        super(PersistenceId.of("Account", id));
    }

    @Override
    public Long emptyState() {
        return 0L;
    }

    @Override
    public CommandHandler<Pay, Object, Long> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(
                        Pay.class,
                        (_, pay) -> Effect()
                                .persist(pay.amounts().stream()
                                        .map(FormerAccount::event)
                                        .toList())
                                .thenStop()
                                .thenReply(pay.replyTo(), _ -> Done.getInstance()))
                .build();
    }

    private static Object event(long amount) {
        return amount > 0 ? new Deposited(amount) : new Account.Paid(amount);
    }

    @Override
    public EventHandler<Long, Object> eventHandler() {
        return newEventHandlerBuilder()
                .forAnyState()
                .onEvent(Deposited.class, (balance, deposited) -> balance + deposited.amount())
                .onEvent(Account.Paid.class, (balance, paid) -> balance + paid.amount())
                .build();
    }
}
