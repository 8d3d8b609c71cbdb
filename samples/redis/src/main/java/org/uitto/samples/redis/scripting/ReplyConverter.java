package org.uitto.samples.redis.scripting;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.LuaNumber;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Numbers;
import org.uitto.samples.redis.protocol.Reply;

/** Converts between replies and Lua values, by the rules of Redis. */
final class ReplyConverter {
    static final LuaString ERR = LuaStrings.of("err");
    static final LuaString OK = LuaStrings.of("ok");

    private static final LuaString DOUBLE = LuaStrings.of("double");
    private static final LuaString MAP = LuaStrings.of("map");
    private static final LuaString SET = LuaStrings.of("set");
    private static final LuaString BIG_NUMBER = LuaStrings.of("big_number");
    private static final LuaString VERBATIM = LuaStrings.of("verbatim_string");
    private static final LuaString FORMAT = LuaStrings.of("format");
    private static final LuaString STRING = LuaStrings.of("string");

    /** The maximum nesting of a reply, which is encoded recursively. */
    private static final int MAX_DEPTH = 128;

    private final ResourceMeter meter;
    private final boolean isClientResp3;

    /** The protocol version that the script has chosen with {@code redis.setresp}. */
    private boolean isScriptResp3;

    ReplyConverter(ResourceMeter meter, boolean isClientResp3) {
        this.meter = meter;
        this.isClientResp3 = isClientResp3;
    }

    void useResp3(boolean isUsed) {
        isScriptResp3 = isUsed;
    }

    /** Converts the reply of a command. */
    LuaValue toLua(Reply reply) {
        meter.reserve(ResourceMeter.OBJECT_BYTES);
        return switch (reply) {
            case Reply.Bulk bulk -> {
                meter.reserve(bulk.value().length());
                yield LuaStrings.of(bulk.value());
            }
            case Reply.Number number -> LuaValue.valueOf((double) number.value());
            case Reply.Array array -> sequence(array.elements());
            case Reply.Null _ -> isScriptResp3 ? LuaValue.NIL : LuaValue.FALSE;
            case Reply.Simple simple -> Table.of(OK, LuaStrings.of(Bytes.of(simple.text())));
            case Reply.Error error -> Table.of(ERR, LuaStrings.of(Bytes.of(error.text())));
            case Reply.Waiting waiting -> toLua(waiting.otherwise()); // Commands do not block inside a script.
            case Reply.Real real ->
                isScriptResp3
                        ? Table.of(DOUBLE, LuaValue.valueOf(real.value()))
                        : LuaStrings.of(Numbers.text(real.value()));
            case Reply.Map map -> isScriptResp3 ? map(map.elements()) : sequence(map.elements());
            case Reply.Set set -> isScriptResp3 ? set(set.elements()) : sequence(set.elements());
            case Reply.Pairs pairs -> {
                if (pairs.isMap() == isScriptResp3) {
                    yield isScriptResp3 ? map(pairs.elements()) : sequence(pairs.elements());
                }
                List<Reply> nested = new ArrayList<>();
                for (int i = 0; i < pairs.elements().size(); i += 2) {
                    nested.add(Reply.array(pairs.elements().subList(i, i + 2)));
                }
                yield sequence(nested);
            }
            case Reply.Verbatim _, Reply.Push _, Reply.Encoded _ ->
                throw new IllegalStateException("No command that a script can call replies with "
                        + reply.getClass().getSimpleName());
        };
    }

    private Table sequence(List<Reply> elements) {
        List<LuaValue> values = new ArrayList<>(elements.size());
        elements.forEach(element -> values.add(toLua(element)));
        return Table.sequence(values);
    }

    private Table map(List<Reply> keysAndValues) {
        Table map = new Table();
        for (int i = 0; i < keysAndValues.size(); i += 2) {
            map.store(toLua(keysAndValues.get(i)), toLua(keysAndValues.get(i + 1)));
        }
        return Table.of(MAP, map);
    }

    private Table set(List<Reply> members) {
        Table set = new Table();
        members.forEach(member -> set.store(toLua(member), LuaValue.TRUE));
        return Table.of(SET, set);
    }

    /** Converts the result of a script. */
    Reply toReply(LuaValue value) {
        return toReply(value, 0);
    }

    private Reply toReply(LuaValue value, int depth) {
        meter.retain(ResourceMeter.NUMBER_BYTES);
        if (value instanceof LuaString text) {
            return Reply.of(bytes(text));
        } else if (value instanceof LuaNumber) {
            return Reply.of(LuaNumbers.truncate(value.todouble()));
        } else if (value instanceof Table table) {
            return depth == MAX_DEPTH ? new Reply.Error("ERR reached lua stack limit") : tableToReply(table, depth + 1);
        } else if (!value.isboolean()) {
            return Reply.NULL;
        } else if (isScriptResp3 && isClientResp3) {
            return new Reply.Encoded(Bytes.of(value.toboolean() ? "#t\r\n" : "#f\r\n"));
        }
        return value.toboolean() ? Reply.ONE : isScriptResp3 ? Reply.ZERO : Reply.NULL;
    }

    private Bytes bytes(LuaString text) {
        meter.retain(text.m_length);
        return LuaStrings.bytes(text);
    }

    private Reply tableToReply(Table table, int depth) {
        meter.retain(ResourceMeter.OBJECT_BYTES);
        Reply scalar = taggedScalar(table);
        if (scalar != null) {
            return scalar;
        }
        List<Reply> elements = new ArrayList<>();
        if (table.rawget(MAP) instanceof Table map) {
            map.forEach(meter, (key, value) -> {
                elements.add(toReply(key, depth));
                elements.add(toReply(value, depth));
            });
            return new Reply.Map(elements);
        } else if (table.rawget(SET) instanceof Table set) {
            set.forEach(meter, (member, _) -> elements.add(toReply(member, depth)));
            return new Reply.Set(elements);
        }
        for (int i = 1; !table.rawget(i).isnil(); i++) {
            elements.add(toReply(table.rawget(i), depth));
        }
        return Reply.array(elements);
    }

    /** Converts a table such as <code>{ok = 'fine'}</code>; null if it has no such field. */
    private @Nullable Reply taggedScalar(Table table) {
        if (table.rawget(ERR) instanceof LuaString text) {
            return new Reply.Error(bytes(text).toString());
        } else if (table.rawget(OK) instanceof LuaString text) {
            return new Reply.Simple(bytes(text).toString());
        } else if (table.rawget(DOUBLE) instanceof LuaNumber number) {
            return Reply.of(number.todouble());
        } else if (table.rawget(BIG_NUMBER) instanceof LuaString number) {
            String line = bytes(number).toString().replaceAll("[\r\n]", " ");
            return isClientResp3 ? new Reply.Encoded(Bytes.of("(" + line + "\r\n")) : Reply.of(line);
        } else if (table.rawget(VERBATIM) instanceof Table verbatim
                && verbatim.rawget(FORMAT) instanceof LuaString format
                && verbatim.rawget(STRING) instanceof LuaString text) {
            return isClientResp3 ? verbatim(format, bytes(text)) : Reply.of(bytes(text));
        }
        return null;
    }

    private static Reply verbatim(LuaString format, Bytes text) {
        ByteArrayOutputStream encoded = new ByteArrayOutputStream();
        encoded.writeBytes(Bytes.of("=" + (text.length() + 4) + "\r\n").shared());
        for (int i = 0; i < 3; i++) {
            encoded.write(i < format.m_length ? format.luaByte(i) : ' ');
        }
        encoded.write(':');
        encoded.writeBytes(text.shared());
        encoded.writeBytes(Bytes.of("\r\n").shared());
        return new Reply.Encoded(Bytes.wrap(encoded.toByteArray()));
    }
}
