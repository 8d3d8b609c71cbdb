package org.uitto.laboratory.chaos;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.Raft;
import org.uitto.samples.kv.KeyedStore;

/** Accesses the keyed store. */
final class KeyedStoreConnection implements StoreConnection {
    private final ActorSystem<?> system;
    private final ActorRef<KeyedStore.Command> store;
    private final Duration timeout;

    /** @param timeout the reply timeout */
    KeyedStoreConnection(ActorSystem<?> system, Duration timeout) {
        this.system = system;
        this.store = Raft.get(system).ref(KeyedStore.Command.class, KeyedStore.NAME);
        this.timeout = timeout;
    }

    @Override
    public StoreReply call(StoreOperation input) throws InterruptedException, ExecutionException, TimeoutException {
        String key = input.key();
        String value = input.value();
        return switch (input.verb()) {
            case GET ->
                StoreReply.found(this.<KeyedStore.Found>ask(replyTo -> new KeyedStore.Get(key, replyTo))
                        .value());
            case PUT -> done(replyTo -> new KeyedStore.Put(key, value, replyTo));
            case APPEND -> done(replyTo -> new KeyedStore.Append(key, value, replyTo));
            case DELETE -> done(replyTo -> new KeyedStore.Delete(key, replyTo));
            case CAS ->
                this.<KeyedStore.Swapped>ask(
                                        replyTo -> new KeyedStore.CompareAndSet(key, input.expected(), value, replyTo))
                                .swapped()
                        ? StoreReply.DONE
                        : StoreReply.NOT_SWAPPED;
        };
    }

    private StoreReply done(Function<ActorRef<KeyedStore.Changed>, KeyedStore.Command> command)
            throws InterruptedException, ExecutionException, TimeoutException {
        ask(command);
        return StoreReply.DONE;
    }

    private <R> R ask(Function<ActorRef<R>, KeyedStore.Command> command)
            throws InterruptedException, ExecutionException, TimeoutException {
        return AskPattern.<KeyedStore.Command, R>ask(store, command::apply, timeout, system.scheduler())
                .toCompletableFuture()
                .get(2 * timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
