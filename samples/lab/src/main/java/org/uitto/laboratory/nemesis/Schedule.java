package org.uitto.laboratory.nemesis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.uitto.laboratory.nemesis.Victims.Selector;

/**
 * An endless, deterministic sequence of fault rounds, generated from a seed and a list of nemeses. The targets depend
 * on the leader, so they are resolved only when a round starts.
 */
public final class Schedule {
    /** One round in this many has a second, concurrent fault. */
    private static final int ROUNDS_PER_PAIR = 4;

    private static final Set<Nemesis> PROCESS = Set.of(
            Nemesis.KILL,
            Nemesis.PAUSE,
            Nemesis.SLOW_FSYNC,
            Nemesis.FULL_DISK,
            Nemesis.FAILING_FSYNC,
            Nemesis.OPEN_FILES);
    private static final Set<Nemesis> LINKS =
            Set.of(Nemesis.PARTITION, Nemesis.BRIDGE, Nemesis.ONE_WAY, Nemesis.SLOW_LINK, Nemesis.LOSSY_LINK);

    private final Random random;
    private final List<Nemesis> nemeses;
    private final List<Nemesis> remaining = new ArrayList<>();

    /**
     * One round: a quiet period, then one or two faults, which are undone after {@code lasting}.
     *
     * @param quiet the delay before the faults
     */
    public record Round(Duration quiet, Fault fault, Optional<Fault> second, Duration lasting) {
        /** Returns the faults in order of injection. */
        public List<Fault> faults() {
            return second.map(other -> List.of(fault, other)).orElse(List.of(fault));
        }
    }

    /** Creates a schedule of {@code nemeses}, which must not be empty. */
    public Schedule(long seed, List<Nemesis> nemeses) {
        this.random = new Random(seed);
        this.nemeses = List.copyOf(nemeses);
    }

    /** Returns the next round. Every nemesis is used once before any is repeated. */
    public Round next() {
        Nemesis nemesis = nextNemesis();
        Fault fault = randomFault(nemesis);
        List<Nemesis> partners = nemeses.stream()
                .filter(other -> areCompatible(nemesis, other) || areCompatible(other, nemesis))
                .toList();
        boolean pair = random.nextInt(ROUNDS_PER_PAIR) == 0 && !partners.isEmpty();
        Optional<Fault> second =
                pair ? Optional.of(randomFault(partners.get(random.nextInt(partners.size())))) : Optional.empty();
        // Dropped connections never return, so the time to recover counts from the injection.
        return new Round(
                seconds(1, 4), fault, second, nemesis == Nemesis.DROPPED_CONNECTIONS ? Duration.ZERO : seconds(2, 9));
    }

    private static boolean areCompatible(Nemesis process, Nemesis link) {
        return PROCESS.contains(process) && LINKS.contains(link);
    }

    private Nemesis nextNemesis() {
        if (remaining.isEmpty()) {
            remaining.addAll(nemeses);
            Collections.shuffle(remaining, random);
        }
        return remaining.removeLast();
    }

    private Fault randomFault(Nemesis nemesis) {
        return switch (nemesis) {
            case KILL ->
                new Fault.Kill(victims(
                        Selector.LEADER,
                        Selector.LEADER,
                        Selector.FOLLOWER,
                        Selector.MINORITY,
                        Selector.MAJORITY,
                        Selector.ALL));
            case PAUSE ->
                new Fault.Pause(victims(
                        Selector.LEADER, Selector.LEADER, Selector.FOLLOWER, Selector.MINORITY, Selector.MAJORITY));
            case ROLLING_RESTART -> new Fault.RollingRestart(seconds(1, 2));
            case WIPE -> new Fault.Wipe(victims(Selector.LEADER, Selector.FOLLOWER));
            case ROLLBACK -> new Fault.Rollback(victims(Selector.LEADER, Selector.FOLLOWER));
            case MEMBERS -> new Fault.Leave(victims(Selector.LEADER, Selector.FOLLOWER), random.nextBoolean());
            case PARTITION ->
                new Fault.Cut(
                        nemesis,
                        new Topology.Halves(
                                victims(Selector.LEADER, Selector.LEADER, Selector.MINORITY, Selector.FOLLOWER)));
            case BRIDGE -> new Fault.Cut(nemesis, new Topology.Bridge(random.nextLong()));
            case ONE_WAY ->
                new Fault.Cut(
                        nemesis,
                        new Topology.OneWay(victims(Selector.LEADER, Selector.FOLLOWER), random.nextBoolean()));
            case SLOW_LINK ->
                new Fault.BadLinks(
                        nemesis,
                        victims(Selector.LEADER, Selector.FOLLOWER, Selector.ALL),
                        new LinkQuality(5 + random.nextInt(60), 1 + random.nextInt(60), 0));
            case LOSSY_LINK ->
                new Fault.BadLinks(
                        nemesis,
                        victims(Selector.LEADER, Selector.FOLLOWER, Selector.ALL),
                        new LinkQuality(0, 0, 2 + random.nextInt(24)));
            case FULL_DISK -> new Fault.FullDisk(victims(Selector.LEADER, Selector.FOLLOWER, Selector.MAJORITY));
            case OPEN_FILES -> new Fault.OpenFiles(victims(Selector.LEADER, Selector.FOLLOWER, Selector.MAJORITY));
            case NEW_ADDRESS -> new Fault.NewAddress(victims(Selector.LEADER, Selector.FOLLOWER));
            case DROPPED_CONNECTIONS ->
                new Fault.DroppedConnections(victims(Selector.LEADER, Selector.FOLLOWER, Selector.ALL));
            case POWER_LOSS ->
                new Fault.PowerLoss(victims(Selector.LEADER, Selector.FOLLOWER, Selector.MAJORITY, Selector.ALL));
            case FAILING_FSYNC -> new Fault.FailingSync(victims(Selector.LEADER, Selector.FOLLOWER));
            case SLOW_FSYNC ->
                new Fault.SlowSync(
                        victims(Selector.LEADER, Selector.FOLLOWER, Selector.ALL),
                        Duration.ofMillis(20L << random.nextInt(8)));
        };
    }

    private Victims victims(Selector... candidates) {
        return new Victims(candidates[random.nextInt(candidates.length)], random.nextLong());
    }

    private Duration seconds(int min, int max) {
        return Duration.ofMillis(1000L * min + random.nextInt(1000 * (max - min)));
    }
}
