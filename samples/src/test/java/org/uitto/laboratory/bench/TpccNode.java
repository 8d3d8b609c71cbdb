package org.uitto.laboratory.bench;

import static org.uitto.laboratory.bench.ServiceProcess.TIMEOUT;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transactions;
import org.uitto.laboratory.bench.tpcc.ConsistencyChecker;
import org.uitto.laboratory.bench.tpcc.Kind;
import org.uitto.laboratory.bench.tpcc.Loader;
import org.uitto.laboratory.bench.tpcc.Procedures;
import org.uitto.laboratory.bench.tpcc.RandomInput;
import org.uitto.laboratory.bench.tpcc.Scale;
import org.uitto.laboratory.bench.tpcc.Schema;
import org.uitto.replicated.Consistency;

/** A node of the {@link TpccBenchmark}. */
final class TpccNode implements ServiceProcess.Application {
    /** Loads the initial data. */
    static final String LOAD = "load";

    /** Replies with the stored orders and payments, and the violated conditions. */
    static final String CHECK = "check";

    /** Replies with the orders and payments that were acknowledged to this node. */
    static final String COUNTS = "counts";

    /** A way to run a transaction. */
    enum Form {
        /** As a procedure. Those that write nothing are linearizable reads. */
        CALL,
        /** In the caller's process, with a round trip for each read. */
        RUN
    }

    private final ActorSystem<Void> system;
    private final Scale scale;
    private final Transactions transactions;
    private final Executor threads = Executors.newCachedThreadPool();
    private final Multiset<Kind> acknowledged = ConcurrentHashMultiset.create();

    private TpccNode(ActorSystem<Void> system, Scale scale) {
        this.system = system;
        this.scale = scale;
        Schema.init(ClusterSharding.get(system));
        transactions = Transactions.of(system);
    }

    /** The arguments are the settings, and the components of the {@link Scale}. */
    public static void main(String[] arguments) {
        Scale scale = new Scale(Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]));
        ServiceProcess.serve(arguments[0], system -> new TpccNode(system, scale));
    }

    @Override
    public List<Supplier<CompletionStage<?>>> firstRequests() {
        return Schema.TYPES.stream()
                .<Supplier<CompletionStage<?>>>map(
                        type -> () -> ClusterSharding.get(system).count(type, TIMEOUT))
                .toList();
    }

    /** Handles the three constants, and {@code FORM MIX WAREHOUSES IN_FLIGHT SECONDS}. */
    @Override
    public String handle(String[] request) throws Exception {
        if (request[0].equals(LOAD)) {
            Loader.load(transactions.withTimeout(Duration.ofMinutes(1)), scale);
            return "";
        } else if (request[0].equals(CHECK)) {
            ConsistencyChecker.Result result = ConsistencyChecker.check(system, scale);
            return result.orderCount() + " " + result.paymentCount() + " "
                    + result.violated().stream().map(String::valueOf).collect(Collectors.joining(","));
        } else if (request[0].equals(COUNTS)) {
            return acknowledged.count(Kind.NEW_ORDER) + " " + acknowledged.count(Kind.PAYMENT);
        }
        Form form = Form.valueOf(request[0]);
        List<Kind> kinds = TpccBenchmark.Mix.valueOf(request[1]).kinds();
        RandomInput input = new RandomInput(new Scale(Integer.parseInt(request[2]), scale.shrink()));
        return ServiceProcess.measure(system, request, () -> run(form, RandomInput.oneOf(kinds), input));
    }

    /** Returns whether it has committed. An order of an unknown item is complete when it is rolled back. */
    private CompletionStage<Boolean> run(Form form, Kind kind, RandomInput input) {
        Procedure<?> procedure = input.next(kind);
        CompletionStage<?> result;
        if (form == Form.RUN) {
            result = transactions.runAsync(threads, procedure::run);
        } else {
            result = kind.isReadOnly()
                    ? transactions.read(Consistency.linearizable(), procedure)
                    : transactions.call(procedure);
        }
        return result.thenApply(_ -> {
                    acknowledged.add(kind);
                    return true;
                })
                .exceptionallyCompose(failure -> (failure instanceof CompletionException ? failure.getCause() : failure)
                                instanceof Procedures.UnknownItem
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(failure));
    }
}
