package org.uitto.entity.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.References.OnDelete.CASCADE;
import static org.uitto.entity.References.OnDelete.CLEAR;
import static org.uitto.entity.records.TableCluster.TIMEOUT;
import static org.uitto.testkit.internal.cluster.EntityTypesCluster.CLIENT;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.References;
import org.uitto.entity.Table;
import org.uitto.entity.records.TableCluster.Release;
import org.uitto.internal.testing.Seeds;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException.BrokenReference;
import org.uitto.replicated.ReplicationException.UniqueUnavailable;
import org.uitto.testkit.SeededRandom;

/** Runs races of writes beside kills, moves and releases. No id is used twice, so each orphan would stay until the end. */
@Tag("thorough")
class ReferenceSimulationTest {
    private static final String REFERENCE = "ref:Player:teamId:Team";

    @Table
    record Team() {}

    @Table
    record Player(
            @References(to = Team.class, onDelete = CASCADE) String teamId) {}

    @Table
    record Fan(
            @References(to = Team.class, onDelete = CLEAR) Set<String> teamIds) {}

    private static final Release WITH_REFERENCE = Release.of(Team.class, Player.class);

    @SuppressWarnings("UnnecessaryLambda") // Its identity is that of the release.
    private static final Release WITHOUT_REFERENCE = _ -> List.of(teams(), players());

    private static Entity<?, ?> teams() {
        return Entity.of(Tables.keyOf(Team.class), context -> new RecordBehavior<Team>(context) {});
    }

    private static Entity<?, ?> players() {
        return Entity.of(Tables.keyOf(Player.class), context -> new RecordBehavior<Player>(context) {});
    }

    /** One history. */
    private static final class Race {
        final TableCluster cluster;
        final SeededRandom random;
        final Set<String> outcomes;
        final List<CompletionStage<?>> requests = new ArrayList<>();
        int teamCount;
        int childCount;

        Race(long seed, Release release, Set<String> outcomes) {
            this.cluster = new TableCluster(seed, 3, TableCluster.store(seed % 2 == 0), release);
            this.random = cluster.world.random("race");
            this.outcomes = outcomes;
        }

        NodeId anyNode() {
            return cluster.nodes.nodes().get(random.below(3));
        }

        String recentTeam() {
            return "team" + (teamCount - random.below(3));
        }

        void send(String kind, CompletionStage<?> request) {
            requests.add(request.handle((_, failure) -> outcomes.add(kind
                    + (failure == null
                            ? ""
                            : ": " + StageFailures.causeOf(failure).getClass().getSimpleName()))));
        }

        /** @param prefix starts the ids of the children */
        void write(String prefix, boolean hasFans) {
            Records<Team> teams = cluster.records(Team.class);
            Records<Player> players = cluster.records(Player.class);
            for (int i = 0; i < 20; i++) {
                String team = recentTeam();
                switch (random.below(hasFans ? 8 : 7)) {
                    case 0 -> send("team", teams.create("team" + ++teamCount, new Team()));
                    case 1, 2 -> send("child", players.create(prefix + ++childCount, new Player(team)));
                    case 3 -> send("child", players.update(prefix + childCount, _ -> new Player(team)));
                    case 4 -> send("cascade", teams.delete(team));
                    case 5 -> send("batches", teams.deleteInBatches(team));
                    case 6 ->
                        send(
                                "plain",
                                ClusterSharding.get(cluster.client())
                                        .entityRefFor(Tables.keyOf(Team.class), team)
                                        .delete(TIMEOUT));
                    default ->
                        send("child", cluster.records(Fan.class).create(prefix + ++childCount, new Fan(Set.of(team))));
                }
                cluster.world.runFor(Duration.ofNanos(random.between(0, 8_000_000)));
            }
        }

        void finish() {
            requests.forEach(cluster::join);
            requests.clear();
        }

        List<String> orphans() {
            Set<String> teams = cluster.join(cluster.records(Team.class).all()).keySet();
            return cluster.join(cluster.records(Player.class).all()).entrySet().stream()
                    .filter(player -> !teams.contains(player.getValue().teamId()))
                    .map(Map.Entry::getKey)
                    .toList();
        }
    }

    @Test
    @Tag(Seeds.TAG)
    @Tag("acceptance")
    void racesAndKillsLeaveNoOrphan() {
        Set<String> outcomes = new TreeSet<>();
        for (int i = 1; i <= Seeds.count(2, 8); i++) {
            Race race = new Race(Seeds.at(i), Release.of(Team.class, Player.class, Fan.class), outcomes);
            race.cluster.nodes.faults().activate(true, UnaryOperator.identity());
            for (int round = 0; round < 12; round++) {
                race.write("child", true);
                if (race.random.chance(0.4)) {
                    race.cluster.nodes.restart(race.anyNode());
                    race.write("child", true);
                    race.cluster.world.runFor(Duration.ofSeconds(2));
                }
            }
            race.cluster.nodes.faults().healAll();
            race.finish();

            assertEquals(List.of(), race.orphans(), "Seed " + Seeds.at(i));
            Set<String> teams =
                    race.cluster.join(race.cluster.records(Team.class).all()).keySet();
            race.cluster
                    .join(race.cluster.records(Fan.class).all())
                    .forEach((id, fan) -> assertTrue(teams.containsAll(fan.teamIds()), id));
            assertEquals(Optional.empty(), race.cluster.nodes.pendingWork());
        }
        assertTrue(
                outcomes.containsAll(List.of(
                        "child", "cascade", "batches", "plain", "child: BrokenReference", "plain: BrokenReference")),
                outcomes::toString);
    }

    @Test
    @Tag(Seeds.TAG)
    void movesLeaveNoOrphan() {
        Set<String> outcomes = new TreeSet<>();
        for (int i = 1; i <= Seeds.count(2, 4); i++) {
            Race race = new Race(Seeds.at(i), WITH_REFERENCE, outcomes);
            TableCluster cluster = race.cluster;
            race.write("child", false);
            for (Optional<String> log : List.of(Optional.of("other"), Optional.<String>empty(), Optional.of("main"))) {
                List<Class<?>> order =
                        race.random.chance(0.5) ? List.of(Team.class, Player.class) : List.of(Player.class, Team.class);
                for (Class<?> table : order) {
                    var move =
                            cluster.nodes.typeOnRunningNode(Tables.keyOf(table)).move(log, Duration.ofMinutes(2));
                    race.write("child", false);
                    race.write("child", false);
                    cluster.join(move);
                    race.write("child", false);
                    race.finish();
                }
                assertEquals(List.of(), race.orphans(), "Seed " + Seeds.at(i));
            }

            cluster.join(cluster.records(Team.class).create("last", new Team()));
            cluster.join(cluster.records(Player.class).create("last", new Player("last")));
            cluster.fails(
                    BrokenReference.class, "none", cluster.records(Player.class).create("lost", new Player("none")));
            assertTrue(cluster.join(cluster.records(Team.class).delete("last")));
            assertEquals(
                    Optional.empty(), cluster.join(cluster.records(Player.class).get("last")));
        }
        assertTrue(
                outcomes.containsAll(List.of("child: UniqueUnavailable", "plain: UniqueUnavailable")),
                outcomes::toString);
    }

    @Test
    @Tag(Seeds.TAG)
    void noReleaseMakesAnOrphanOfAChildThatWasWrittenWithItsReference() {
        Set<String> outcomes = new TreeSet<>();
        for (int i = 1; i <= Seeds.count(2, 6); i++) {
            Race race = new Race(Seeds.at(i), WITHOUT_REFERENCE, outcomes);
            TableCluster cluster = race.cluster;
            race.write("loose", false);
            for (int round = 0; round < 10; round++) {
                boolean isChecked = race.random.chance(0.5);
                race.finish();
                cluster.deploy(CLIENT, isChecked ? WITH_REFERENCE : WITHOUT_REFERENCE);
                race.write(isChecked ? "checked" : "loose", false);
                cluster.deploy(race.anyNode(), race.random.chance(0.5) ? WITH_REFERENCE : WITHOUT_REFERENCE);
                race.write(isChecked ? "checked" : "loose", false);
                cluster.world.runFor(Duration.ofSeconds(1));
                race.write(isChecked ? "checked" : "loose", false);
            }
            race.finish();
            cluster.deployEverywhere(WITH_REFERENCE);

            assertEquals(
                    List.of(),
                    race.orphans().stream()
                            .filter(id -> id.startsWith("checked"))
                            .toList(),
                    "Seed " + Seeds.at(i));
        }
        assertTrue(outcomes.contains("plain: BrokenReference"), outcomes::toString);
    }

    @Test
    void aReferenceIsAddedOverOrphansAndRemovedOnlyWithPermission() {
        TableCluster cluster = new TableCluster(1, 3, "", WITHOUT_REFERENCE);
        cluster.join(cluster.records(Team.class).create("red", new Team()));
        cluster.join(cluster.records(Player.class).create("anna", new Player("red")));
        cluster.join(cluster.records(Player.class).create("orphan", new Player("none")));

        cluster.deployEverywhere(WITH_REFERENCE);
        cluster.join(cluster.records(Player.class).put("orphan", new Player("none")));
        cluster.fails(
                BrokenReference.class, "other", cluster.records(Player.class).put("orphan", new Player("other")));
        assertFalse(cluster.join(cluster.records(Team.class).deleteInBatches("none")));

        cluster.deployEverywhere(WITHOUT_REFERENCE);
        cluster.fails(
                UniqueUnavailable.class,
                "--allow-removal " + REFERENCE,
                cluster.records(Team.class).delete("red"));
        cluster.fails(
                UniqueUnavailable.class,
                REFERENCE,
                cluster.records(Player.class).create("bert", new Player("none")));
        for (Class<?> table : List.of(Team.class, Player.class)) {
            cluster.join(cluster.nodes
                    .typeOnRunningNode(Tables.keyOf(table))
                    .constraints()
                    .allowRemoval(REFERENCE, TIMEOUT));
        }
        assertTrue(cluster.join(cluster.records(Team.class).delete("red")));
        assertTrue(cluster.join(cluster.records(Player.class).create("bert", new Player("none"))));
    }

    @Test
    void aTypeIsNotRetiredWhileAReferenceNamesIt() {
        TableCluster cluster = new TableCluster(1, 3, "", WITH_REFERENCE);
        cluster.join(cluster.records(Team.class).create("red", new Team()));
        cluster.deployEverywhere(_ -> List.of(teams()));

        var operator = cluster.nodes.startOperator(cluster.nodes.nodes()).raft().operations();
        String players = Tables.keyOf(Player.class).group();

        cluster.fails(
                RuntimeException.class, "unique Team --allow-removal " + REFERENCE, operator.retire(players, TIMEOUT));
        cluster.join(cluster.nodes
                .typeOnRunningNode(Tables.keyOf(Team.class))
                .constraints()
                .allowRemoval(REFERENCE, TIMEOUT));
        assertTrue(cluster.join(cluster.records(Team.class).delete("red")));
        cluster.join(operator.retire(players, TIMEOUT));
    }

    @Test
    void aReferenceWaitsForProtocolVersionNine() {
        TableCluster cluster = new TableCluster(1, 1, "uitto.raft.initial-protocol-version = 8", WITH_REFERENCE);

        cluster.fails(
                UniqueUnavailable.class,
                "needs protocol version 9",
                cluster.records(Team.class).create("red", new Team()));
    }
}
