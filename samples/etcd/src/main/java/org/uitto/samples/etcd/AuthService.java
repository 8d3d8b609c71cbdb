package org.uitto.samples.etcd;

import com.google.protobuf.Message;
import com.ibm.etcd.api.AuthGrpc;
import com.ibm.etcd.api.ResponseHeader;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;

/**
 * etcd's {@code Auth} service for a cluster that does not support users. Queries get the response of an etcd without
 * users; requests to add a user or role are rejected.
 */
final class AuthService implements BindableService {
    private final EtcdNode node;

    AuthService(EtcdNode node) {
        this.node = node;
    }

    @Override
    public ServerServiceDefinition bindService() {
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(AuthGrpc.getServiceDescriptor());
        AuthGrpc.getServiceDescriptor().getMethods().forEach(method -> serve(service, method));
        return service.build();
    }

    private <Q, R> void serve(ServerServiceDefinition.Builder service, MethodDescriptor<Q, R> method) {
        String name = String.valueOf(method.getBareMethodName());
        R empty = ((PrototypeMarshaller<R>) method.getResponseMarshaller()).getMessagePrototype();
        service.addMethod(
                method,
                ServerCalls.asyncUnaryCall((request, call) -> GrpcReplies.read(call, node.readLinearizable(), state -> {
                    refuse(name);
                    return withHeader(empty, node.header(state));
                })));
    }

    /** Throws etcd's error for {@code method}, unless etcd returns an empty response. */
    private static void refuse(String method) {
        switch (method) {
            case "AuthDisable", "UserList", "RoleList" -> {}
            case "AuthEnable" -> throw EtcdError.NO_ROOT_USER.refusal();
            case "Authenticate" -> throw EtcdError.AUTH_NOT_ENABLED.refusal();
            case "UserAdd", "RoleAdd" ->
                throw Status.UNIMPLEMENTED
                        .withDescription(
                                "users and roles are not supported: authenticate clients by certificate, with --trusted-ca-file")
                        .asRuntimeException();
            default -> throw (method.startsWith("User") ? EtcdError.NO_SUCH_USER : EtcdError.NO_SUCH_ROLE).refusal();
        }
    }

    @SuppressWarnings("unchecked") // Setting the header does not change the message type.
    private static <R> R withHeader(R empty, ResponseHeader header) {
        Message.Builder response = ((Message) empty).toBuilder();
        return (R) response.setField(response.getDescriptorForType().findFieldByName("header"), header)
                .build();
    }
}
