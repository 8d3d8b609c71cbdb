package org.uitto.laboratory.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.laboratory.demo.Browser;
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
        while (results.toJson().get("transfers").asLong() < target) {
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }

    @Test
    void everyAuditMatchesTheDepositsAndThePageShowsIt() throws Exception {
        try (BankRun run = new BankRun(results, true)) {
            WebAddress page = run.open();
            for (int i = 0; i < KILLS; i++) {
                awaitTransfers();
                run.killLeader();
            }
            run.moveNodes();
            awaitTransfers();
            run.finish();

            assertTrue(results.isOk(), results::verdict);
            assertTrue(results.verdict().startsWith("verdict: ok money=200000 "), results::verdict);
            assertTrue(results.toJson().get("moves").asInt() >= 3, results::verdict);
            checkPage(page);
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
