package org.uitto.values;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.google.protobuf.StringValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.kryo.internal.StructuralChecksum;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.Rehearsal;
import org.uitto.replicated.internal.codec.ChecksumOutput;

/** Checksums of values whose serializers have no canonical form, including Protobuf messages. */
class StructuralChecksumTest {
    record Bag(Collection<String> any) {}

    record Pair(Object first, Object second) {}

    static final class Tree {
        final String name;
        final List<Tree> neighbors = new ArrayList<>();
        final Object lock = new Object();

        @JsonIgnore
        final long loadedAtNanos = System.nanoTime();

        Tree(String name) {
            this.name = name;
        }

        static Tree cyclic(String leaf) {
            Tree root = new Tree("root");
            root.neighbors.add(new Tree(leaf));
            root.neighbors.getFirst().neighbors.add(root);
            return root;
        }
    }

    private static Struct with(Struct struct, String key) {
        return struct.toBuilder()
                .putFields(key, Value.newBuilder().setStringValue(key).build())
                .build();
    }

    private static Struct struct(String first, String second) {
        return with(with(Struct.getDefaultInstance(), first), second);
    }

    static Stream<Arguments> values() {
        return Stream.of(
                arguments(new LinkedHashSet<>(List.of(1, 2)), new LinkedHashSet<>(List.of(2, 1)), Set.of(0, 3)),
                arguments(List.of(1, 2), new ArrayList<>(List.of(1, 2)), List.of(2, 1)),
                arguments(Map.of("a", 1, "b", 2), Map.of("b", 2, "a", 1), Map.of("a", 2, "b", 1)),
                arguments(
                        List.of(List.of(1), List.of()), List.of(List.of(1), List.of()), List.of(List.of(), List.of(1))),
                arguments(new Bag(List.of("a", "b")), new Bag(List.of("b", "a")), new Bag(List.of("a", "a"))),
                arguments(new Pair("a", "b"), new Pair("a", "b"), new Pair("b", "a")),
                arguments(Optional.of(Instant.EPOCH), Optional.of(Instant.EPOCH), Optional.of(Instant.MAX)),
                arguments(new BigDecimal("1.5"), new BigDecimal("1.5"), new BigDecimal("1.6")),
                arguments(new double[] {1, 2}, new double[] {1, 2}, new double[] {1, 3}),
                arguments(Tree.cyclic("a"), Tree.cyclic("a"), Tree.cyclic("b")),
                arguments(struct("a", "b"), struct("b", "a"), struct("a", "c")));
    }

    @ParameterizedTest
    @MethodSource("values")
    void distinguishesOnlyValuesThatDiffer(Object value, Object same, Object different) {
        assertEquals(StructuralChecksum.of(value, Set.of()), StructuralChecksum.of(same, Set.of()));
        assertNotEquals(StructuralChecksum.of(value, Set.of()), StructuralChecksum.of(different, Set.of()));
    }

    @Test
    void ignoresFieldsThatAreExcludedFromTheRoundTripCheck() {
        Set<String> unchecked = Set.of(Pair.class.getName() + ".second");

        assertEquals(
                StructuralChecksum.of(new Pair(1, 2), unchecked), StructuralChecksum.of(new Pair(1, 3), unchecked));
    }

    /** An entity whose event and state are Protobuf messages. */
    static final class Labels extends ReplicatedBehavior<Labels.Add, StringValue, Struct> {
        record Add(String label, ActorRef<Struct> replyTo) {}

        @Override
        protected Struct emptyState() {
            return Struct.getDefaultInstance();
        }

        @Override
        protected CommandHandler<Add, StringValue, Struct> commandHandler() {
            return (_, add) -> Effect().persist(StringValue.of(add.label())).thenReply(add.replyTo(), after -> after);
        }

        @Override
        protected EventHandler<Struct, StringValue> eventHandler() {
            return (state, added) -> with(state, added.getValue());
        }
    }

    @Test
    void runsAndComparesEntitiesWithProtobufMessages() throws IOException {
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString("""
                uitto.kryo.registrations { "%s" = 9900 }
                pekko.actor.serialization-bindings { "com.google.protobuf.GeneratedMessageV3" = proto }
                """.formatted(Labels.Add.class.getName()))
                .withFallback(ConfigFactory.load()));
        try {
            List<String> checksums = new ArrayList<>();
            for (List<String> labels : List.of(List.of("a", "b"), List.of("b", "a"), List.of("a", "c"))) {
                var host = Rehearsal.of(Entity.of(EntityTypeKey.create(Labels.Add.class, "Labels"), _ -> new Labels())
                        .hostBehavior(kit.system()));
                var first = host.handle(
                        host.emptyState(),
                        new ShardingEnvelope<>("id", new Labels.Add(labels.get(0), Rehearsal.asker())));
                var second = host.handle(
                        first.state(), new ShardingEnvelope<>("id", new Labels.Add(labels.get(1), Rehearsal.asker())));

                assertEquals(struct(labels.get(0), labels.get(1)), second.reply());
                checksums.add(ChecksumOutput.of(kit.system(), new byte[0], second.state()));
            }
            assertEquals(checksums.get(0), checksums.get(1));
            assertNotEquals(checksums.get(0), checksums.get(2));
        } finally {
            kit.shutdownTestKit();
        }
    }
}
