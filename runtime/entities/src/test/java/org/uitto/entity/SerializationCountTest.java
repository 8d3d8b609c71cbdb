package org.uitto.entity;

import static java.util.function.UnaryOperator.identity;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.pekko.serialization.JSerializer;
import org.junit.jupiter.api.Test;
import org.uitto.LoopbackCluster;
import org.uitto.entity.Playlist.Summary;

/** Counts the calls of an application's serializer. The round-trip check adds a few. */
class SerializationCountTest {
    private static final int COMMANDS = 600;
    private static final int ENTITIES = 60;
    private static final Map<String, Integer> CALLS = new ConcurrentHashMap<>();

    public static final class CountingSerializer extends JSerializer {
        private final ObjectMapper mapper = new ObjectMapper();

        @Override
        public int identifier() {
            return 7_169;
        }

        @Override
        public boolean includeManifest() {
            return true;
        }

        @Override
        public byte[] toBinary(Object value) {
            CALLS.merge("write " + value.getClass().getSimpleName(), 1, Integer::sum);
            try {
                return mapper.writeValueAsBytes(value);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Object fromBinaryJava(byte[] bytes, Class<?> type) {
            CALLS.merge("read " + type.getSimpleName(), 1, Integer::sum);
            try {
                return mapper.readValue(bytes, type);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Test
    void aLeaderSerializesEachEventAndLocalReplyOnceAndKeepsItsStatesActive() throws Exception {
        String settings = Playlist.bindingTo("jackson-cbor")
                + """
                # The proxy would read the replies to repeated commands again.
                uitto.proxy { resend-after = 50 s, give-up-after = 60 s }
                pekko.actor.serializers.counting = "%s"
                pekko.actor.serialization-bindings { "%s" = counting, "%s" = counting, "%s" = counting }
                """.formatted(
                                CountingSerializer.class.getName(),
                                Playlist.Played.class.getName(),
                                Summary.class.getName(),
                                Playlist.State.class.getName());
        try (LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.parseString(settings), "a")) {
            ClusterSharding sharding = ClusterSharding.get(cluster.startNode("a"));
            sharding.init(Playlist.entity(identity()));
            play(sharding, 0).get();
            CALLS.clear();

            List<CompletableFuture<Summary>> replies = IntStream.range(0, COMMANDS)
                    .mapToObj(i -> play(sharding, 1 + i % ENTITIES))
                    .toList();

            for (int i = 0; i < COMMANDS; i++) {
                assertEquals(1 + i / ENTITIES, replies.get(i).get().history().size());
            }
            for (String call : List.of("write Played", "read Played", "write Summary", "read Summary")) {
                int count = CALLS.getOrDefault(call, 0);
                assertTrue(count >= COMMANDS && count < COMMANDS * 3 / 2, CALLS::toString);
            }
            assertTrue(CALLS.getOrDefault("read State", 0) < COMMANDS / 2, CALLS::toString);
        }
    }

    private static CompletableFuture<Summary> play(ClusterSharding sharding, int id) {
        return sharding.entityRefFor(Playlist.KEY, "list" + id)
                .<Summary>askWithStatus(replyTo -> new Playlist.Play("title", replyTo), Duration.ofSeconds(60))
                .toCompletableFuture();
    }
}
