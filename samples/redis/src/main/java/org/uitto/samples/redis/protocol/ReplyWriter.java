package org.uitto.samples.redis.protocol;

import static com.google.common.primitives.Bytes.concat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Writes replies as RESP3, or as RESP2, which has fewer types. */
public final class ReplyWriter {
    private static final Bytes OK = Bytes.of("+OK\r\n");

    private boolean isResp3;
    private final byte[] buffer;
    private int length;

    /** The output before {@link #buffer}. A value that does not fit there is shared instead of copied. */
    private final List<byte[]> parts = new ArrayList<>();

    /** The bytes that {@link #estimateBytes} adds for the framing of each element. */
    private static final int FRAMING_BYTES = 16;

    /** @param capacity the size of the buffer, in bytes */
    public ReplyWriter(int capacity) {
        this.buffer = new byte[capacity];
    }

    @SuppressWarnings("ReferenceEquality") // The constant replies are single instances.
    public static Bytes write(Reply reply, boolean isResp3) {
        if (reply == Reply.OK) {
            return OK;
        } else if (reply instanceof Reply.Encoded encoded) {
            return encoded.bytes();
        }
        ReplyWriter writer = new ReplyWriter((int) Math.min(estimateBytes(reply), 64 * 1024));
        writer.append(reply, isResp3);
        List<byte[]> all = writer.finish();
        return Bytes.wrap(all.size() == 1 ? all.getFirst() : concat(all.toArray(byte[][]::new)));
    }

    /** Returns the approximate size of the encoded reply, without encoding it. */
    public static long estimateBytes(Reply reply) {
        return switch (reply) {
            case Reply.Encoded encoded -> encoded.bytes().length();
            case Reply.Bulk bulk -> (long) FRAMING_BYTES + bulk.value().length();
            case Reply.Simple simple -> (long) FRAMING_BYTES + simple.text().length();
            case Reply.Error error -> (long) FRAMING_BYTES + error.text().length();
            case Reply.Number _,
                    Reply.Null _,
                    Reply.Array _,
                    Reply.Map _,
                    Reply.Set _,
                    Reply.Pairs _,
                    Reply.Real _,
                    Reply.Verbatim _,
                    Reply.Push _,
                    Reply.Waiting _ -> {
                long bytes = FRAMING_BYTES;
                for (Reply element : elementsOf(reply)) {
                    bytes += estimateBytes(element);
                }
                yield bytes;
            }
        };
    }

    static List<Reply> elementsOf(Reply reply) {
        return switch (reply) {
            case Reply.Array array -> array.elements();
            case Reply.Map map -> map.elements();
            case Reply.Set set -> set.elements();
            case Reply.Pairs pairs -> pairs.elements();
            case Reply.Simple _,
                    Reply.Error _,
                    Reply.Number _,
                    Reply.Bulk _,
                    Reply.Null _,
                    Reply.Real _,
                    Reply.Verbatim _,
                    Reply.Push _,
                    Reply.Encoded _,
                    Reply.Waiting _ -> List.of();
        };
    }

    /** Encodes a reply after the earlier ones. */
    public void append(Reply reply, boolean asResp3) {
        isResp3 = asResp3;
        write(reply);
    }

    /** Empties the buffer, and returns all output so far, which must not be modified. */
    public List<byte[]> finish() {
        if (length > 0) {
            parts.add(Arrays.copyOf(buffer, length));
            length = 0;
        }
        return parts;
    }

    private void write(Reply reply) {
        switch (reply) {
            case Reply.Simple simple -> line('+', oneLine(simple.text()));
            case Reply.Error error -> line('-', oneLine(error.text()));
            case Reply.Number number -> line(':', Long.toString(number.value()));
            case Reply.Bulk bulk -> bulk(bulk.value());
            case Reply.Null nothing -> add(Bytes.of(isResp3 ? "_\r\n" : nothing.isArray() ? "*-1\r\n" : "$-1\r\n"));
            case Reply.Array array -> all('*', array.elements().size(), array.elements());
            case Reply.Map map -> {
                int size = map.elements().size();
                all(isResp3 ? '%' : '*', isResp3 ? size / 2 : size, map.elements());
            }
            case Reply.Set set -> all(isResp3 ? '~' : '*', set.elements().size(), set.elements());
            case Reply.Push push -> all(isResp3 ? '>' : '*', push.elements().size(), push.elements());
            case Reply.Encoded encoded -> add(encoded.bytes());
            case Reply.Pairs pairs -> pairs(pairs.elements(), pairs.isMap());
            case Reply.Real real -> {
                String text = Numbers.text(real.value());
                if (isResp3) {
                    line(',', text);
                } else {
                    bulk(Bytes.of(text));
                }
            }
            case Reply.Verbatim verbatim -> {
                Bytes text = Bytes.of(verbatim.text());
                if (isResp3) {
                    line('=', Integer.toString(text.length() + 4));
                    add(Bytes.of("txt:"));
                    add(text);
                    add(Bytes.of("\r\n"));
                } else {
                    bulk(text);
                }
            }
            case Reply.Waiting waiting -> write(waiting.otherwise()); // Commands do not block inside a transaction.
        }
    }

    private static String oneLine(String text) {
        return text.indexOf('\n') < 0 && text.indexOf('\r') < 0 ? text : text.replaceAll("[\r\n]", " ");
    }

    private void all(char type, int count, List<Reply> elements) {
        line(type, Integer.toString(count));
        elements.forEach(this::write);
    }

    private void pairs(List<Reply> elements, boolean isMap) {
        if (isMap && isResp3) {
            all('%', elements.size() / 2, elements);
        } else if (isMap || isResp3) {
            line('*', Integer.toString(elements.size() / 2));
            for (int i = 0; i < elements.size(); i += 2) {
                all('*', 2, elements.subList(i, i + 2));
            }
        } else {
            all('*', elements.size(), elements);
        }
    }

    private void bulk(Bytes value) {
        line('$', Integer.toString(value.length()));
        add(value);
        add('\r', '\n');
    }

    private void line(char type, String text) {
        add(new byte[] {(byte) type});
        add(text.getBytes(StandardCharsets.UTF_8));
        add('\r', '\n');
    }

    private void add(Bytes bytes) {
        add(bytes.shared());
    }

    private void add(char one, char other) {
        add(new byte[] {(byte) one, (byte) other});
    }

    private void add(byte[] bytes) {
        if (length + bytes.length > buffer.length) {
            finish().add(bytes);
            return;
        }
        System.arraycopy(bytes, 0, buffer, length, bytes.length);
        length += bytes.length;
    }
}
