package org.uitto.samples;

import org.uitto.laboratory.bank.BankCommand;
import org.uitto.laboratory.bench.BenchCommand;
import org.uitto.laboratory.chaos.ChaosCommand;
import org.uitto.laboratory.demo.DemoCommand;
import org.uitto.laboratory.journalbench.JournalBenchCommand;
import org.uitto.laboratory.queue.QueueCommand;
import org.uitto.laboratory.simulate.SimulateCommand;
import org.uitto.laboratory.soak.SoakCommand;
import org.uitto.samples.etcd.EtcdCommand;
import org.uitto.samples.redis.RedisCommand;
import org.uitto.tools.cli.CommandList;
import org.uitto.tools.cli.OperatorCommand;
import org.uitto.tools.cli.RootCommand;
import org.uitto.tools.node.NodeCommand;
import org.uitto.tools.node.TrainCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command line of the samples. */
@Command(name = "uitto-samples", description = "Example applications and tools for Uitto, replicated actors on Pekko.")
public final class Main extends RootCommand {
    private Main() {}

    /** Runs the command in {@code args} and exits the process with its exit code. */
    public static void main(String[] args) {
        new Main().runAndExit(args);
    }

    static CommandLine commandLine() {
        return new Main().parser();
    }

    @Override
    protected CommandList commands() {
        return new OperatorCommand()
                .commands()
                .task("Run a node")
                .add("node", NodeCommand.class, "Run a node with sample actors")
                .add("etcd", EtcdCommand.class, "Run an etcd-compatible server")
                .add("redis", RedisCommand.class, "Run a Redis-compatible server")
                .add("train", TrainCommand.class, "Run the training load for the JVM's startup cache")
                .task("Try the samples")
                .add("demo", DemoCommand.class, "Kill leaders while a client writes to a counter")
                .add("bank", BankCommand.class, "Kill leaders while money moves between accounts")
                .add("queue", QueueCommand.class, "Kill leaders while workers process a Redis stream")
                .add("counter", CounterCommand.class, "Read or change the counter of a running cluster")
                .add("kv", KvCommand.class, "Read or change the key-value store of a running cluster")
                .task("Measure and test")
                .add("bench", BenchCommand.class, "Measure throughput and latency on three local nodes")
                .add("bench-journal", JournalBenchCommand.class, "Compare a journal with the limit of its disk")
                .add("soak", SoakCommand.class, "Run a long load and check the result")
                .add("chaos", ChaosCommand.class, "Inject faults into real node processes")
                .add("simulate", SimulateCommand.class, "Search for bugs in a deterministic simulation");
    }
}
