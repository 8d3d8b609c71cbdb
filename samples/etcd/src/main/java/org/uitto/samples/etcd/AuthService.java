package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.ibm.etcd.api.AuthGrpc;
import com.ibm.etcd.api.AuthRoleGetRequest;
import com.ibm.etcd.api.AuthRoleGetResponse;
import com.ibm.etcd.api.AuthRoleListResponse;
import com.ibm.etcd.api.AuthUserGetResponse;
import com.ibm.etcd.api.AuthUserListResponse;
import com.ibm.etcd.api.AuthenticateRequest;
import com.ibm.etcd.api.AuthenticateResponse;
import com.ibm.etcd.api.Permission;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.uitto.samples.etcd.auth.Account;
import org.uitto.samples.etcd.auth.AuthChange;
import org.uitto.samples.etcd.auth.AuthChange.Kind;
import org.uitto.samples.etcd.auth.AuthError;
import org.uitto.samples.etcd.auth.AuthProtocol;
import org.uitto.samples.etcd.auth.AuthSettings;
import org.uitto.samples.etcd.auth.AuthState;
import org.uitto.samples.etcd.auth.Credentials;
import org.uitto.samples.etcd.auth.Passwords;
import org.uitto.samples.etcd.auth.Tokens;

/** etcd's {@code Auth} service. {@link AuthInterceptor} checks the callers of queries, and the store those of changes. */
final class AuthService implements BindableService {
    private static final Permission EVERYTHING = Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setRangeEnd(ByteString.copyFrom(new byte[1]))
            .build();

    private final EtcdNode node;
    private final Tokens tokens;
    private final Passwords passwords;

    AuthService(EtcdNode node, Tokens tokens, AuthSettings settings) {
        this.node = node;
        this.tokens = tokens;
        this.passwords = new Passwords(settings.bcryptCost());
    }

    @Override
    public ServerServiceDefinition bindService() {
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(AuthGrpc.SERVICE_NAME);
        List.of(
                        unary(AuthGrpc.getAuthenticateMethod(), this::authenticate),
                        query(AuthProtocol.STATUS, (_, auth) -> AuthProtocol.status(auth)),
                        query(
                                AuthGrpc.getUserGetMethod(),
                                (request, auth) -> AuthUserGetResponse.newBuilder()
                                        .addAllRoles(
                                                auth.user(request.getName()).roles())
                                        .build()),
                        query(
                                AuthGrpc.getUserListMethod(),
                                (_, auth) -> AuthUserListResponse.newBuilder()
                                        .addAllUsers(auth.users().keySet())
                                        .build()),
                        query(AuthGrpc.getRoleGetMethod(), AuthService::role),
                        query(
                                AuthGrpc.getRoleListMethod(),
                                (_, auth) -> AuthRoleListResponse.newBuilder()
                                        .addAllRoles(auth.roles().keySet())
                                        .build()))
                .forEach(service::addMethod);
        changes().forEach(service::addMethod);
        return service.build();
    }

    private List<ServerMethodDefinition<?, ?>> changes() {
        return List.of(
                change(AuthGrpc.getAuthEnableMethod(), _ -> AuthChange.ofSecret(Kind.ENABLE, "", Tokens.newKey())),
                change(AuthGrpc.getAuthDisableMethod(), _ -> AuthChange.of(Kind.DISABLE, "", "")),
                changeAsync(
                        AuthProtocol.USER_ADD,
                        request -> AuthProtocol.hasNoPassword(request)
                                ? CompletableFuture.completedStage(AuthChange.of(
                                        Kind.ADD_USER_WITHOUT_PASSWORD, AuthProtocol.text(request, "name"), ""))
                                : withPassword(Kind.ADD_USER, request)),
                changeAsync(AuthProtocol.CHANGE_PASSWORD, request -> withPassword(Kind.CHANGE_PASSWORD, request)),
                change(
                        AuthGrpc.getUserDeleteMethod(),
                        request -> AuthChange.of(Kind.DELETE_USER, request.getName(), "")),
                change(
                        AuthGrpc.getUserGrantRoleMethod(),
                        request -> AuthChange.of(Kind.GRANT_ROLE, request.getUser(), request.getRole())),
                change(
                        AuthGrpc.getUserRevokeRoleMethod(),
                        request -> AuthChange.of(Kind.REVOKE_ROLE, request.getName(), request.getRole())),
                change(AuthGrpc.getRoleAddMethod(), request -> AuthChange.of(Kind.ADD_ROLE, "", request.getName())),
                change(
                        AuthGrpc.getRoleDeleteMethod(),
                        request -> AuthChange.of(Kind.DELETE_ROLE, "", request.getRole())),
                change(AuthGrpc.getRoleGrantPermissionMethod(), request -> {
                    if (!request.hasPerm()) {
                        throw AuthError.PERMISSION_NOT_GIVEN.denial();
                    }
                    return AuthChange.ofPermission(Kind.GRANT_PERMISSION, request.getName(), request.getPerm());
                }),
                change(
                        AuthGrpc.getRoleRevokePermissionMethod(),
                        request -> AuthChange.ofPermission(
                                Kind.REVOKE_PERMISSION,
                                request.getRole(),
                                Permission.newBuilder()
                                        .setKey(request.getKey())
                                        .setRangeEnd(request.getRangeEnd())
                                        .build())));
    }

    private static AuthRoleGetResponse role(AuthRoleGetRequest request, AuthState auth) {
        List<Permission> granted = auth.role(request.getRole());
        return AuthRoleGetResponse.newBuilder()
                .addAllPerm(request.getRole().equals(AuthState.ROOT) ? List.of(EVERYTHING) : granted)
                .build();
    }

    /** Writes nothing to the log. If the password changes meanwhile, the token is invalid from the start. */
    private CompletionStage<AuthenticateResponse> authenticate(AuthenticateRequest request) {
        Context call = Context.current();
        return node.readLinearizable()
                .thenComposeAsync(
                        state -> {
                            AuthState auth = state.auth();
                            Account user = auth.users().get(request.getName());
                            if (!auth.isEnabled()) {
                                throw AuthError.NOT_ENABLED.denial();
                            } else if (user == null) {
                                throw AuthError.WRONG_PASSWORD.denial();
                            } else if (user.isCertificateOnly()) {
                                throw AuthError.NO_PASSWORD_USER.denial();
                            }
                            return passwords
                                    .matches(request.getPassword(), user.passwordHash())
                                    .thenApply(matches -> {
                                        if (!matches) {
                                            throw AuthError.WRONG_PASSWORD.denial();
                                        }
                                        return AuthenticateResponse.newBuilder()
                                                .setHeader(node.header(state))
                                                .setToken(tokens.issue(auth, request.getName()))
                                                .build();
                                    });
                        },
                        call::run);
    }

    /** As in etcd, a request without a password may give the hash instead, in base64. */
    private CompletionStage<AuthChange> withPassword(Kind kind, Message request) {
        String user = AuthProtocol.text(request, "name");
        String password = AuthProtocol.text(request, "password");
        String hashed = AuthProtocol.text(request, "hashedPassword");
        if (!password.isEmpty() || hashed.isEmpty()) {
            return passwords.hash(password).thenApply(hash -> AuthChange.ofSecret(kind, user, hash));
        }
        try {
            return CompletableFuture.completedStage(AuthChange.ofSecret(
                    kind, user, ByteString.copyFrom(Base64.getDecoder().decode(hashed))));
        } catch (IllegalArgumentException _) {
            throw AuthError.NO_PASSWORD_USER.denial();
        }
    }

    private <Q, R extends Message> ServerMethodDefinition<Q, R> change(
            MethodDescriptor<Q, R> method, Function<Q, AuthChange> change) {
        return changeAsync(method, request -> CompletableFuture.completedStage(change.apply(request)));
    }

    private <Q, R extends Message> ServerMethodDefinition<Q, R> changeAsync(
            MethodDescriptor<Q, R> method, Function<Q, CompletionStage<AuthChange>> change) {
        R empty =
                Objects.requireNonNull(((PrototypeMarshaller<R>) method.getResponseMarshaller()).getMessagePrototype());
        return unary(method, request -> {
            Credentials caller = Credentials.current();
            return change.apply(request)
                    .thenCompose(prepared -> execute(caller, prepared))
                    .thenApply(revision -> AuthProtocol.with(empty, "header", node.header(revision)));
        });
    }

    /** Executes a change, and returns the store's revision. */
    private CompletionStage<Long> execute(Credentials caller, AuthChange change) {
        return node.readLinearizable().thenCompose(_ -> send(caller, change));
    }

    private CompletionStage<Long> send(Credentials caller, AuthChange change) {
        return node.execute(
                        caller, RevisionedStore.Done.class, replyTo -> new RevisionedStore.ChangeAuth(change, replyTo))
                // Lets serializable reads on this node see the change. It has taken effect even if this read fails.
                .thenCompose(done -> node.readLinearizable().handle((_, _) -> done.revision()));
    }

    private <Q, R extends Message> ServerMethodDefinition<Q, R> query(
            MethodDescriptor<Q, R> method, BiFunction<Q, AuthState, R> response) {
        return unary(
                method,
                request -> node.readLinearizable()
                        .thenApply(state -> AuthProtocol.with(
                                response.apply(request, state.auth()), "header", node.header(state))));
    }

    private static <Q, R> ServerMethodDefinition<Q, R> unary(
            MethodDescriptor<Q, R> method, Function<Q, CompletionStage<R>> response) {
        return ServerMethodDefinition.create(
                method,
                ServerCalls.asyncUnaryCall((request, call) -> GrpcReplies.reply(call, () -> response.apply(request))));
    }
}
