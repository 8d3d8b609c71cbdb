package org.uitto.samples.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.net.URI;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;

/** Sends any commands in one pipeline, and returns the replies as text. */
final class RawClient implements AutoCloseable {
    private final Jedis client;

    RawClient(URI server) {
        this.client = new Jedis(server, 120_000);
    }

    List<String> pipeline(List<? extends List<?>> commands) {
        for (List<?> command : commands) {
            byte[][] words = command.stream()
                    .map(word -> word.toString().getBytes(ISO_8859_1))
                    .toArray(byte[][]::new);
            client.getConnection().sendCommand(() -> words[0], Arrays.copyOfRange(words, 1, words.length));
        }
        return read(commands.size());
    }

    String call(Object... command) {
        return pipeline(List.of(List.of(command))).getFirst();
    }

    List<String> read(int count) {
        return client.getConnection().getMany(count).stream()
                .map(RawClient::text)
                .toList();
    }

    private static String text(@Nullable Object reply) {
        if (reply instanceof List<?> elements) {
            return elements.stream().map(RawClient::text).toList().toString();
        } else if (reply instanceof Exception error) {
            return "-" + error.getMessage();
        }
        return reply instanceof byte[] bytes ? new String(bytes, ISO_8859_1) : String.valueOf(reply);
    }

    @Override
    public void close() {
        client.close();
    }
}
