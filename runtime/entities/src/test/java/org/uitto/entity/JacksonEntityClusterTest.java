package org.uitto.entity;

import static java.util.function.UnaryOperator.identity;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.backup.BackupChain;
import org.uitto.backup.Backups;
import org.uitto.backup.Restore;
import org.uitto.entity.Playlist.Summary;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SnapshotOutcome;

/** Entities without Kryo ids on nodes with disks. */
@Tag("thorough")
@Timeout(300)
class JacksonEntityClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String GROUP = Playlist.KEY.group();
    private static final String CBOR = Playlist.bindingTo("jackson-cbor");

    @TempDir
    private Path folder = Path.of("");

    private LoopbackCluster cluster = clusterOf("a");

    private static LoopbackCluster clusterOf(String... nodes) {
        return new LoopbackCluster(ConfigFactory.parseString("""
                uitto.log.snapshot-store = "uitto.snapshot-store"
                uitto.entities.awake = 2
                """), nodes);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String disk(String name) {
        return """
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(folder.resolve(name + "/journal"), folder.resolve(name + "/snapshots"));
    }

    private ClusterSharding restart(String node, String settings, Entity<?, ?> entity) {
        cluster.stop(node);
        ClusterSharding sharding = ClusterSharding.get(cluster.startNode(node, settings));
        sharding.init(entity);
        return sharding;
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private EntityRef<Playlist.Command> playlist(String node, String id) {
        return ClusterSharding.get(cluster.system(node)).entityRefFor(Playlist.KEY, id);
    }

    private Summary play(String node, String id, String title) throws Exception {
        return joined(
                playlist(node, id).<Summary>askWithStatus(replyTo -> new Playlist.Play(title, replyTo), PATIENCE));
    }

    private Operations operations() {
        return Raft.get(cluster.system("a")).operations();
    }

    private ReplicaStatus status(String node) throws Exception {
        return joined(operations().status(GROUP, cluster.contact(node), PATIENCE));
    }

    private void snapshot(String node) throws Exception {
        assertEquals(
                SnapshotOutcome.Result.TAKEN,
                joined(operations().takeSnapshot(GROUP, cluster.contact(node), PATIENCE))
                        .result());
    }

    @Test
    void agreesAfterARestartAndRepairsARealDivergence() throws Exception {
        cluster = clusterOf("a", "b", "c");
        List<String> nodes = List.of("a", "b", "c");
        nodes.forEach(node -> restart(node, disk(node) + CBOR, Playlist.entity(identity())));
        for (int i = 0; i < 30; i++) {
            assertEquals(
                    i / 5 + 1,
                    play(nodes.get(i % 3), "list" + i % 5, "title " + (100 - 7 * i))
                            .history()
                            .size());
        }
        for (String node : nodes) {
            Throwable failure = assertThrows(ExecutionException.class, () -> play(node, "list0", ""));
            assertTrue(String.valueOf(failure.getMessage()).contains("No title"), failure::toString);
        }

        snapshot("b");
        AtomicBoolean hasBug = new AtomicBoolean();
        restart("b", disk("b") + CBOR, Playlist.entity(title -> hasBug.getAndSet(false) ? "wrong" : title));
        Summary last = play("b", "list0", "last");

        for (String node : nodes) {
            assertEquals(
                    last,
                    joined(playlist(node, "list0")
                            .<Summary>read(Consistency.linearizable(), Playlist.Get::new, PATIENCE)));
        }
        awaitEqualStates();

        hasBug.set(true);
        play("a", "list0", "right");
        await().until(() -> !hasBug.get());
        awaitEqualStates();
        assertFalse(play("b", "list0", "after the repair").history().contains("wrong"));
    }

    @Test
    void aCommandOrReplyWithARenamedPropertyFailsInsteadOfHavingItsDefault() throws Exception {
        cluster = new LoopbackCluster(ConfigFactory.parseString(CBOR), "a");
        restart("a", "", Playlist.entity(identity()));
        play("a", "list", "first");
        // With a naming strategy, the client's classes act as a release that has renamed all properties but replyTo.
        JacksonObjectMapperProvider.get(cluster.startClient("client"))
                .getOrCreate("jackson-cbor", Optional.empty())
                .setPropertyNamingStrategy(new PropertyNamingStrategies.NamingBase() {
                    private static final long serialVersionUID = 1;

                    @Override
                    public String translate(String name) {
                        return name.equals("replyTo") ? name : name + "2";
                    }
                });

        String ofCommand = "" + assertThrows(ExecutionException.class, () -> play("client", "list", "renamed"));
        String ofReply = ""
                + assertThrows(
                        ExecutionException.class,
                        () -> joined(playlist("client", "list").<Summary>ask(Playlist.Get::new, PATIENCE)));

        assertTrue(ofCommand.contains("Rejected") && ofCommand.contains("unknown property title2"), ofCommand);
        assertTrue(ofReply.contains("UnknownOutcome") && ofReply.contains("unknown property"), ofReply);
        assertEquals(List.of("first", "second"), play("a", "list", "second").history());
    }

    private void awaitEqualStates() throws Exception {
        await().until(() -> {
            String digest = status("a").stateDigest();
            return !digest.isEmpty()
                    && digest.equals(status("b").stateDigest())
                    && digest.equals(status("c").stateDigest());
        });
    }

    /** The next release of {@link Playlist}, in which the classes and their fields have other names. */
    static final class Album extends ReplicatedBehavior<Album.Show, Album.Heard, Album.Tracks> {
        static final EntityTypeKey<Show> KEY = EntityTypeKey.create(Show.class, Playlist.KEY.name());

        static final String MIGRATIONS = """
                pekko.serialization.jackson.migrations { "%2$s" = "%1$s", "%3$s" = "%1$s", "%4$s" = "%1$s", "%5$s" = "%1$s" }
                """.formatted(
                        Renaming.class.getName(),
                        Playlist.Played.class.getName(),
                        Playlist.State.class.getName(),
                        Heard.class.getName(),
                        Tracks.class.getName());

        public record Show(ActorRef<Tracks> replyTo) implements Playlist.Bound {}

        public record Heard(String track) implements Playlist.Bound {}

        public record Tracks(List<String> heard) implements Playlist.Bound {}

        @Override
        protected Tracks emptyState() {
            return new Tracks(List.of());
        }

        @Override
        protected CommandHandler<Show, Heard, Tracks> commandHandler() {
            return (state, show) -> Effect().reply(show.replyTo(), state);
        }

        @Override
        protected EventHandler<Tracks, Heard> eventHandler() {
            return (state, event) -> {
                List<String> heard = new ArrayList<>(state.heard());
                heard.add(event.track());
                return new Tracks(heard);
            };
        }
    }

    /** Migrates the events and states of {@link Playlist} to those of {@link Album}. */
    public static final class Renaming extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public String transformClassName(int fromVersion, String className) {
            return (className.endsWith("Played") ? Album.Heard.class : Album.Tracks.class).getName();
        }

        @Override
        public JsonNode transform(int fromVersion, JsonNode json) {
            ObjectNode fields = (ObjectNode) json;
            fields.remove(List.of("counts", "titles", "moods"));
            Map.of("title", "track", "history", "heard").forEach((before, after) -> {
                if (fields.has(before)) {
                    fields.set(after, fields.remove(before));
                }
            });
            return fields;
        }
    }

    @Test
    void migratesTheStatesAndEventsOfARestoredBackup() throws Exception {
        restart("a", disk("a") + CBOR, Playlist.entity(identity()));
        play("a", "old", "in the snapshot");
        snapshot("a");
        play("a", "old", "in the log");
        Path file = folder.resolve("backup");
        joined(operations().backups().make(new Backups.Wanted(List.of(GROUP), file, Optional.empty(), PATIENCE)));
        cluster.stop("a");

        Restore.to(cluster.settingsOf("a", disk("restored")), BackupChain.endingWith(file)); // Without the binding.
        ClusterSharding sharding =
                restart("a", disk("restored") + CBOR + Album.MIGRATIONS, Entity.of(Album.KEY, _ -> new Album()));

        assertEquals(
                List.of("in the snapshot", "in the log"),
                joined(sharding.entityRefFor(Album.KEY, "old").<Album.Tracks>ask(Album.Show::new, PATIENCE))
                        .heard());
    }
}
