package org.uitto.laboratory.cluster;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node in a child process, on the same Java runtime. It exits with this process, because its standard input is a pipe
 * that then closes.
 */
final class NodeProcess {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);
    private static final String MAIN = "org.uitto.samples.Main";

    private final Process process;

    private NodeProcess(Process process) {
        this.process = process;
    }

    /**
     * Starts a node.
     *
     * @param launcher has the environment, and a prefix for the command line
     * @param output the file to which its output is appended
     */
    static NodeProcess start(
            ProcessBuilder launcher, List<String> javaOptions, Path config, List<SampleActor> actors, Path output) {
        List<String> command = new ArrayList<>(launcher.command());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(javaOptions);
        command.addAll(List.of(
                MAIN,
                "node",
                "--end-with-parent",
                "--actor",
                actors.stream().map(SampleActor::name).collect(Collectors.joining(",")),
                "--config",
                config.toString()));
        File file = output.toFile();
        try {
            ProcessBuilder builder = launcher.command(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(file));
            return new NodeProcess(builder.start());
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot start a node with " + command, e);
        }
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Writes {@code line} to the process's standard input; does nothing if it has exited. */
    void sendLine(String line) {
        try {
            OutputStream input = process.getOutputStream();
            input.write((line + "\n").getBytes(StandardCharsets.UTF_8));
            input.flush();
        } catch (IOException e) {
            LOG.debug("Cannot send process {} the line \"{}\"", process.pid(), line, e);
        }
    }

    /** Sends the process a signal, such as {@code STOP}. */
    void signal(String name) {
        try {
            new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .onExit()
                    .join();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot run the kill command", e);
        }
    }

    /** Sends SIGTERM. */
    void stop() {
        process.toHandle()
                .destroy(); // Process.destroy would also close the pipe, which makes the node exit immediately.
    }

    /** Sends SIGKILL and waits until the process has exited. */
    void kill() {
        process.destroyForcibly();
        process.onExit().join();
    }

    /** Returns the process's CPU time so far; zero if it is unknown. */
    Duration cpuTime() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }
}
