package org.uitto.laboratory.workload;

import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.transactions.Pending;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** An entity whose requests hash its number for a chosen time, so that one client can offer many times the capacity. */
public final class HashEntity extends ReplicatedBehavior<HashEntity.Command, HashEntity.Hashed, Long> {
    /** The entity type. */
    public static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "HashEntity");

    /** A command. The reply is the hash. */
    public sealed interface Command extends KryoSerializable {}

    /** Replaces the number by its hash. */
    public record Update(int rounds, ActorRef<Long> replyTo) implements Command {}

    /** Changes nothing. */
    public record Peek(int rounds, ActorRef<Long> replyTo) implements Command {}

    /** The replicated event. */
    public record Hashed(long number) implements KryoSerializable {}

    /** Updates an entity. */
    public record UpdateCall(String id, int rounds) implements Procedure<Pending<Long>> {
        @Override
        public Pending<Long> run(Transaction tx) {
            return tx.write(tx.entityRefFor(KEY, id), replyTo -> new Update(rounds, replyTo));
        }
    }

    /** Reads an entity, and returns a result of this size. */
    public record PeekCall(String id, int resultBytes) implements Procedure<byte[]> {
        @Override
        public byte[] run(Transaction tx) {
            var _ = tx.<Command, Long>read(tx.entityRefFor(KEY, id), replyTo -> new Peek(0, replyTo));
            return new byte[resultBytes];
        }
    }

    private static long hash(long number, int rounds) {
        long hash = number;
        for (int i = 0; i < rounds; i++) {
            hash = (hash ^ (hash >>> 29)) * 0x9E3779B97F4A7C15L;
        }
        return hash;
    }

    @Override
    protected Long emptyState() {
        return 1L;
    }

    @Override
    protected CommandHandler<Command, Hashed, Long> commandHandler() {
        return (number, command) -> switch (command) {
            case Update(int rounds, ActorRef<Long> replyTo) ->
                Effect().persist(new Hashed(hash(number, rounds))).thenReply(replyTo, next -> next);
            case Peek(int rounds, ActorRef<Long> replyTo) -> Effect().reply(replyTo, hash(number, rounds));
        };
    }

    @Override
    protected EventHandler<Long, Hashed> eventHandler() {
        return (_, hashed) -> hashed.number();
    }
}
