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
import org.uitto.tools.cli.RootCommand;
import org.uitto.tools.commandline.CompletionCommand;
import org.uitto.tools.journal.JournalCommand;
import org.uitto.tools.node.NodeCommand;
import org.uitto.tools.node.TrainCommand;
import org.uitto.tools.operations.BackupCommand;
import org.uitto.tools.operations.BalanceCommand;
import org.uitto.tools.operations.EraseCommand;
import org.uitto.tools.operations.GroupsCommand;
import org.uitto.tools.operations.MembersCommand;
import org.uitto.tools.operations.NodesCommand;
import org.uitto.tools.operations.RebuildCommand;
import org.uitto.tools.operations.RecoverCommand;
import org.uitto.tools.operations.RestoreCommand;
import org.uitto.tools.operations.ShowEntityCommand;
import org.uitto.tools.operations.SnapshotCommand;
import org.uitto.tools.operations.SplitCommand;
import org.uitto.tools.operations.StatusCommand;
import org.uitto.tools.operations.TopCommand;
import org.uitto.tools.operations.TransferCommand;
import org.uitto.tools.operations.UpgradeCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command line of the samples. */
@Command(
        name = "uitto-samples",
        description = "Example applications and tools for Uitto, replicated actors on Pekko.",
        subcommands = {
            NodeCommand.class,
            CounterCommand.class,
            StatusCommand.class,
            GroupsCommand.class,
            TopCommand.class,
            TransferCommand.class,
            SnapshotCommand.class,
            EraseCommand.class,
            RebuildCommand.class,
            ShowEntityCommand.class,
            MembersCommand.class,
            SplitCommand.class,
            BalanceCommand.class,
            NodesCommand.class,
            UpgradeCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            RecoverCommand.class,
            KvCommand.class,
            EtcdCommand.class,
            RedisCommand.class,
            QueueCommand.class,
            DemoCommand.class,
            BankCommand.class,
            BenchCommand.class,
            TrainCommand.class,
            SoakCommand.class,
            ChaosCommand.class,
            JournalCommand.class,
            JournalBenchCommand.class,
            SimulateCommand.class,
            CompletionCommand.class
        })
public final class Main extends RootCommand {
    private Main() {}

    /** Runs the command in {@code args} and exits the process with its exit code. */
    public static void main(String[] args) {
        new Main().runAndExit(args);
    }

    static CommandLine commandLine() {
        return new Main().parser();
    }
}
