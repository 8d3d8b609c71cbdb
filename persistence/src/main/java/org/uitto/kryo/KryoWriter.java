package org.uitto.kryo;

import com.esotericsoftware.kryo.io.KryoBufferOverflowException;
import com.esotericsoftware.kryo.io.Output;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.internal.schema.RegisteredType;

/** Serializes the objects of a {@link KryoCodec}, and translates the failures. Thread-safe. */
final class KryoWriter {
    private final KryoCodec codec;
    private final KryoFailures failures;
    private final MessageSchemaPolicy schemaPolicy;
    private final SerializationPurpose purpose;

    KryoWriter(KryoCodec codec, KryoFailures failures, MessageSchemaPolicy schemaPolicy, SerializationPurpose purpose) {
        this.codec = codec;
        this.failures = failures;
        this.schemaPolicy = schemaPolicy;
        this.purpose = purpose;
    }

    byte[] toBytes(Object object) throws KryoSerializationException {
        RegisteredType type = codec.registered(object);
        KryoContext context = codec.borrow();
        try {
            context.write(type, object);
            return context.output.toBytes();
        } catch (Throwable e) {
            throw failures.unwritable(type, ApplicationExceptionPolicy.contain(e));
        } finally {
            codec.release(context);
        }
    }

    void write(Object object, Output output) throws KryoSerializationException {
        RegisteredType type = codec.registered(object);
        KryoContext context = codec.borrow();
        try {
            context.write(type, object, output);
        } catch (Throwable e) {
            throw failures.unwritable(type, ApplicationExceptionPolicy.contain(e));
        } finally {
            codec.release(context);
        }
    }

    void write(Object object, ByteBuffer buffer) throws KryoSerializationException {
        RegisteredType type = codec.registered(object);
        KryoContext context = codec.borrow();
        try {
            try {
                context.limit(buffer.remaining());
                context.write(type, object);
                if (schemaPolicy.includesSchemas()) {
                    appendSchemas(context);
                }
            } catch (Throwable thrown) {
                Throwable e = ApplicationExceptionPolicy.contain(thrown);
                if (KryoFailures.isOverflow(e)
                        && buffer.remaining() < codec.limits().maxMessageBytes()) {
                    throw new BufferOverflowException();
                }
                throw failures.unwritable(type, e);
            }
            buffer.put(context.output.getBuffer(), 0, context.output.position());
        } finally {
            codec.release(context);
        }
    }

    RestingValue rest(Object value, int depth) throws KryoSerializationException {
        KryoContext context = codec.borrow();
        try {
            context.kryo.setMaxDepth(codec.limits().maxDepth() - depth);
            return RestingValue.of(context.kryo, value, context.output);
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            throw failures.unwritable(
                    codec.bindings().delegateFor(value) == null ? codec.registered(value) : delegated(value), e);
        } finally {
            context.kryo.endStandalone();
            codec.release(context);
        }
    }

    /**
     * Serializes an object to a new array, followed by the schemas of its classes, unless it is part of a message to a
     * node that may not support them.
     */
    byte[] toBytesWithSchemas(Object object) throws KryoSerializationException {
        RegisteredType type = codec.registered(object);
        KryoContext context = codec.borrow();
        try {
            context.write(type, object);
            ClassShapes schemas = context.exactSchemas();
            // Tested last, because detecting a remote message is slow.
            if (!schemas.isEmpty() && (schemaPolicy.includesSchemas() || !purpose.isRemoteMessage())) {
                ValueWithSchema.appendSchemas(context.output, schemas);
            }
            return context.output.toBytes();
        } catch (Throwable e) {
            throw failures.unwritable(type, ApplicationExceptionPolicy.contain(e));
        } finally {
            codec.release(context);
        }
    }

    private static void appendSchemas(KryoContext context) {
        ClassShapes schemas = context.exactSchemas();
        if (!schemas.isEmpty()) {
            ValueWithSchema.appendSchemas(context.output, schemas);
        }
    }

    /**
     * Writes the length of an object (4 bytes) and its bytes, or nothing on failure.
     *
     * @param context borrowed and released by the caller
     * @param limit the maximum size of the object
     * @return the schemas that a reader needs
     */
    ClassShapes appendWithLength(
            KryoContext context, RegisteredType type, Object object, Output target, SizeLimit limit)
            throws KryoSerializationException {
        try {
            context.limit(limit.maxBytes());
            context.write(type, object);
            if (context.output.position() > limit.maxBytes()) {
                throw failures.tooLarge(type, limit, new KryoBufferOverflowException(limit.inWords()));
            }
            target.writeInt(context.output.position());
            target.writeBytes(context.output.getBuffer(), 0, context.output.position());
            return context.schemas();
        } catch (KryoSerializationException tooLarge) {
            throw tooLarge;
        } catch (Throwable e) {
            throw failures.unwritable(type, limit, ApplicationExceptionPolicy.contain(e));
        }
    }

    /** Returns a registration that names the class of a delegated payload in an error. */
    private static RegisteredType delegated(Object value) {
        return new RegisteredType(value.getClass(), DelegatingSerializer.ID, _ -> new DelegatingSerializer(), "");
    }
}
