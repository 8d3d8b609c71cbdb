package org.uitto.spring;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;

/** An application with one entity type. */
@EnableAutoConfiguration
@RestController
class CounterApplication {
    static final EntityTypeKey<Add> KEY = EntityTypeKey.create(Add.class, "Counter");
    static final Duration TIMEOUT = Duration.ofSeconds(25);

    final InMemorySpanExporter spans = InMemorySpanExporter.create();
    final CompletableFuture<Boolean> slowRequestStarted = new CompletableFuture<>();
    final CompletableFuture<Boolean> slowRequestReleased = new CompletableFuture<>();
    private final ClusterSharding sharding;

    record Add(int amount, ActorRef<StatusReply<Integer>> replyTo) implements KryoSerializable {}

    /** Refuses 0, throws for -1, and does not reply to -2. */
    @KeepEvents(false)
    static final class Counter extends ReplicatedBehavior<Add, Integer, Integer> {
        @Override
        protected Integer emptyState() {
            return 0;
        }

        @Override
        protected CommandHandler<Add, Integer, Integer> commandHandler() {
            return (_, add) -> switch (add.amount()) {
                case 0 -> Effect().reply(add.replyTo(), StatusReply.error("Nothing to add"));
                case -1 -> throw new IllegalStateException("secret");
                case -2 -> Effect().none();
                default -> Effect().persist(add.amount()).thenReply(add.replyTo(), StatusReply::success);
            };
        }

        @Override
        protected EventHandler<Integer, Integer> eventHandler() {
            return Integer::sum;
        }
    }

    CounterApplication(ClusterSharding sharding) {
        this.sharding = sharding;
    }

    @Bean
    static Entity<Add, ?> counters() {
        return Entity.of(KEY, _ -> new Counter());
    }

    @Bean
    OpenTelemetry openTelemetry() {
        return OpenTelemetrySdk.builder()
                .setTracerProvider(SdkTracerProvider.builder()
                        .addSpanProcessor(SimpleSpanProcessor.create(spans))
                        .build())
                .build();
    }

    @PostMapping("/counters/{id}")
    CompletionStage<Integer> add(@PathVariable String id, @RequestParam int amount, @RequestParam String key) {
        return sharding.entityRefFor(KEY, id)
                .withIdempotencyKey(key)
                .askWithStatus(replyTo -> new Add(amount, replyTo), amount == -2 ? Duration.ofMillis(1) : TIMEOUT);
    }

    @PostMapping("/slow")
    int addSlowly() {
        slowRequestStarted.complete(true);
        slowRequestReleased.join();
        return add("slow", 1, "slow").toCompletableFuture().join();
    }

    /** Returns the status and the body of the response. */
    static String request(ApplicationContext context, String method, String path) throws IOException {
        String port = context.getEnvironment().getRequiredProperty("local.server.port");
        var connection = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        connection.setRequestMethod(method);
        connection.setRequestProperty("Accept", "application/json");
        int status = connection.getResponseCode();
        try (var body =
                Objects.requireNonNull(status < 400 ? connection.getInputStream() : connection.getErrorStream())) {
            return status + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
