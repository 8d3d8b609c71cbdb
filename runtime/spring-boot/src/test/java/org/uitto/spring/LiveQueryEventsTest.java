package org.uitto.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.time.Duration;
import java.util.Iterator;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.config.EnableWebFlux;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;

/** A controller returns a live query as server-sent events. */
@Tag("thorough")
class LiveQueryEventsTest {
    private static final EntityTypeKey<RecordCommand<Topic>> TOPIC = RecordBehavior.typeKey("Topic");

    record Topic(int votes) implements KryoSerializable {}

    record TopicOf(String id) implements Procedure<Topic> {
        @Override
        public Topic run(Transaction tx) {
            return tx.get(TOPIC, id).orElse(new Topic(0));
        }
    }

    record Vote(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.put(TOPIC, id, new Topic(new TopicOf(id).run(tx).votes + 1));
            return true;
        }
    }

    @RestController
    static class Topics {
        private final Transactions transactions;

        Topics(Transactions transactions) {
            this.transactions = transactions;
        }

        @Bean
        static Entity<RecordCommand<Topic>, ?> topicType() {
            return Entity.of(TOPIC, context -> new RecordBehavior<Topic>(context) {});
        }

        @GetMapping(path = "/topics/{id}", produces = "text/event-stream")
        Source<Topic, ?> topic(@PathVariable String id) {
            return transactions.watch(new TopicOf(id));
        }

        @GetMapping(path = "/topics/{id}/events", produces = "text/event-stream")
        Source<ServerSentEvent<Topic>, ?> events(@PathVariable String id) {
            var heartbeat = ServerSentEvent.<Topic>builder().comment("").build();
            return transactions
                    .watch(new TopicOf(id))
                    .map(topic -> ServerSentEvent.builder(topic).build())
                    .keepAlive(Duration.ofSeconds(15), () -> heartbeat);
        }
    }

    @EnableAutoConfiguration
    static class Mvc {}

    @EnableWebFlux
    @ImportAutoConfiguration(UittoAutoConfiguration.class)
    static class WebFlux {}

    private static ConfigurableApplicationContext start(Class<?> application, WebApplicationType type) {
        return new SpringApplicationBuilder(application, Topics.class, TemporaryNodeSettings.class)
                .web(type)
                .run(
                        "--server.port=0",
                        "--server.address=127.0.0.1",
                        "--uitto.proxy.give-up-after=60s",
                        "--spring.lifecycle.timeout-per-shutdown-phase=1h");
    }

    private static void vote(ConfigurableApplicationContext context) {
        context.getBean(Transactions.class).blocking().call(new Vote("a"));
    }

    private static Iterator<String> dataOf(ConfigurableApplicationContext context, String path) throws IOException {
        String port = context.getEnvironment().getRequiredProperty("local.server.port");
        var body = URI.create("http://127.0.0.1:" + port + path).toURL().openStream();
        return new BufferedReader(new InputStreamReader(body, UTF_8))
                .lines()
                .filter(line -> line.startsWith("data:"))
                .iterator();
    }

    @Test
    void mvcSendsEachResultAndDoesNotWaitForTheStreamAtItsShutdown() throws IOException {
        Iterator<String> plain;
        try (ConfigurableApplicationContext context = start(Mvc.class, WebApplicationType.SERVLET)) {
            plain = dataOf(context, "/topics/a");
            Iterator<String> events = dataOf(context, "/topics/a/events");
            assertEquals("data: {\"votes\":0}", plain.next());
            assertEquals("data: {\"votes\":0}", events.next());
            vote(context);
            assertEquals("data: {\"votes\":1}", plain.next());
            assertEquals("data: {\"votes\":1}", events.next());
        }
        assertFalse(plain.hasNext());
    }

    @Test
    void webFluxSendsEachResult() {
        try (ConfigurableApplicationContext context = start(WebFlux.class, WebApplicationType.NONE)) {
            Iterator<Topic> topics = WebTestClient.bindToApplicationContext(context)
                    .configureClient()
                    .responseTimeout(Duration.ofMinutes(1))
                    .build()
                    .get()
                    .uri("/topics/a")
                    .exchange()
                    .returnResult(Topic.class)
                    .getResponseBody()
                    .toIterable()
                    .iterator();
            assertEquals(new Topic(0), topics.next());
            vote(context);
            assertEquals(new Topic(1), topics.next());
        }
    }
}
