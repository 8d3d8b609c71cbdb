package org.uitto.tls.internal.operator;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.List;
import org.uitto.kryo.ActorRefSerializer;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.log.store.LogLayout;
import org.uitto.tls.OperatorKeys.Proof;
import org.uitto.tls.internal.operator.OperatorMessage.Authorized;
import org.uitto.tls.internal.operator.OperatorMessage.Login;
import org.uitto.tls.internal.operator.OperatorMessage.LoginReply;

/** Serializers of {@link OperatorMessage}; named in {@code uitto.kryo.registrars}. */
public final class OperatorKryoRegistrar implements KryoRegistrar {
    /** Called when the actor system starts. */
    public OperatorKryoRegistrar() {}

    @Override
    public void register(KryoRegistrations registrations) {
        registrations.register(
                Login.class, 470, new LoginSerializer(registrations.limits(), registrations.actorRefs()));
        registrations.register(LoginReply.class, 471, new LoginReplySerializer());
        registrations.register(Authorized.class, 472, new AuthorizedSerializer());
    }

    private static final class LoginSerializer extends ImmutableSerializer<Login> {
        private final KryoLimits limits;
        private final ActorRefSerializer refs;

        LoginSerializer(KryoLimits limits, ActorRefSerializer refs) {
            this.limits = limits;
            this.refs = refs;
        }

        @Override
        public void write(Kryo kryo, Output output, Login login) {
            for (byte[] bytes : List.of(login.proof().chain(), login.proof().signature())) {
                limits.writeCount(output, bytes.length);
                output.writeBytes(bytes);
            }
            refs.writeRef(output, login.replyTo());
        }

        @Override
        public Login read(Kryo kryo, Input input, Class<? extends Login> type) {
            byte[] chain = input.readBytes(limits.readLength(input));
            byte[] signature = input.readBytes(limits.readLength(input));
            return new Login(new Proof(chain, signature), refs.readRef(input));
        }
    }

    private static final class LoginReplySerializer extends ImmutableSerializer<LoginReply> {
        @Override
        public void write(Kryo kryo, Output output, LoginReply reply) {
            output.writeString(reply.token());
            output.writeString(reply.refusal());
        }

        @Override
        public LoginReply read(Kryo kryo, Input input, Class<? extends LoginReply> type) {
            return new LoginReply(LogLayout.text(input), LogLayout.text(input));
        }
    }

    private static final class AuthorizedSerializer extends ImmutableSerializer<Authorized> {
        @Override
        public void write(Kryo kryo, Output output, Authorized authorized) {
            output.writeString(authorized.token());
            output.writeString(authorized.path());
            kryo.writeClassAndObject(output, authorized.request());
        }

        @Override
        public Authorized read(Kryo kryo, Input input, Class<? extends Authorized> type) {
            return new Authorized(LogLayout.text(input), LogLayout.text(input), kryo.readClassAndObject(input));
        }
    }
}
