package org.uitto.laboratory.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.uitto.internal.testing.Waiting.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.laboratory.demo.Browser;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.tools.web.WebAddress;

/**
 * The total balance is conserved while leaders are killed and nodes join and leave. Uses real nodes, disks and a
 * browser.
 */
@Tag("long")
@Timeout(900)
class BankTest {
    private static final int ACCOUNTS = 200;
    private static final int KILLS = 4;
    private static final int TRANSFERS_BETWEEN = 300;

    private final BankResults results = new BankResults(ACCOUNTS, System.out::println);

    /** Bounded only by the test's timeout. */
    private void awaitTransfers() {
        long target = results.toJson().get("transfers").asLong() + TRANSFERS_BETWEEN;
        await().until(() -> results.toJson().get("transfers").asLong() >= target);
    }

    @Test
    void everyAuditMatchesTheDepositsAndThePageShowsIt() throws Exception {
        BankRun.Plan plan = new BankRun.Plan(Duration.ZERO, Duration.ZERO, true);
        try (Run nodes = new Run(BankRun.newCluster(plan), results::note)) {
            nodes.cluster().startAll();
            BankRun run = new BankRun(nodes, plan, results);
            run.startWorkload();
            for (int i = 0; i < KILLS; i++) {
                awaitTransfers();
                run.killLeader();
            }
            run.moveNodes();
            awaitTransfers();
            run.check();

            assertTrue(results.verdict().isOk(), results.verdict()::toString);
            assertTrue(
                    results.verdict().toString().startsWith("verdict: ok money=200000 "), results.verdict()::toString);
            assertTrue(results.toJson().get("moves").asInt() >= 3, results.verdict()::toString);
            checkPage(run.page);
        }
    }

    private void checkPage(WebAddress page) throws IOException {
        Optional<String> whyNoBrowser = Browser.unavailableReason();
        assumeTrue(whyNoBrowser.isEmpty(), () -> whyNoBrowser.orElse(""));
        try (Browser browser = Browser.start()) {
            browser.openWhenServed(page.url());
            browser.await("document.getElementById('summary').dataset.state == 'good'");
            assertEquals("200,000", browser.text("document.getElementById('money').textContent"));
            assertEquals("" + KILLS, browser.text("document.getElementById('kills').textContent"));
            assertEquals(ACCOUNTS, browser.number("document.getElementById('accounts').children.length"));
            assertTrue(browser.text("document.getElementById('events').textContent")
                    .contains("node a has left"));
            String pictures = System.getProperty("uitto.pictures", "");
            if (!pictures.isEmpty()) {
                browser.screenshot(Path.of("..").resolve(pictures).resolve("bank-light.png"), 1180, 860);
            }

            results.counted(List.of(1L));

            browser.await(
                    "document.getElementById('summary').textContent.includes('found a total of 1, but 200000 were deposited')");
            assertEquals(List.of(), browser.errors());
        }
    }
}
