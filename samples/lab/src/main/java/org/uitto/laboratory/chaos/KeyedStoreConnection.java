package org.uitto.laboratory.chaos;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.laboratory.workload.KeyEntities;
import org.uitto.samples.kv.KeyedStore;

/** Accesses the keyed store. */
final class KeyedStoreConnection implements StoreConnection {
    private final ActorSystem<?> system;
    private final Function<String, RecipientRef<KeyedStore.Command>> storeOfKey;
    private final Duration timeout;

    private KeyedStoreConnection(
            ActorSystem<?> system, Function<String, RecipientRef<KeyedStore.Command>> storeOfKey, Duration timeout) {
        this.system = system;
        this.storeOfKey = storeOfKey;
        this.timeout = timeout;
    }

    /** Connects to the single actor, with a reply {@code timeout}. */
    static StoreConnection toActor(ActorSystem<?> system, Duration timeout) {
        ActorRef<KeyedStore.Command> store = Raft.get(system).ref(KeyedStore.Command.class, KeyedStore.NAME);
        return new KeyedStoreConnection(system, _ -> store, timeout);
    }

    /** Connects to the entities, with a reply {@code timeout}. */
    static StoreConnection toEntities(ActorSystem<?> system, Duration timeout) {
        ClusterSharding sharding = ClusterSharding.get(system);
        return new KeyedStoreConnection(system, key -> sharding.entityRefFor(KeyEntities.TYPE, key), timeout);
    }

    @Override
    public StoreReply call(StoreOperation input) throws InterruptedException, ExecutionException, TimeoutException {
        String key = input.key();
        String value = input.value();
        return switch (input.verb()) {
            case GET ->
                StoreReply.found(this.<KeyedStore.Found>ask(key, replyTo -> new KeyedStore.Get(key, replyTo))
                        .value());
            case PUT -> done(key, replyTo -> new KeyedStore.Put(key, value, replyTo));
            case APPEND -> done(key, replyTo -> new KeyedStore.Append(key, value, replyTo));
            case DELETE -> done(key, replyTo -> new KeyedStore.Delete(key, replyTo));
            case CAS ->
                this.<KeyedStore.Swapped>ask(
                                        key,
                                        replyTo -> new KeyedStore.CompareAndSet(key, input.expected(), value, replyTo))
                                .swapped()
                        ? StoreReply.DONE
                        : StoreReply.NOT_SWAPPED;
        };
    }

    private StoreReply done(String key, Function<ActorRef<KeyedStore.Changed>, KeyedStore.Command> command)
            throws InterruptedException, ExecutionException, TimeoutException {
        ask(key, command);
        return StoreReply.DONE;
    }

    private <R> R ask(String key, Function<ActorRef<R>, KeyedStore.Command> command)
            throws InterruptedException, ExecutionException, TimeoutException {
        return AskPattern.<KeyedStore.Command, R>ask(storeOfKey.apply(key), command::apply, timeout, system.scheduler())
                .toCompletableFuture()
                .get(2 * timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
