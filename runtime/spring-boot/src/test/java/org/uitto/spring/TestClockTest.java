package org.uitto.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.test.annotation.DirtiesContext;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.testkit.entity.TestClock;

@Tag("thorough")
@Tag("acceptance")
@UittoTest(
        deleteEntities = true,
        classes = CounterApplication.class,
        webEnvironment = WebEnvironment.NONE,
        properties = "uitto.proxy.give-up-after=60s")
@DirtiesContext
class TestClockTest {
    record AddTen(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.<CounterApplication.Add, StatusReply<Integer>>write(
                    tx.entityRefFor(CounterApplication.KEY, id), replyTo -> new CounterApplication.Add(10, replyTo));
            return true;
        }
    }

    @Test
    void runsTheCallsThatBecomeDue(
            @Autowired TestClock clock,
            @Autowired Transactions transactions,
            @Autowired CounterApplication application) {
        transactions.run(tx -> {
            tx.schedule("bonus", tx.now().plus(Duration.ofDays(2)), new AddTen("a"));
            return true;
        });

        clock.advance(Duration.ofDays(1));
        assertEquals(1, application.add("a", 1, "first").toCompletableFuture().join());
        clock.advance(Duration.ofDays(1));
        assertEquals(12, application.add("a", 1, "second").toCompletableFuture().join());
    }
}
