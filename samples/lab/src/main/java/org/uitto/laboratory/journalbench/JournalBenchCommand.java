package org.uitto.laboratory.journalbench;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.internal.Folders;
import org.uitto.tools.commandline.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code bench-journal}: compares a journal with the limit of its disk. */
@Command(
        name = "bench-journal",
        description = {
            "Compares a Pekko Persistence journal with the limit of its disk, measured by two baselines that write one event per writer, fsync, and repeat. One baseline overwrites a preallocated file; the other appends to a file.",
            "Each round measures the two baselines and then the journal, so that all see the same disk conditions. The results are medians of all rounds."
        })
public final class JournalBenchCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--writers",
            split = ",",
            defaultValue = "1,64,1024",
            paramLabel = "COUNT",
            description = "The numbers of concurrent writers. Default: ${DEFAULT-VALUE}.")
    private List<Integer> writers = List.of();

    @Option(
            names = "--payload",
            split = ",",
            defaultValue = "100,1024",
            paramLabel = "BYTES",
            description = "The sizes of events. Default: ${DEFAULT-VALUE}.")
    private List<Integer> payloads = List.of();

    @Option(
            names = "--shape",
            split = ",",
            defaultValue = "engine,persist,pipeline,batch",
            paramLabel = "SHAPE",
            completionCandidates = WritePatternNames.class,
            description =
                    "The write patterns: engine (the embedded journal's engine, without Pekko), persist (one actor per writer, one event per request), pipeline (four actors"
                            + " with persistAsync) or batch (four actors with persistAll). Default: ${DEFAULT-VALUE}.")
    private List<WritePattern> shapes = List.of();

    @Option(names = "--rounds", description = "The number of rounds per configuration. Default: ${DEFAULT-VALUE}.")
    private int rounds = 5;

    @Option(
            names = "--millis",
            description = "How long each round measures each baseline and the journal. Default: ${DEFAULT-VALUE}.")
    private int millis = 1500;

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "How long to warm up each write pattern. Default: ${DEFAULT-VALUE}.")
    private int warmup = 15;

    @Option(
            names = "--plugin",
            defaultValue = "uitto.journal",
            paramLabel = "ID",
            description = "The journal's plugin id; pass its classes and -D settings on the Java command line. "
                    + NoOpJournal.PLUGIN + " stores nothing, and shows the limit of Pekko's persistent actors."
                    + " Default: ${DEFAULT-VALUE}.")
    private String plugin = "uitto.journal";

    @Option(
            names = "--directory",
            paramLabel = "PATH",
            description =
                    "The directory in which a temporary subdirectory is created. Default: the system's temporary directory.")
    private @Nullable Path directory;

    @Option(names = "--json", description = "Prints one line of JSON per configuration instead of a table.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException, TimeoutException {
        check();
        Path folder = directory == null
                ? Files.createTempDirectory("bench-journal")
                : Files.createTempDirectory(Files.createDirectories(directory), "bench-journal");
        FsyncBaseline overwrite = new FsyncBaseline(folder, FsyncBaseline.Mode.OVERWRITE);
        FsyncBaseline append = new FsyncBaseline(folder, FsyncBaseline.Mode.APPEND);
        try {
            if (!json) {
                spec.commandLine().getOut().println(FsyncBaselineComparison.HEADER);
            }
            for (WritePattern shape : shapes) {
                warmUp(folder, shape);
                for (int payload : payloads) {
                    for (int count : writers) {
                        print(measure(overwrite, append, folder, new BenchParameters(shape, count, payload)));
                    }
                }
            }
        } finally {
            Folders.delete(folder);
        }
        return ExitCode.OK;
    }

    private void warmUp(Path folder, WritePattern shape) throws IOException, InterruptedException, TimeoutException {
        int maxWriters = writers.stream().mapToInt(Integer::intValue).max().orElseThrow();
        WriteLoadGenerator load = start(folder, new BenchParameters(shape, maxWriters, payloads.getFirst()));
        load.run(Duration.ofSeconds(warmup));
        load.stop();
        Folders.delete(folder.resolve("journal"));
    }

    private WriteLoadGenerator start(Path folder, BenchParameters work) throws IOException {
        Path journal = folder.resolve("journal");
        return work.shape() == WritePattern.ENGINE
                ? new SegmentStoreWriteLoad(journal, work)
                : new JournalLoad(plugin, journal, work);
    }

    private FsyncBaselineComparison measure(
            FsyncBaseline overwrite, FsyncBaseline append, Path folder, BenchParameters work)
            throws IOException, InterruptedException, TimeoutException {
        FsyncBaselineComparison comparison = new FsyncBaselineComparison(work);
        Duration round = Duration.ofMillis(millis);
        WriteLoadGenerator load = start(folder, work);
        load.run(round);
        for (int i = 0; i < rounds; i++) {
            comparison.add(
                    overwrite.run(work.writers(), work.eventBytes(), round),
                    append.run(work.writers(), work.eventBytes(), round),
                    load.run(round));
        }
        load.stop();
        Folders.delete(folder.resolve("journal"));
        return comparison;
    }

    private void print(FsyncBaselineComparison comparison) throws JsonProcessingException {
        PrintWriter out = spec.commandLine().getOut();
        out.println(json ? new ObjectMapper().writeValueAsString(comparison.fields()) : comparison.row());
        out.flush();
    }

    private void check() {
        if (writers.stream().anyMatch(count -> count < 1 || count > 50_000)) {
            throw invalid("--writers: each must be from 1 to 50000.");
        } else if (payloads.stream().anyMatch(bytes -> bytes < 1 || bytes > 4096)) {
            throw invalid("--payload: each must be from 1 to 4096 bytes.");
        } else if (rounds < 1 || millis < 1 || warmup < 1) {
            throw invalid("--rounds, --millis and --warmup must be 1 or more.");
        }
    }

    private ParameterException invalid(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }
}
