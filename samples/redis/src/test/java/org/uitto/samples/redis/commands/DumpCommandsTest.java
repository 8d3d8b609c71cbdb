package org.uitto.samples.redis.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;

class DumpCommandsTest {
    private final CommandRunner redis = new CommandRunner();

    private Reply restore(String key, Bytes dump) {
        return redis.run(List.of(Bytes.of("RESTORE"), Bytes.of(key), Bytes.of(0), dump));
    }

    @ParameterizedTest
    @CsvSource({
        "SET k text, GET copy, text",
        "HSET k b 1 a 2, HGETALL copy, b 1 a 2",
        "SADD k 3 1 2, SMEMBERS copy, 1 2 3",
        "RPUSH k a b, LRANGE copy 0 -1, a b",
        "ZADD k 2 a 1.5 b, ZRANGE copy 0 -1 WITHSCORES, b 1.5 a 2",
        "XADD k 1-1 a b, XRANGE copy - +, 1-1 a b"
    })
    void restoresItsOwnDumps(String make, String query, String expected) {
        redis.lines(make);
        Reply.Bulk dump = (Reply.Bulk) redis.run("DUMP", "k");

        assertEquals(Reply.OK, restore("copy", dump.value()));
        assertEquals(expected, redis.lines(query));
        assertTrue(CommandRunner.show(restore("copy", dump.value())).startsWith("BUSYKEY"));
        Bytes corrupt = dump.value().slice(1, dump.value().length());
        assertEquals("ERR DUMP payload version or checksum are wrong", CommandRunner.show(restore("other", corrupt)));
    }

    /** Dumped by Debian's Redis 7.0.15. */
    @ParameterizedTest
    @CsvSource({
        "00c30938016161e02b000161610a00f166d3ae13a66262, GET k,"
                + " aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa",
        "10141400000004008161020101816202f290eefe04ff0a00c5e4b2fb4f855031, HGETALL k, a 1 b -70000",
        "0b0e0200000003000000d4fe010002000a00bddd0046b38de81d, SMEMBERS k, -300 1 2",
        "020101780a00ffe880ba760c2f09, SMEMBERS k, x",
        "12010210100000000300816102c3e802816202ff0a00b5b33bfaa35b7a31, LRANGE k 0 -1, a 1000 b",
        "111414000000040081620283312e35048161020201ff0a00a24ab221c6c0aa3f, ZRANGE k 0 -1 WITHSCORES, b 1.5 a 2",
        "130110000000000000000100000000000000013838000000160002010101010181610200010301000100018162020401020101010001816302040100010201000101018178028163020601ff0203010201010103010167030103020000000000000001000000000000000101731f96a2010000010000000000000003000000000000000101731f96a2010000010203616e6e01731f96a2010000010000000000000003000000000000000103626f6201731f96a201000001000000000000000100000000000000010a00e58e27a29775fe51,"
                + " XRANGE k - +, 2-1 a c 3-1 x c",
        "130110000000000000000100000000000000013838000000160002010101010181610200010301000100018162020401020101010001816302040100010201000101018178028163020601ff0203010201010103010167030103020000000000000001000000000000000101731f96a2010000010000000000000003000000000000000101731f96a2010000010203616e6e01731f96a2010000010000000000000003000000000000000103626f6201731f96a201000001000000000000000100000000000000010a00e58e27a29775fe51,"
                + " XPENDING k g, 2 1-1 3-1 ann 1 bob 1"
    })
    void restoresDumpsOfRedis70(String dump, String query, String expected) {
        assertEquals(Reply.OK, restore("k", Bytes.wrap(HexFormat.of().parseHex(dump))));
        assertEquals(expected, redis.lines(query));
    }

    /** Appends the correct checksum. */
    private static Bytes withChecksum(Bytes content) {
        long sum = Long.reverseBytes(DumpCommands.checksum(content));
        return content.plus(
                Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(sum).array()));
    }

    /** Encodings that changed between Redis 7.0 and 7.2. */
    @ParameterizedTest
    @CsvSource({
        "14141400000004008161020101816202f290eefe04ff0b00, SISMEMBER k -70000, 1",
        "150110000000000000000100000000000000013838000000160002010101010181610200010301000100018162020401020101010001816302040100010201000101018178028163020601ff0203010201010103010167030103020000000000000001000000000000000101731f96a2010000010000000000000003000000000000000101731f96a2010000010203616e6e01731f96a201000001731f96a2010000010000000000000003000000000000000103626f6201731f96a201000001731f96a201000001000000000000000100000000000000010b00,"
                + " XPENDING k g, 2 1-1 3-1 ann 1 bob 1"
    })
    void restoresDumpsOfRedis72(String content, String query, String expected) {
        assertEquals(
                Reply.OK, restore("k", withChecksum(Bytes.wrap(HexFormat.of().parseHex(content)))));
        assertEquals(expected, redis.lines(query));
    }

    @ParameterizedTest
    @CsvSource({
        "intset of width 0, 0b0a00000000010000000100",
        "negative listpack length, 140b000000000000f0ffffffff",
        "negative uncompressed length, 00c30181ffffffffffffffff00",
        "NaN score, 05010161000000000000f87f",
        "stream entries out of order, 1301100000000000000001000000000000000128000000000000020100010101816102000102010101000181610204010201000100018161020401ff020901010100000200",
        "stream entry after the last id, 1301100000000000000001000000000000000128000000000000020100010101816102000102010001000181610204010201050100018161020401ff020201010100000200"
    })
    void rejectsAnInvalidPayload(String fault, String content) {
        Bytes dump = withChecksum(Bytes.wrap(HexFormat.of().parseHex(content + "0a00")));

        assertEquals("ERR Bad data format", CommandRunner.show(restore("k", dump)), fault);
    }

    @Test
    void rejectsMisorderedAndEmptyCollections() {
        redis.lines("SADD k a b");
        Bytes dump = ((Reply.Bulk) redis.run("DUMP", "k")).value();
        byte[] content = dump.slice(0, dump.length() - Long.BYTES).shared();
        for (int i = 0; i < content.length; i++) {
            content[i] = (byte) (content[i] == 'a' ? 'b' : content[i] == 'b' ? 'a' : content[i]);
        }

        assertEquals("ERR Bad data format", CommandRunner.show(restore("swapped", withChecksum(Bytes.wrap(content)))));
        Bytes noItems = Bytes.wrap(new byte[] {1, 0, 10, 0});
        assertEquals("ERR Bad data format", CommandRunner.show(restore("none", withChecksum(noItems))));
        assertEquals("1", redis.lines("DBSIZE"));
    }
}
