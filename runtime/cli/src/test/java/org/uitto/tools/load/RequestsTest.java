package org.uitto.tools.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.PrintWriter;
import java.io.Writer;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.uitto.platform.Platform;
import org.uitto.tools.sql.SqlFailure;
import org.uitto.tools.terminal.ProgressBar;

class RequestsTest {
    private Duration elapsed = Duration.ZERO;

    @Test
    void aLoadStopsAfterAnOutageOfOneMinuteAndNamesTheLine() {
        Platform clock = (Platform) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Platform.class}, (_, method, arguments) -> {
                    elapsed = method.getName().equals("sleep") ? elapsed.plus((Duration) arguments[0]) : elapsed;
                    return elapsed.toNanos();
                });
        Requests requests = new Requests(clock, new ProgressBar(new PrintWriter(Writer.nullWriter())));
        List<Long> stored = new ArrayList<>();

        SqlFailure failure = assertThrows(
                SqlFailure.class,
                () -> requests.<Row, Long>pipeline(
                        "Writing",
                        List.of(List.of(new Row(2, "a", "")), List.of(new Row(3, "b", ""))),
                        row -> row,
                        batch -> batch.getFirst().line() == 2
                                ? CompletableFuture.completedFuture(2L)
                                : CompletableFuture.failedFuture(new TimeoutException("no leader")),
                        (_, line) -> stored.add(line)));

        assertEquals("The load has stopped at line 3: no leader", failure.getMessage());
        assertEquals(List.of(2L), stored);
        assertEquals(60, elapsed.toSeconds());
    }
}
