package org.uitto.replicated.internal.codec;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.uitto.kryo.ClassShapes;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/**
 * By whose classes the events of a term were written. Its leader says so in the log with the first command that needs it: behind its
 * reply, where nobody looks who knows nothing of shapes, or in an entry of kind NO_OP if it has none. What a leader has written that
 * says nothing is taken for written by classes like this node's.
 *
 * <p>Layout: term (varint), the shapes to the end.
 *
 * @param isWhole whether all that was said in the term is known. It is not after a snapshot that says nothing of it, as those of
 *     Uitto's first release do; what is said later in that term would be taken for all there is, so it does not count
 */
public record TermSchemas(long term, ClassShapes shapes, boolean isWhole) {
    public static final TermSchemas NONE = new TermSchemas(0, ClassShapes.NONE, true);

    /** Nothing is known of what the leader of {@code term} has said. */
    public static TermSchemas unknown(long term) {
        return new TermSchemas(term, ClassShapes.NONE, false);
    }

    /** What is known of the events of {@code atTerm} before anything is said in it. */
    public TermSchemas at(long atTerm) {
        return atTerm == term ? this : new TermSchemas(atTerm, ClassShapes.NONE, true);
    }

    /** These and {@code more} of the same term. */
    public TermSchemas and(ClassShapes more) {
        return !isWhole || shapes.holds(more) ? this : new TermSchemas(term, shapes.and(more), true);
    }

    public byte[] toBytes() {
        Output output = new Output(64, -1);
        output.writeVarLong(term, true);
        shapes.write(output);
        return output.toBytes();
    }

    public static TermSchemas ofBytes(byte[] bytes, ValueCodec codec) throws CodecException {
        Input input = new Input(bytes);
        try {
            long term = input.readVarLong(true);
            return new TermSchemas(term, codec.shapes(bytes, input.position(), bytes.length - input.position()), true);
        } catch (KryoException e) {
            throw new CodecException("What a snapshot says of the log's classes is damaged: " + e.getMessage(), e);
        }
    }
}
