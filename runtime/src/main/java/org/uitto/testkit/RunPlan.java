package org.uitto.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * What is to happen in one run: all that the seed draws, or a selection of it. A function of the kit's settings and a few
 * numbers, so {@link #token()} is enough to run it again.
 *
 * @param seed what commands and faults are drawn from
 * @param lot another order of events for the same plan
 * @param isRough whether networks and disks are slow and lossy, as drawn; else they are calm
 * @param nodeCount how many nodes the group begins on
 * @param commands what clients send, in the order of their times
 * @param faults what goes wrong, in the order of their times
 */
record RunPlan(
        long seed, int lot, boolean isRough, int nodeCount, List<PlannedCommand> commands, List<PlannedFault> faults) {
    private static final long TROUBLE_MILLIS = 8_000;
    private static final long MILLISECOND = 1_000_000;
    private static final int COMMANDS_AFTERWARDS = 2;

    RunPlan {
        commands = List.copyOf(commands);
        faults = List.copyOf(faults);
    }

    /** All that {@code seed} draws. */
    static RunPlan drawn(long seed, int nodeCount, int clientCount, int commandsEach, Faults faults) {
        return new RunPlan(
                seed,
                0,
                !faults.isNone(),
                nodeCount,
                drawCommands(seed, clientCount, commandsEach),
                drawFaults(SeededRandom.named(seed, "faults"), nodeCount + faults.spareNodes(), faults));
    }

    private static List<PlannedCommand> drawCommands(long seed, int clientCount, int commandsEach) {
        List<PlannedCommand> commands = new ArrayList<>();
        for (int client = 1; client <= clientCount; client++) {
            SeededRandom random = SeededRandom.named(seed, "times of client " + client);
            long atMillis = random.between(0, 1_000);
            long longestPause = Math.max(1, 2 * random.between(1, TROUBLE_MILLIS) / commandsEach);
            for (int i = 0; i < commandsEach; i++) {
                boolean isAfterwards = i >= commandsEach - COMMANDS_AFTERWARDS;
                commands.add(
                        new PlannedCommand(commands.size() + 1, client, i + 1, MILLISECOND * atMillis, isAfterwards));
                atMillis += random.between(0, longestPause);
            }
        }
        return commands;
    }

    private static List<PlannedFault> drawFaults(SeededRandom random, int nodeCount, Faults faults) {
        FaultMix mix = faults.mix(random, nodeCount);
        long longestPause = random.between(50, 2_000);
        List<PlannedFault> planned = new ArrayList<>();
        for (long at = random.between(200, 1_500); !mix.isEmpty() && at < TROUBLE_MILLIS; ) {
            PlannedFault fault = mix.nextFault(MILLISECOND * at).numbered(planned.size() + 1);
            planned.add(fault.kind() == Fault.CRASH ? fault.withExtent(random.below(50)) : fault);
            at += random.between(1, longestPause);
        }
        return planned;
    }

    RunPlan withCommands(List<PlannedCommand> kept) {
        return new RunPlan(seed, lot, isRough, nodeCount, kept, faults);
    }

    RunPlan withFaults(List<PlannedFault> kept) {
        return new RunPlan(seed, lot, isRough, nodeCount, commands, kept);
    }

    RunPlan calm() {
        return new RunPlan(seed, lot, false, nodeCount, commands, faults);
    }

    RunPlan withLot(int other) {
        return new RunPlan(seed, other, isRough, nodeCount, commands, faults);
    }

    /** When the last of it is to begin. */
    long lastNanos() {
        return LongStream.concat(
                        commands.stream().mapToLong(PlannedCommand::atNanos),
                        faults.stream().mapToLong(PlannedFault::atNanos))
                .max()
                .orElse(0);
    }

    /** The clients that send something. */
    Set<Integer> clients() {
        return commands.stream().map(PlannedCommand::client).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The plan as a short text without blanks: {@code seed:lot:rough or calm:commands:faults}. */
    String token() {
        return seed + ":" + lot + ":" + (isRough ? "rough" : "calm") + ":" + numbers(commands, PlannedCommand::number)
                + ":" + numbers(faults, PlannedFault::number);
    }

    private static <T> String numbers(List<T> items, Function<T, Integer> number) {
        return items.isEmpty()
                ? "-"
                : items.stream().map(number).map(String::valueOf).collect(Collectors.joining("."));
    }

    /** The seed of which {@code token} names a plan: it is that alone, or begins with it. */
    static long seedOf(String token) {
        try {
            return Long.parseLong(token.split(":", 2)[0]);
        } catch (NumberFormatException e) {
            throw notAToken(token, e);
        }
    }

    private static IllegalArgumentException notAToken(String token, RuntimeException cause) {
        return new IllegalArgumentException(
                "\"" + token + "\" is neither a seed nor what a failure has named, such as 7:0:calm:1.5:2", cause);
    }

    /** The selection of this plan, as drawn, that {@code token} names; all of it if that is a seed. */
    RunPlan select(String token) {
        if (!token.contains(":")) {
            return this;
        }
        String[] parts = token.split(":", -1);
        try {
            Set<Integer> keptCommands = read(parts[3]);
            Set<Integer> keptFaults = read(parts[4]);
            return new RunPlan(
                    seed,
                    Integer.parseInt(parts[1]),
                    parts[2].equals("rough"),
                    nodeCount,
                    commands.stream()
                            .filter(each -> keptCommands.contains(each.number()))
                            .toList(),
                    faults.stream()
                            .filter(each -> keptFaults.contains(each.number()))
                            .toList());
        } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
            throw notAToken(token, e);
        }
    }

    private static Set<Integer> read(String numbers) {
        Set<Integer> read = new TreeSet<>();
        if (!numbers.equals("-")) {
            for (String number : numbers.split("\\.", -1)) {
                read.add(Integer.parseInt(number));
            }
        }
        return read;
    }

    @Override
    public String toString() {
        return count(clients().size(), "client") + ", " + count(commands.size(), "command") + ", "
                + count(faults.size(), "fault");
    }

    private static String count(int count, String what) {
        return count + " " + what + (count == 1 ? "" : "s");
    }
}
