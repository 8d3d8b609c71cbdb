package org.uitto.samples.etcd.auth;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.ibm.etcd.api.Permission;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.uitto.kryo.KryoLimits;

/** The stored form of users, roles and their changes. */
public final class AuthCodec {
    private final KryoLimits limits;

    /** Creates a codec that checks what it reads against {@code limits}. */
    public AuthCodec(KryoLimits limits) {
        this.limits = limits;
    }

    /** Writes a change. */
    public void write(Output output, AuthChange change) {
        output.writeString(change.kind().name());
        output.writeString(change.user());
        output.writeString(change.role());
        write(output, change.secret());
        write(output, change.permission().toByteString());
    }

    /** Reads a change. */
    public AuthChange readChange(Input input) {
        return new AuthChange(
                AuthChange.Kind.valueOf(input.readString()),
                input.readString(),
                input.readString(),
                readBytes(input),
                readPermission(input));
    }

    /** Writes a state. */
    public void write(Output output, AuthState state) {
        output.writeVarLong(state.revision(), true);
        write(output, state.tokenKey());
        limits.writeCount(output, state.users().size());
        state.users().forEach((name, user) -> {
            output.writeString(name);
            write(output, user.passwordHash());
            output.writeBoolean(user.isCertificateOnly());
            output.writeVarLong(user.passwordRevision(), true);
            limits.writeCount(output, user.roles().size());
            user.roles().forEach(output::writeString);
        });
        limits.writeCount(output, state.roles().size());
        state.roles().forEach((name, permissions) -> {
            output.writeString(name);
            limits.writeCount(output, permissions.size());
            permissions.forEach(permission -> write(output, permission.toByteString()));
        });
    }

    /** Reads a state. */
    public AuthState readState(Input input) {
        return new AuthState(
                input.readVarLong(true),
                readBytes(input),
                readMap(input, () -> readAccount(input)),
                readMap(input, () -> readList(input, () -> readPermission(input))));
    }

    private Account readAccount(Input input) {
        return new Account(
                readBytes(input),
                input.readBoolean(),
                input.readVarLong(true),
                TreePSet.from(readList(input, input::readString)));
    }

    private <V> TreePMap<String, V> readMap(Input input, Supplier<V> value) {
        TreePMap<String, V> all = TreePMap.empty();
        for (int left = limits.readCount(input, 1); left > 0; left--) {
            all = all.plus(input.readString(), value.get());
        }
        return all;
    }

    /** Reads a count, and that many elements. */
    public <E> List<E> readList(Input input, Supplier<E> element) {
        return Stream.generate(element).limit(limits.readCount(input, 1)).toList();
    }

    private Permission readPermission(Input input) {
        try {
            return Permission.parseFrom(readBytes(input));
        } catch (InvalidProtocolBufferException e) {
            throw new KryoException("Invalid etcd permission", e);
        }
    }

    /** Writes bytes with their length. */
    public void write(Output output, ByteString bytes) {
        output.writeVarInt(bytes.size(), true);
        output.writeBytes(bytes.toByteArray());
    }

    /** Reads bytes with their length. */
    public ByteString readBytes(Input input) {
        return ByteString.copyFrom(input.readBytes(limits.readLength(input)));
    }
}
