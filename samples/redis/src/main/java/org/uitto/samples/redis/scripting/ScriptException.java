package org.uitto.samples.redis.scripting;

import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;

/** An error in a script or in the input of a decoder, or an exceeded limit. */
public final class ScriptException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The cause of an error. All but {@link #ERROR} undo the script's writes if they end it. */
    enum Kind {
        ERROR,
        STACK_OVERFLOW,
        TIME_LIMIT,
        MEMORY_LIMIT,
        KILLED
    }

    private final Kind kind;
    private transient LuaValue value;
    private boolean needsPosition;
    private int line;

    private ScriptException(Kind kind, LuaValue value, boolean needsPosition) {
        super(null, null, false, false); // No stack trace: scripts use errors for control flow.
        this.kind = kind;
        this.value = value;
        this.needsPosition = needsPosition;
    }

    /** Creates an error whose message will be prefixed with its position in the script. */
    ScriptException(String message) {
        this(Kind.ERROR, message);
    }

    ScriptException(Kind kind, String message) {
        this(kind, LuaStrings.of(message), kind != Kind.KILLED);
    }

    /** Creates an error that a script receives as exactly {@code value}. */
    static ScriptException of(LuaValue value) {
        return new ScriptException(Kind.ERROR, value, false);
    }

    /** Records the innermost frame that the error leaves. */
    void locate(Frame frame) {
        if (line == 0) {
            line = frame.line();
        }
        if (needsPosition) {
            needsPosition = false;
            value = LuaStrings.of(frame.position() + getMessage());
        }
    }

    Kind kind() {
        return kind;
    }

    /** Returns whether {@code pcall} catches this error. */
    boolean isCatchable() {
        return kind == Kind.ERROR || kind == Kind.STACK_OVERFLOW;
    }

    LuaValue value() {
        return value;
    }

    /** Returns the 1-based line of the script; 0 if it is unknown. */
    int line() {
        return line;
    }

    @Override
    public String getMessage() {
        return LuaStrings.text(value instanceof LuaString text ? text : LuaStrings.describe(value));
    }
}
