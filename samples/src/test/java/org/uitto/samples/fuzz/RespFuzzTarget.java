package org.uitto.samples.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.CommandReader;
import org.uitto.samples.redis.protocol.ProtocolError;
import org.uitto.samples.redis.protocol.RedisError;

/** Reads Redis commands. The result must not depend on how the network splits the bytes. */
public final class RespFuzzTarget implements FuzzTarget {
    private static final int MAX_COMMAND_BYTES = 1024;

    private record Result(List<List<Bytes>> commands, Optional<String> error) {}

    @Override
    public List<byte[]> seeds() {
        return Stream.of(
                        "*1\r\n$4\r\nPING\r\n",
                        "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$0\r\n\r\n*0\r\n*-1\r\n*2\r\n$3\r\nGET\r\n$1\r\nk\r\n",
                        "\r\nSET \"a\\x41\\n b\" 'c\\'d'\r\nGET a\n")
                .map(text -> text.getBytes(UTF_8))
                .toList();
    }

    @Override
    public boolean parse(byte[] input) {
        boolean needsAuth = input.length % 2 == 0;
        Result whole = read(input, Math.max(1, input.length), needsAuth);
        Result split = read(input, 1 + input.length % 7, needsAuth);
        FuzzTarget.check(whole.equals(split), () -> whole + " differs from " + split);
        FuzzTarget.check(whole.commands().stream().noneMatch(List::isEmpty), () -> "A command has no arguments");
        return whole.error().isEmpty();
    }

    private static Result read(byte[] input, int chunkBytes, boolean needsAuth) {
        CommandReader reader = new CommandReader(MAX_COMMAND_BYTES);
        List<List<Bytes>> commands = new ArrayList<>();
        try {
            for (int at = 0; at < input.length; at += chunkBytes) {
                reader.add(Arrays.copyOfRange(input, at, Math.min(input.length, at + chunkBytes)));
                for (List<Bytes> command = reader.next(needsAuth); command != null; command = reader.next(needsAuth)) {
                    commands.add(command);
                }
            }
            return new Result(commands, Optional.empty());
        } catch (ProtocolError | RedisError e) {
            return new Result(commands, Optional.of(String.valueOf(e.getMessage())));
        }
    }
}
