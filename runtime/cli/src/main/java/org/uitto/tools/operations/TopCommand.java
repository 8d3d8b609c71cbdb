package org.uitto.tools.operations;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.IntConsumer;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.terminal.FullScreen;
import org.uitto.tools.terminal.ScreenLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code top}: a live, full-screen view of a cluster. */
@Command(
        name = "top",
        description =
                "Shows a live view of a running cluster until q is pressed: its problems, its nodes, and its groups with their write rate and the lag of the slowest follower. Without a terminal it prints the view once. Exits with 0 if the cluster was healthy in the last view, otherwise with 1.")
public final class TopCommand implements Callable<Integer> {
    private static final int QUIT = 'q';

    /** A pseudo key: the terminal has been closed. */
    private static final int CLOSED = -1;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = "--interval",
            defaultValue = "1",
            paramLabel = "SECONDS",
            description = "The refresh interval. Default: ${DEFAULT-VALUE} s.")
    private double intervalSeconds = 1;

    /** The source of key presses. */
    interface Keyboard {
        /** Returns the next key; -1 at the end of the input. */
        int next() throws IOException;
    }

    /** An input of the main loop: a new sample, a key press, or a failure of the poller. */
    private sealed interface Event {
        record Sampled(TopScreen frame) implements Event {}

        record Pressed(int key) implements Event {}

        record Failed(RuntimeException failure) implements Event {}
    }

    /** Called by picocli. */
    public TopCommand() {}

    @Override
    public Integer call() {
        Duration interval = cluster.seconds("--interval", intervalSeconds);
        return cluster.withClient(raft -> {
            TopPoller poller = new TopPoller(ClusterStatusQuery.of(raft), cluster.timeout(), interval);
            Optional<FullScreen> terminal = FullScreen.open(spec.commandLine().getOut());
            if (terminal.isEmpty()) {
                poller.next(); // The write rate needs two samples.
                TopScreen frame = poller.next();
                frame.allLines().forEach(line -> spec.commandLine().getOut().println(line.text()));
                return exitCode(Optional.of(frame));
            }
            try (FullScreen screen = terminal.get()) {
                return show(screen, poller);
            }
        });
    }

    /**
     * Returns the exit code.
     *
     * @param last the last view; empty if no poll has completed
     */
    static int exitCode(Optional<TopScreen> last) {
        return last.filter(frame -> frame.problems().isEmpty()).isPresent() ? ExitCode.OK : ExitCode.FAILED;
    }

    private static int show(FullScreen screen, TopPoller poller) {
        BlockingQueue<Event> events = new LinkedBlockingQueue<>();
        Thread pollingThread = Thread.ofPlatform().daemon().name("top-looks").start(() -> poll(poller, events));
        Thread.ofPlatform()
                .daemon()
                .name("top-keys")
                .start(() -> read(screen::key, key -> events.add(new Event.Pressed(key))));
        screen.show(List.of(ScreenLine.plain("Querying the nodes ...")), screen.size());
        Optional<TopScreen> frame = Optional.empty();
        TopScreen.Order order = TopScreen.Order.WRITES;
        int page = 0;
        try {
            while (true) {
                Event event = events.take();
                if (event instanceof Event.Failed failed) {
                    throw failed.failure();
                } else if (event instanceof Event.Sampled sampled) {
                    frame = Optional.of(sampled.frame());
                } else if (event instanceof Event.Pressed pressed) {
                    switch (pressed.key()) {
                        case QUIT, CLOSED -> {
                            return exitCode(frame);
                        }
                        case 's' -> order = order.next();
                        case 'n' -> page++;
                        case 'p' -> page = Math.max(0, page - 1);
                        default -> {}
                    }
                }
                if (frame.isPresent()
                        && events.isEmpty()) { // Key repeat is faster than rendering, so only the last event is
                    // rendered.
                    FullScreen.Size size = screen.size();
                    page = Math.min(page, frame.get().lastPage(size.rows()));
                    screen.show(frame.get().pageLines(size.rows(), order, page), size);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return ExitCode.FAILED;
        } finally {
            pollingThread.interrupt();
        }
    }

    private static void poll(TopPoller poller, BlockingQueue<Event> events) {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                events.add(new Event.Sampled(poller.next()));
            }
        } catch (RuntimeException e) {
            events.add(new Event.Failed(e));
        }
    }

    /** Passes each key to {@code pressed}, up to the one that quits. Later input is left for the shell. */
    static void read(Keyboard keyboard, IntConsumer pressed) {
        int key;
        do {
            try {
                key = keyboard.next();
            } catch (IOException _) {
                key = CLOSED;
            }
            pressed.accept(key);
        } while (key != QUIT && key != CLOSED);
    }
}
