package org.uitto.entity.transactions;

import java.io.NotSerializableException;
import java.lang.reflect.Modifier;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.InvalidArgumentException;

/**
 * Serializes a procedure with the schemas of its classes, also for a replica in this process. Each run reads its own
 * copy, so it has the arguments of the call whatever an earlier run has done to them. Thread-safe.
 */
final class ProcedureCodec {
    /** Each combination of classes in a procedure's fields has its own schemas. */
    private static final int MAX_KNOWN_SCHEMAS = 10_000;

    private final KryoCodec kryo;
    private final Function<byte[], StoredValue> reader;
    private final Set<ClassShapes> ownSchemas = ConcurrentHashMap.newKeySet();

    ProcedureCodec(KryoCodec kryo) {
        this.kryo = kryo;
        this.reader = StoredValue.reader(kryo);
    }

    /** @throws InvalidArgumentException if another process could not read it */
    byte[] write(Procedure<?> procedure) {
        Class<?> type = procedure.getClass();
        if (type.isSynthetic() || type.isHidden() || type.isAnonymousClass()) {
            throw new InvalidArgumentException("A procedure cannot be a lambda or an anonymous class, because "
                    + type.getName() + " is not the same name in each release. Declare a record that implements"
                    + " Procedure, or pass the lambda to run.");
        } else if (!type.isRecord() && !Modifier.isStatic(type.getModifiers()) && type.getEnclosingClass() != null) {
            throw new InvalidArgumentException("The procedure " + type.getName() + " was not called, because it is an"
                    + " inner or a local class, whose copy would lose the variables that it captures. Declare a record"
                    + " or, in Scala, a case class in an object.");
        }
        try {
            return StoredValue.of(kryo.rest(procedure)).toBytes();
        } catch (KryoSerializationException e) {
            throw new InvalidArgumentException("The procedure " + type.getName()
                    + " was not called, because its fields must be serializable: " + e.getMessage());
        }
    }

    /** Fails unless this release has the same classes, with the same fields and versions, as the caller's. */
    Procedure<?> read(byte[] bytes) throws NotSerializableException {
        StoredValue sent;
        synchronized (this) {
            sent = reader.apply(bytes);
        }
        if (!(sent.value(kryo) instanceof Procedure<?> procedure)) {
            throw new NotSerializableException("its class is no procedure there");
        } else if (!ownSchemas.contains(sent.shapes())) {
            if (!kryo.rest(procedure).shapes().equals(sent.shapes())) {
                throw new NotSerializableException("its classes have other fields or versions there");
            } else if (ownSchemas.size() < MAX_KNOWN_SCHEMAS) {
                ownSchemas.add(sent.shapes());
            }
        }
        return procedure;
    }
}
