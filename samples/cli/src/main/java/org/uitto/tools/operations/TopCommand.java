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

/** {@code top}: a cluster at work, on a whole terminal. */
@Command(
        name = "top",
        description =
                "Shows a running cluster at work until q is pressed: what is wrong, its nodes, and its groups with how much"
                        + " is written and how far the slowest follower is behind. Without a terminal it prints that once."
                        + " Exits with 0 if all was well at last, otherwise with 1.")
public final class TopCommand implements Callable<Integer> {
    private static final int QUIT = 'q';

    /** In place of a key: the terminal is there no longer. */
    private static final int GONE = -1;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = "--interval",
            defaultValue = "1",
            paramLabel = "SECONDS",
            description = "How often to look. Default: ${DEFAULT-VALUE} s.")
    private double intervalSeconds = 1;

    /** Where keys come from. */
    interface Keyboard {
        /** The next key that is pressed; -1 if there will be none. */
        int next() throws IOException;
    }

    /** What has happened: a look at the cluster is done, a key was pressed, or nothing more can come. */
    private sealed interface Event {
        record Looked(TopScreen picture) implements Event {}

        record Pressed(int key) implements Event {}

        record Failed(RuntimeException failure) implements Event {}
    }

    /** Called by the command line. */
    public TopCommand() {}

    @Override
    public Integer call() {
        Duration interval = cluster.seconds("--interval", intervalSeconds);
        return cluster.withClient(raft -> {
            TopPoller looks = new TopPoller(ClusterStatusQuery.of(raft), cluster.timeout(), interval);
            Optional<FullScreen> terminal = FullScreen.open(spec.commandLine().getOut());
            if (terminal.isEmpty()) {
                looks.next(); // How much is written takes two.
                TopScreen picture = looks.next();
                picture.whole().forEach(line -> spec.commandLine().getOut().println(line.text()));
                return exitCode(Optional.of(picture));
            }
            try (FullScreen screen = terminal.get()) {
                return show(screen, looks);
            }
        });
    }

    /** @param last what was seen last; nothing if nobody has answered yet */
    static int exitCode(Optional<TopScreen> last) {
        return last.filter(picture -> picture.troubles().isEmpty()).isPresent() ? ExitCode.OK : ExitCode.FAILED;
    }

    private static int show(FullScreen screen, TopPoller looks) {
        BlockingQueue<Event> events = new LinkedBlockingQueue<>();
        Thread looking = start("top-looks", () -> look(looks, events));
        start("top-keys", () -> read(screen::key, key -> events.add(new Event.Pressed(key))));
        screen.show(List.of(ScreenLine.plain("Asking the nodes ...")), screen.size());
        Optional<TopScreen> picture = Optional.empty();
        TopScreen.Order order = TopScreen.Order.WRITES;
        int page = 0;
        try {
            while (true) {
                Event event = events.take();
                if (event instanceof Event.Failed failed) {
                    throw failed.failure();
                } else if (event instanceof Event.Looked looked) {
                    picture = Optional.of(looked.picture());
                } else if (event instanceof Event.Pressed pressed) {
                    switch (pressed.key()) {
                        case QUIT, GONE -> {
                            return exitCode(picture);
                        }
                        case 's' -> order = order.next();
                        case 'n' -> page++;
                        case 'p' -> page = Math.max(0, page - 1);
                        default -> {}
                    }
                }
                if (picture.isPresent() && events.isEmpty()) { // A key that is held down is faster than painting.
                    FullScreen.Size size = screen.size();
                    page = Math.min(page, picture.get().lastPage(size.rows()));
                    screen.show(picture.get().part(size.rows(), order, page), size);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitCode.FAILED;
        } finally {
            looking.interrupt();
        }
    }

    private static Thread start(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void look(TopPoller looks, BlockingQueue<Event> events) {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                events.add(new Event.Looked(looks.next()));
            }
        } catch (RuntimeException e) {
            events.add(new Event.Failed(e));
        }
    }

    /** Tells {@code pressed} of each key up to the one that ends this: what is typed after it is for the shell. */
    static void read(Keyboard keyboard, IntConsumer pressed) {
        int key;
        do {
            try {
                key = keyboard.next();
            } catch (IOException e) {
                key = GONE;
            }
            pressed.accept(key);
        } while (key != QUIT && key != GONE);
    }
}
