package org.uitto.samples.moving;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SpawnProtocol;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The application before the migration: accounts with their events in an H2 database. */
final class FormerBank implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ActorSystem<SpawnProtocol.Command> system;

    FormerBank(Path folder) {
        this.system = ActorSystem.create(
                Behaviors.setup(_ -> SpawnProtocol.create()),
                "former",
                ConfigFactory.parseString("""
                                pekko.persistence.journal.plugin = jdbc-journal
                                pekko.loglevel = WARNING
                                """)
                        .withFallback(journal(folder))
                        .withFallback(ConfigFactory.load())
                        .resolve());
    }

    /** Returns the settings for reading the journal in {@code folder}. */
    static Config journal(Path folder) {
        return ConfigFactory.parseString("""
                        # Several actor systems share the file. Stopping one interrupts its threads, which closes H2's ordinary file channel.
                        uitto-h2.file = "retry:%s"
                        jdbc-read-journal.slick = ${jdbc-journal.slick}
                        pekko.actor.allow-java-serialization = on
                        uitto.log { journal = uitto.journal, snapshot-store = uitto.snapshot-store }
                        """.formatted(folder.resolve("former").toAbsolutePath()))
                .withFallback(ConfigFactory.parseFile(
                        Path.of("../config/journal-h2.conf").toFile()))
                .resolve();
    }

    /** Deposits to and withdraws from an account, with one event per amount. */
    CompletionStage<Done> pay(String id, List<Long> amounts) {
        return AskPattern.<SpawnProtocol.Command, ActorRef<FormerAccount.Pay>>ask(
                        system,
                        replyTo -> new SpawnProtocol.Spawn<>(new FormerAccount(id), "", Props.empty(), replyTo),
                        TIMEOUT,
                        system.scheduler())
                .thenCompose(account -> AskPattern.<FormerAccount.Pay, Done>ask(
                        account, replyTo -> new FormerAccount.Pay(amounts, replyTo), TIMEOUT, system.scheduler()));
    }

    @Override
    public void close() {
        system.terminate();
        system.getWhenTerminated()
                .toCompletableFuture()
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
    }
}
