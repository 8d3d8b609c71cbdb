package org.uitto.docs;

import java.util.Locale;
import java.util.Optional;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** The e-mail address of a user. The address is its event and its state. */
final class Login extends ReplicatedBehavior<Login.SetEmail, Login.State, Login.State> {
    static final EntityTypeKey<SetEmail> KEY = EntityTypeKey.create(SetEmail.class, "Login");

    static final Unique<State> EMAIL = Unique.of(KEY, "email", 1, login -> Optional.of(keyOf(login.email())));

    static Key keyOf(String email) {
        return Key.of(email.toLowerCase(Locale.ROOT));
    }

    record SetEmail(String email, ActorRef<Done> replyTo) implements KryoSerializable {}

    record State(String email) implements KryoSerializable {}

    @Override
    protected State emptyState() {
        return new State("");
    }

    @Override
    protected CommandHandler<SetEmail, State, State> commandHandler() {
        return (_, set) -> Effect().persist(new State(set.email())).thenReply(set.replyTo(), _ -> Done.done());
    }

    @Override
    protected EventHandler<State, State> eventHandler() {
        return (_, after) -> after;
    }
}
