package org.uitto.samples;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.ClusterSharding;
import org.uitto.laboratory.demo.Browser;
import org.uitto.samples.ConsoleNode.Add;
import org.uitto.samples.ConsoleNode.Added;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;

/** Measures the time until a browser shows each page of the console, for one node. The arguments are uitto-cli.jar, and the numbers of entities and groups. */
public final class ConsoleBenchmark {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int IN_FLIGHT = 5_000;

    /** A page, with a text that shows that its data has arrived. */
    private record Page(String path, String text) {}

    private static final List<Page> PAGES = List.of(
            new Page("/", "1 of 1"),
            new Page("/types", "Stock"),
            new Page("/ids?type=Cart", "Next page"),
            new Page("/entity?type=Cart&id=cart-77", "totalCents: 77"),
            new Page("/entity?type=Cart&id=cart-77&events=on", "Added"),
            new Page("/views", "Ready"),
            new Page("/query?type=Cart&view=items-by-customer", "Next page"),
            new Page("/query?type=Cart&view=items-by-customer&prefix=customer-7", "cart-77"),
            new Page("/messages", "parked"));

    private ConsoleBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        Path folder = Files.createTempDirectory("uitto-console");
        Path config = Files.writeString(folder.resolve("node.conf"), """
                include required(classpath("uitto.conf"))
                uitto { node = a, members.a = "127.0.0.1:%s", data-directory = "%s/data", system-name = uitto }
                uitto { events.keep = all, proxy.give-up-after = 110 s }
                pekko.loglevel = WARNING
                """.formatted(LoopbackPorts.one(), folder));
        ActorSystem<Void> node = ConsoleNode.start(config, Integer.parseInt(arguments[2]));
        try {
            populate(ClusterSharding.get(node), Integer.parseInt(arguments[1]));
            measure(arguments[0], config);
        } finally {
            ActorSystems.stop(node);
            try (Stream<Path> files = Files.walk(folder)) {
                files.sorted(Comparator.reverseOrder())
                        .forEach(file -> file.toFile().delete());
            }
        }
    }

    private static void populate(ClusterSharding sharding, int count) {
        for (int first = 0; first < count; first += IN_FLIGHT) {
            IntStream.range(first, Math.min(count, first + IN_FLIGHT))
                    .mapToObj(i -> sharding.entityRefFor(ConsoleNode.CART, "cart-" + i)
                            .<Done>ask(replyTo -> new Add(new Added("customer-" + i / 10, "Tea", i), replyTo), TIMEOUT)
                            .toCompletableFuture())
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static void measure(String jar, Path config) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process console = new ProcessBuilder(java, "-jar", jar, "console", "--config", config.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (Browser browser = Browser.start()) {
            String[] link = console.inputReader(UTF_8).readLine().split("/#", 2);
            for (int round = 1; round <= 3; round++) {
                for (Page page : PAGES) {
                    boolean isFirst = round == 1 && page.equals(PAGES.getFirst());
                    long startNanos = System.nanoTime();
                    browser.openWhenServed(link[0] + page.path() + (isFirst ? "#" + link[1] : ""));
                    browser.await("document.querySelector('main:not(:has([aria-busy]))').innerText.includes('"
                            + page.text() + "')");
                    System.out.printf(
                            "round %d: %5d ms, slowest request %5s ms, %s%n",
                            round,
                            (System.nanoTime() - startNanos) / 1_000_000,
                            browser.text(
                                    "Math.round(Math.max(...performance.getEntriesByType('resource').map(each => each.duration)))"),
                            page.path());
                    if (browser.number("document.querySelectorAll('main .error').length") > 0) {
                        throw new IllegalStateException(browser.text("document.body.innerText"));
                    }
                }
            }
        } finally {
            console.destroyForcibly().waitFor();
        }
    }
}
