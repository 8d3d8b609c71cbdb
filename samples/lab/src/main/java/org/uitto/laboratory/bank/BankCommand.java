package org.uitto.laboratory.bank;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.uitto.tools.commandline.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code bank}: accounts that send each other money, and a page that shows them. */
@Command(
        name = "bank",
        description =
                "Starts three nodes with accounts, each in a process of its own. Tellers carry money between the accounts while"
                        + " leaders are killed, and each second all money is counted. Serves a page that shows it. Ends with a"
                        + " verdict: every count must have come to what was paid in.")
public final class BankCommand implements Callable<Integer> {
    private static final int MOST_ACCOUNTS = 2_000;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--seconds",
            defaultValue = "60",
            description = "How long leaders are killed. Default: ${DEFAULT-VALUE}.")
    private int seconds = 60;

    @Option(
            names = "--kill-every",
            defaultValue = "10",
            paramLabel = "SECONDS",
            description = "How often; put off while a node is missing. 0 is never. Default: ${DEFAULT-VALUE}.")
    private int killEvery = 10;

    @Option(
            names = "--moves",
            description =
                    "After that a fourth and a fifth node come, and the first leaves. No command may fail meanwhile.")
    private boolean moves;

    @Option(
            names = "--accounts",
            defaultValue = "200",
            paramLabel = "COUNT",
            description = "Default: ${DEFAULT-VALUE}.")
    private int accounts = 200;

    @Override
    public Integer call() throws InterruptedException {
        if (seconds < 1 || killEvery < 0) {
            throw new ParameterException(
                    spec.commandLine(), "--seconds must be 1 or more, and --kill-every 0 or more.");
        } else if (accounts < 2 || accounts > MOST_ACCOUNTS) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--accounts: " + accounts + " must be from 2 to " + MOST_ACCOUNTS
                            + ", for all are counted each second. For more, see bench --entities.");
        }
        PrintWriter out = spec.commandLine().getOut();
        BankResults books = new BankResults(accounts, line -> {
            out.println(line);
            out.flush();
        });
        try (BankRun run = new BankRun(books, moves)) {
            run.open();
            run.killLeaders(Duration.ofSeconds(seconds), Duration.ofSeconds(killEvery));
            if (moves) {
                run.moveNodes();
            }
            run.finish();
        } catch (ExecutionException | TimeoutException e) {
            out.println("verdict: failed because=\"" + e.getMessage() + "\"");
            return ExitCode.FAILED;
        }
        out.println(books.verdict());
        return books.isOk() ? ExitCode.OK : ExitCode.FAILED;
    }
}
