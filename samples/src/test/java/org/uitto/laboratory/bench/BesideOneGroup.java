package org.uitto.laboratory.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Compares writes to 100 groups with writes to one. All loads run on the same three
 * nodes, in short alternating turns. Run it with the Maven profile {@code versus}.
 */
final class BesideOneGroup {
    private static final int GROUPS = 100;
    private static final Duration TURN = Duration.ofSeconds(1);

    /**
     * A load, and its rate in each measured round.
     *
     * @param warmUpTurns the length of its turn during the warm-up; the code for many groups is compiled last
     */
    private record Load(int groups, int inFlight, int warmUpTurns, List<Long> rates) {
        Load(int groups, int inFlight, int warmUpTurns) {
            this(groups, inFlight, warmUpTurns, new ArrayList<>());
        }

        long run(GroupsBench bench, int turns) throws Exception {
            return bench.perSecond(groups, inFlight, TURN.multipliedBy(turns));
        }
    }

    private BesideOneGroup() {}

    /** Arguments: rounds to warm up, of 13 s each, and rounds to measure, of 3 s each. */
    public static void main(String[] arguments) throws Exception {
        List<Load> loads = List.of(new Load(1, 256, 1), new Load(GROUPS, 256, 11), new Load(1, 1, 1));
        try (GroupsBench bench = new GroupsBench(GROUPS)) {
            bench.start();

            for (int round = -Integer.parseInt(arguments[0]); round < Integer.parseInt(arguments[1]); round++) {
                List<Long> rates = new ArrayList<>();
                for (Load load : loads) {
                    long rate = load.run(bench, round < 0 ? load.warmUpTurns() : 1);
                    rates.add(rate);
                    if (round >= 0) {
                        load.rates().add(rate);
                    }
                }
                System.out.println("round " + round + ": " + rates);
            }
            System.out.println("groups | in flight | median writes/s | ratio to one group (quartiles)");
            loads.forEach(load -> print(load, loads.get(load.inFlight() == 1 ? 2 : 0)));
        }
    }

    private static void print(Load load, Load baseline) {
        int count = load.rates().size();
        double[] ratios = IntStream.range(0, count)
                .mapToDouble(round ->
                        (double) load.rates().get(round) / baseline.rates().get(round))
                .sorted()
                .toArray();
        System.out.printf(
                Locale.ROOT,
                "%d | %d | %,d | %.2f (%.2f to %.2f)%n",
                load.groups(),
                load.inFlight(),
                load.rates().stream().sorted().toList().get(count / 2),
                ratios[count / 2],
                ratios[count / 4],
                ratios[count * 3 / 4]);
    }
}
