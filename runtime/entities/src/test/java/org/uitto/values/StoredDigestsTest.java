package org.uitto.values;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.StructuralChecksum;
import org.uitto.replicated.internal.effect.CommandDescription;

/** Idempotency keys store these numbers, and replicas of different releases compare them. Release 0.5 has computed those in the file. */
class StoredDigestsTest {
    private static final ActorSystem<Void> SYSTEM =
            ActorSystem.create(Behaviors.empty(), "digests", ConfigFactory.defaultReference());

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    private static CommandDescription describe(Object command) {
        return CommandDescription.of(KryoCodec.get(SYSTEM), command, false);
    }

    private static String lineOf(AwkwardValues.Row row) {
        AwkwardValues.Holder holder = row.create(1);
        boolean isOwnClass = holder.value().getClass().getEnclosingClass() == AwkwardValues.class;
        Object value = isOwnClass ? holder.value() : holder;
        CommandDescription description = describe(value);
        return "%s state=%x fingerprint=%x content=%x classes=%x removed=%s unordered=%s"
                .formatted(
                        row,
                        StructuralChecksum.of(value, Set.of()),
                        StructuralChecksum.ofCommand(value),
                        description.content(),
                        description.classes(),
                        description.removed(),
                        description.unordered());
    }

    @Test
    void theDigestsNeverChange() throws IOException {
        try (InputStream file = Objects.requireNonNull(getClass().getResourceAsStream("stored-digests.txt"))) {
            assertIterableEquals(
                    new String(file.readAllBytes(), StandardCharsets.UTF_8)
                            .lines()
                            .toList(),
                    AwkwardValues.all().stream().map(StoredDigestsTest::lineOf).toList());
        }
    }

    @Test
    void differentValuesHaveDifferentDigests() {
        for (AwkwardValues.Row row : AwkwardValues.all()) {
            assertNotEquals(
                    describe(row.create(1)).content(), describe(row.create(2)).content(), row.name());
            assertNotEquals(
                    StructuralChecksum.of(row.create(1), Set.of()),
                    StructuralChecksum.of(row.create(2), Set.of()),
                    row.name());
        }
    }
}
