package org.uitto.replicated.internal.part;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.typesafe.config.ConfigFactory;
import java.util.HexFormat;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.part.TransactionOutcome.Conflict;
import org.uitto.replicated.internal.part.TransactionOutcome.Done;
import org.uitto.replicated.internal.part.TransactionOutcome.Fallback;
import org.uitto.replicated.internal.part.TransactionOutcome.FencedOut;
import org.uitto.replicated.internal.part.TransactionOutcome.NeedsType;
import org.uitto.replicated.internal.part.TransactionOutcome.Refused;
import org.uitto.replicated.internal.part.TransactionOutcome.Repeated;
import org.uitto.replicated.internal.part.TransactionOutcome.Running;
import org.uitto.replicated.internal.part.TransactionOutcome.Thrown;

/** Compares the serialized form of each outcome with the bytes that Uitto 0.8 writes. */
class TransactionOutcomeTest {
    private static final ActorSystem<Void> SYSTEM =
            ActorSystem.create(Behaviors.empty(), "outcomes", ConfigFactory.defaultReference());

    /** The schemas of the header, which follow each outcome. */
    private static final String SCHEMAS =
            "01ac060004096b696ee4ad060004737465f008656e7469747949e40962797465f30a00ad0602";

    private final ValueCodec codec = new ValueCodec(SYSTEM);

    @AfterAll
    static void stop() {
        SYSTEM.terminate();
    }

    static List<Arguments> outcomes() {
        return List.of(
                arguments(
                        new Done(List.of("a"), new byte[] {7}),
                        "637469558121000000c60200003831b20c00000004ae06444f4ec501810b010714000000810100000061"),
                arguments(
                        new Done(List.of()).withMark(5),
                        "63746955811e000000c60200003831b21300000004ae06444f4ec501810b080000000000000005"),
                arguments(
                        new Conflict(1, "id", "doubt").withMark(5),
                        "637469558131000000c60200003831b21800000004ae06434f4e464c4943d40269e40b080000000000000005140000008105000000646f756274"),
                arguments(
                        new FencedOut(5),
                        "637469558122000000c60200003831b21700000004ae06434f4e464c4943d401810b080000000000000005"),
                arguments(
                        new Refused(2, "a", "why"),
                        "637469558125000000c60200003831b21000000004ae06524546555345c4047768f90b0014000000810100000061"),
                arguments(
                        new Repeated(new byte[] {7}, List.of("a")),
                        "637469558125000000c60200003831b21000000004ae0652455045415445c401810b010714000000810100000061"),
                arguments(
                        new Thrown(new StatusReply.ErrorMessage("no"), "at"),
                        "637469558127000000c60200003831b20e00000004ae065448524f57ce0161f40b001000000053cd040000000a026e6f"),
                arguments(
                        new NeedsType("type"),
                        "63746955811f000000c60200003831b21400000004ae064e454544535f545950c501747970e50b00"),
                arguments(
                        new Fallback("why"),
                        "63746955811c000000c60200003831b21100000004ae0646414c4c424143cb017768f90b00"),
                arguments(
                        new Running("scan"),
                        "637469558126000000c60200003831b20e00000004ae0652554e4e494ec701810b001400000081040000007363616e"));
    }

    @ParameterizedTest
    @MethodSource("outcomes")
    void writesAndReadsTheReleasedForm(TransactionOutcome outcome, String hex) throws Exception {
        Object read = codec.readSingle(ByteString.fromArray(HexFormat.of().parseHex(hex + SCHEMAS)));

        assertEquals(hex + SCHEMAS, hexOf(outcome));
        assertEquals(outcome.getClass(), read.getClass());
        assertEquals(hex + SCHEMAS, hexOf(read));
    }

    private String hexOf(Object outcome) throws Exception {
        return HexFormat.of().formatHex(codec.write(List.of(outcome)));
    }
}
