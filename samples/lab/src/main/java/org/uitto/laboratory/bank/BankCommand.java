package org.uitto.laboratory.bank;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.uitto.laboratory.internal.run.Run;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code bank}: runs transfers between accounts under faults, and shows them on a page. */
@Command(
        name = "bank",
        description =
                "Starts three nodes with bank accounts, each in its own process. Tellers transfer money between the accounts while"
                        + " leaders are killed, and the total is audited every second. Serves a page that shows the run. Ends with a"
                        + " verdict: every audit must equal the amount deposited.")
public final class BankCommand implements Callable<Integer> {
    private static final int MAX_ACCOUNTS = 2_000;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--seconds", description = "How long to keep killing leaders. Default: ${DEFAULT-VALUE}.")
    private int seconds = 60;

    @Option(
            names = "--kill-every",
            paramLabel = "SECONDS",
            description =
                    "Interval between kills, postponed while a node is down; 0 for no kills. Default: ${DEFAULT-VALUE}.")
    private int killEvery = 10;

    @Option(
            names = "--moves",
            description = "After the leader kills, adds a fourth and a fifth node and removes the first. No command"
                    + " may fail meanwhile.")
    private boolean moves;

    @Option(names = "--accounts", paramLabel = "COUNT", description = "Default: ${DEFAULT-VALUE}.")
    private int accounts = 200;

    @Override
    public Integer call() throws InterruptedException, IOException {
        if (seconds < 1 || killEvery < 0) {
            throw new ParameterException(
                    spec.commandLine(), "--seconds must be 1 or more, and --kill-every 0 or more.");
        } else if (accounts < 2 || accounts > MAX_ACCOUNTS) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--accounts: " + accounts + " must be from 2 to " + MAX_ACCOUNTS
                            + ", because all are audited every second. For more, see bench --entities.");
        }
        Consumer<String> out = Run.linesTo(spec.commandLine().getOut());
        BankRun.Plan plan = new BankRun.Plan(Duration.ofSeconds(seconds), Duration.ofSeconds(killEvery), moves);
        return Run.execute(
                BankRun.newCluster(plan), out, run -> new BankRun(run, plan, new BankResults(accounts, out)));
    }
}
