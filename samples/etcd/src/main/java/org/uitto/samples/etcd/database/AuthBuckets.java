package org.uitto.samples.etcd.database;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.ibm.etcd.api.Permission;
import com.ibm.etcd.api.Role;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.pcollections.TreePMap;
import org.uitto.samples.etcd.auth.Account;
import org.uitto.samples.etcd.auth.AuthProtocol;
import org.uitto.samples.etcd.auth.AuthState;

/** Converts between users and roles and the three buckets in which etcd stores them. */
public final class AuthBuckets {
    private static final ByteString ENABLED = ByteString.copyFromUtf8("authEnabled");
    private static final ByteString REVISION = ByteString.copyFromUtf8("authRevision");
    private static final ByteString TRUE = ByteString.copyFrom(new byte[] {1});
    private static final ByteString FALSE = ByteString.copyFrom(new byte[] {0});

    private AuthBuckets() {}

    /** Returns the bucket {@code auth}. The token key is not exported. */
    public static DatabaseFile.Bucket status(AuthState state) {
        List<DatabaseFile.Entry> entries = List.of(
                new DatabaseFile.Entry(ENABLED, state.isEnabled() ? TRUE : FALSE),
                new DatabaseFile.Entry(REVISION, ByteString.copyFrom(Longs.toByteArray(state.revision()))));
        return new DatabaseFile.Bucket("auth", entries::iterator);
    }

    /** Returns the bucket {@code authRoles}. */
    public static DatabaseFile.Bucket roles(AuthState state) {
        return bucket(
                "authRoles",
                state.roles(),
                (name, permissions) -> Role.newBuilder()
                        .setName(ByteString.copyFromUtf8(name))
                        .addAllKeyPermission(permissions)
                        .build()
                        .toByteString());
    }

    /** Returns the bucket {@code authUsers}. */
    public static DatabaseFile.Bucket users(AuthState state) {
        return bucket("authUsers", state.users(), AuthProtocol::encode);
    }

    private static <V> DatabaseFile.Bucket bucket(
            String name, Map<String, V> all, BiFunction<String, V, ByteString> encoder) {
        return new DatabaseFile.Bucket(
                name,
                () -> all.entrySet().stream()
                        .map(each -> new DatabaseFile.Entry(
                                ByteString.copyFromUtf8(each.getKey()), encoder.apply(each.getKey(), each.getValue())))
                        .sorted(Comparator.comparing(
                                DatabaseFile.Entry::key, ByteString.unsignedLexicographicalComparator()))
                        .iterator());
    }

    /** Returns {@code state} with the entries of a batch from one of the three buckets. */
    public static AuthState apply(AuthState state, ImportBatch batch) throws InvalidProtocolBufferException {
        long revision = state.revision();
        ByteString tokenKey = state.tokenKey();
        TreePMap<String, Account> users = state.users();
        TreePMap<String, List<Permission>> roles = state.roles();
        for (DatabaseFile.Entry entry : batch.entries()) {
            if (batch.bucket().equals("authUsers")) {
                users = users.plus(entry.key().toStringUtf8(), AuthProtocol.decode(entry.value()));
            } else if (batch.bucket().equals("authRoles")) {
                roles = roles.plus(
                        entry.key().toStringUtf8(),
                        List.copyOf(Role.parseFrom(entry.value()).getKeyPermissionList()));
            } else if (entry.key().equals(ENABLED) && entry.value().equals(TRUE)) {
                tokenKey = batch.tokenKey();
            } else if (entry.key().equals(REVISION) && entry.value().size() == Long.BYTES) {
                revision = Math.max(1, Longs.fromByteArray(entry.value().toByteArray()));
            }
        }
        return new AuthState(revision, tokenKey, users, roles);
    }
}
