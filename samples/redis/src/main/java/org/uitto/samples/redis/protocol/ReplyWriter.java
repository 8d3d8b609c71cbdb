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
        if (reply instanceof Reply.Encoded encoded) {
            return encoded.bytes().length();
        } else if (reply instanceof Reply.Bulk bulk) {
            return (long) FRAMING_BYTES + bulk.value().length();
        } else if (reply instanceof Reply.Simple simple) {
            return (long) FRAMING_BYTES + simple.text().length();
        } else if (reply instanceof Reply.Error error) {
            return (long) FRAMING_BYTES + error.text().length();
        }
        long bytes = FRAMING_BYTES;
        for (Reply element : elementsOf(reply)) {
            bytes += estimateBytes(element);
        }
        return bytes;
    }

    static List<Reply> elementsOf(Reply reply) {
        if (reply instanceof Reply.Array array) {
            return array.elements();
        } else if (reply instanceof Reply.Map map) {
            return map.elements();
        } else if (reply instanceof Reply.Set set) {
            return set.elements();
        }
        return reply instanceof Reply.Pairs pairs ? pairs.elements() : List.of();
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
        if (reply instanceof Reply.Simple simple) {
            line('+', oneLine(simple.text()));
        } else if (reply instanceof Reply.Error error) {
            line('-', oneLine(error.text()));
        } else if (reply instanceof Reply.Number number) {
            line(':', Long.toString(number.value()));
        } else if (reply instanceof Reply.Bulk bulk) {
            bulk(bulk.value());
        } else if (reply instanceof Reply.Null nothing) {
            add(Bytes.of(isResp3 ? "_\r\n" : nothing.isArray() ? "*-1\r\n" : "$-1\r\n"));
        } else if (reply instanceof Reply.Array array) {
            all('*', array.elements().size(), array.elements());
        } else if (reply instanceof Reply.Map map) {
            int size = map.elements().size();
            all(isResp3 ? '%' : '*', isResp3 ? size / 2 : size, map.elements());
        } else if (reply instanceof Reply.Set set) {
            all(isResp3 ? '~' : '*', set.elements().size(), set.elements());
        } else if (reply instanceof Reply.Push push) {
            all(isResp3 ? '>' : '*', push.elements().size(), push.elements());
        } else if (reply instanceof Reply.Encoded encoded) {
            add(encoded.bytes());
        } else {
            writeLessCommon(reply);
        }
    }

    private void writeLessCommon(Reply reply) {
        if (reply instanceof Reply.Pairs pairs) {
            pairs(pairs.elements(), pairs.isMap());
        } else if (reply instanceof Reply.Real real) {
            String text = Numbers.text(real.value());
            if (isResp3) {
                line(',', text);
            } else {
                bulk(Bytes.of(text));
            }
        } else if (reply instanceof Reply.Verbatim verbatim) {
            Bytes text = Bytes.of(verbatim.text());
            if (isResp3) {
                line('=', Integer.toString(text.length() + 4));
                add(Bytes.of("txt:"));
                add(text);
                add(Bytes.of("\r\n"));
            } else {
                bulk(text);
            }
        } else if (reply instanceof Reply.Waiting waiting) {
            write(waiting.otherwise()); // Commands do not block inside a transaction.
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
