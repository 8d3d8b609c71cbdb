package org.uitto.laboratory.bench;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.Raft;
import org.uitto.laboratory.workload.AppendLog;

/** The requests that append one random payload to append logs, round-robin. Thread-safe. */
final class LedgerWrites implements Supplier<CompletionStage<AppendLog.Total>> {
    private final ActorSystem<?> client;
    private final List<ActorRef<AppendLog.Command>> ledgers;
    private final Duration timeout;
    private final byte[] payload = new byte[EntityWorkload.PAYLOAD_BYTES];
    private final AtomicInteger next = new AtomicInteger();

    /** Writes to the only append log of the nodes. */
    LedgerWrites(ActorSystem<?> client, Duration timeout) {
        this(client, List.of(Raft.get(client).ref(AppendLog.Command.class, AppendLog.NAME)), timeout);
    }

    LedgerWrites(ActorSystem<?> client, List<ActorRef<AppendLog.Command>> ledgers, Duration timeout) {
        this.client = client;
        this.ledgers = ledgers;
        this.timeout = timeout;
        ThreadLocalRandom.current().nextBytes(payload);
    }

    @Override
    public CompletionStage<AppendLog.Total> get() {
        ActorRef<AppendLog.Command> ledger = ledgers.get(Math.floorMod(next.getAndIncrement(), ledgers.size()));
        return AskPattern.ask(ledger, replyTo -> new AppendLog.Append(payload, replyTo), timeout, client.scheduler());
    }
}
