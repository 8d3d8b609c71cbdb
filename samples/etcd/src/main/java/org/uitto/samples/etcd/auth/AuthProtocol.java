package org.uitto.samples.etcd.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.ibm.etcd.api.AuthGrpc;
import com.ibm.etcd.api.AuthUserAddResponse;
import com.ibm.etcd.api.AuthUserChangePasswordResponse;
import com.ibm.etcd.api.ResponseHeader;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.util.List;
import org.pcollections.TreePSet;

/** The messages of etcd 3.5's authentication that the generated classes lack, or have only with fewer fields. */
public final class AuthProtocol {
    private static final FileDescriptor FILE = parse("""
            name: "uitto/auth.proto" package: "uitto" syntax: "proto3" dependency: "%s"
            message_type { name: "AuthStatusRequest" }
            message_type {
              name: "AuthStatusResponse"
              field { number: 1 name: "header" type_name: ".etcdserverpb.ResponseHeader" }
              field { number: 2 name: "enabled" type: TYPE_BOOL }
              field { number: 3 name: "authRevision" type: TYPE_UINT64 }
            }
            message_type { name: "UserAddOptions" field { number: 1 name: "no_password" type: TYPE_BOOL } }
            message_type {
              name: "AuthUserAddRequest"
              field { number: 1 name: "name" type: TYPE_STRING }
              field { number: 2 name: "password" type: TYPE_STRING }
              field { number: 3 name: "options" type_name: "UserAddOptions" }
              field { number: 4 name: "hashedPassword" type: TYPE_STRING }
            }
            message_type {
              name: "AuthUserChangePasswordRequest"
              field { number: 1 name: "name" type: TYPE_STRING }
              field { number: 2 name: "password" type: TYPE_STRING }
              field { number: 3 name: "hashedPassword" type: TYPE_STRING }
            }
            message_type {
              name: "User"
              field { number: 1 name: "name" type: TYPE_STRING }
              field { number: 2 name: "password" type: TYPE_BYTES }
              field { number: 3 name: "roles" type: TYPE_STRING label: LABEL_REPEATED }
              field { number: 4 name: "options" type_name: "UserAddOptions" }
            }
            """);

    /** The method {@code AuthStatus}. */
    public static final MethodDescriptor<DynamicMessage, DynamicMessage> STATUS =
            method("AuthStatus", empty("AuthStatusRequest"), empty("AuthStatusResponse"));

    /** The method {@code UserAdd}. */
    public static final MethodDescriptor<DynamicMessage, AuthUserAddResponse> USER_ADD =
            method("UserAdd", empty("AuthUserAddRequest"), AuthUserAddResponse.getDefaultInstance());

    /** The method {@code UserChangePassword}. */
    public static final MethodDescriptor<DynamicMessage, AuthUserChangePasswordResponse> CHANGE_PASSWORD = method(
            "UserChangePassword",
            empty("AuthUserChangePasswordRequest"),
            AuthUserChangePasswordResponse.getDefaultInstance());

    private AuthProtocol() {}

    private static FileDescriptor parse(String text) {
        FileDescriptor etcd = ResponseHeader.getDescriptor().getFile();
        try {
            return FileDescriptor.buildFrom(
                    TextFormat.parse(text.replace("%s", etcd.getName()), FileDescriptorProto.class),
                    new FileDescriptor[] {etcd});
        } catch (TextFormat.ParseException | DescriptorValidationException e) {
            throw new IllegalStateException("Invalid definition of etcd's authentication messages", e);
        }
    }

    private static DynamicMessage empty(String type) {
        return DynamicMessage.getDefaultInstance(FILE.findMessageTypeByName(type));
    }

    private static <Q extends Message, R extends Message> MethodDescriptor<Q, R> method(
            String name, Q request, R response) {
        return MethodDescriptor.newBuilder(ProtoUtils.marshaller(request), ProtoUtils.marshaller(response))
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(AuthGrpc.SERVICE_NAME, name))
                .build();
    }

    /** Returns the response of {@link #STATUS}, without a header. */
    public static DynamicMessage status(AuthState state) {
        return with(with(empty("AuthStatusResponse"), "enabled", state.isEnabled()), "authRevision", state.revision());
    }

    /** Returns a string field of {@code message}. */
    public static String text(Message message, String field) {
        return (String) get(message, field);
    }

    /** Returns the option {@code no_password} of a request to add a user, or of a stored user. */
    public static boolean hasNoPassword(Message user) {
        return (Boolean) get((Message) get(user, "options"), "no_password");
    }

    /** Encodes a user as etcd stores it. */
    public static ByteString encode(String name, Account user) {
        DynamicMessage stored = with(with(empty("User"), "name", name), "password", user.passwordHash());
        DynamicMessage options = with(empty("UserAddOptions"), "no_password", user.isCertificateOnly());
        return with(with(stored, "roles", List.copyOf(user.roles())), "options", options)
                .toByteString();
    }

    /** Decodes a user as etcd stores it. */
    public static Account decode(ByteString user) throws InvalidProtocolBufferException {
        DynamicMessage stored = empty("User").getParserForType().parseFrom(user);
        List<String> roles = ((List<?>) get(stored, "roles"))
                .stream().map(String.class::cast).toList();
        return new Account((ByteString) get(stored, "password"), hasNoPassword(stored), 1, TreePSet.from(roles));
    }

    private static Object get(Message message, String field) {
        return message.getField(message.getDescriptorForType().findFieldByName(field));
    }

    /** Returns a copy of {@code message} with one field set. */
    @SuppressWarnings("unchecked") // Setting a field does not change the message type.
    public static <M extends Message> M with(M message, String field, Object value) {
        return (M) message.toBuilder()
                .setField(message.getDescriptorForType().findFieldByName(field), value)
                .build();
    }
}
