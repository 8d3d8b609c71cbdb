package org.uitto.kryo;

import com.esotericsoftware.kryo.KryoException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.InternalApi;

/**
 * Compresses the paths of actor references in a batch of serialized values from one actor system, the <em>home</em>.
 * While a thread has {@link #enter entered} a home, it writes the reference of a temporary ask actor as its name alone,
 * and resolves such a name in the home. Writer and reader must both know the home from data that is sent with the
 * batch.
 *
 * <p>Every ask has its own actor, so its full path is never cached, and parsing it costs more than all the rest of a
 * small command. Any other reference that recurs in a batch, such as that of a stream, is written in full once, with a
 * number, and then as that number.
 *
 * <p>An instance writes or reads one batch after another. Not thread-safe.
 *
 * <p>If the value that defines a number cannot be deserialized, those that use the number fail too.
 */
@InternalApi
public final class AskHome {
    /** The prefix of an ask actor's name. No full path starts with it, and no name contains it. */
    private static final String ASK = "/";

    /** The prefix of the number of a reference that was written earlier in the batch. */
    private static final String BACK_REFERENCE = "//";

    /** The prefix of a full reference that is assigned the next number, starting at 0. */
    private static final String NUMBERED = "//=";

    /** Separates the number from the full reference. */
    private static final char SEPARATOR = '=';

    /** A batch with more distinct references than this is unlikely to repeat them. */
    private static final int MAX_NUMBERED = 16;

    /** The path element under which Pekko creates ask actors. */
    private static final String TEMP = "temp";

    private static final ThreadLocal<Optional<AskHome>> ENTERED = ThreadLocal.withInitial(Optional::empty);

    private final ActorPath tempPath;
    private final Optional<AskHome> self = Optional.of(this);
    private final List<ActorRef<?>> written = new ArrayList<>();
    private final Map<String, ActorRef<?>> read = new HashMap<>();

    private AskHome(ActorPath tempPath) {
        this.tempPath = tempPath;
    }

    /** Returns a home for the actor system of {@code ref}. */
    public static AskHome of(ActorRef<?> ref) {
        return new AskHome(new RootActorPath(ref.path().address(), "/").child(TEMP));
    }

    /** Makes this the home of everything that the current thread writes and reads, until it {@link #leave leaves}. */
    public void enter() {
        ENTERED.set(self);
    }

    /** Clears the home of the current thread. */
    public static void leave() {
        ENTERED.set(Optional.empty());
    }

    /** Runs a write whose bytes may be discarded, so that no later reference may depend on them. */
    static void suspended(Runnable write) {
        Optional<AskHome> home = ENTERED.get();
        leave();
        try {
            write.run();
        } finally {
            ENTERED.set(home);
        }
    }

    /** Returns whether the current thread has a home. */
    static boolean isEntered() {
        return ENTERED.get().isPresent();
    }

    /** Starts a new batch, which does not refer to references written earlier. */
    public void beginRun() {
        written.clear();
    }

    /** Handles a write that failed and is discarded: no reference so far counts as written. */
    public void takeBack() {
        for (int i = 0; i < written.size(); i++) {
            written.set(i, null); // The numbers are not reused.
        }
    }

    /**
     * Returns the text that the current thread writes for {@code ref}.
     *
     * @param inFull returns the path with address and uid
     */
    static String encode(ActorRef<?> ref, Function<ActorRef<?>, String> inFull) {
        Optional<AskHome> home = ENTERED.get();
        if (home.isEmpty() || !ref.path().address().hasLocalScope()) {
            return inFull.apply(ref);
        }
        return isAsk(ref.path()) ? ASK + ref.path().name() : home.get().numbered(ref, inFull);
    }

    /** Returns whether {@code path} is that of the temporary actor of an ask. */
    public static boolean isAsk(ActorPath path) {
        return path.parent().name().equals(TEMP) && path.parent().parent() instanceof RootActorPath;
    }

    @SuppressWarnings("ReferenceEquality")
    private String numbered(ActorRef<?> ref, Function<ActorRef<?>, String> inFull) {
        for (int number = 0; number < written.size(); number++) {
            if (written.get(number) == ref) {
                return BACK_REFERENCE + number;
            }
        }
        if (written.size() == MAX_NUMBERED) {
            return inFull.apply(ref);
        }
        written.add(ref);
        return NUMBERED + (written.size() - 1) + SEPARATOR + inFull.apply(ref);
    }

    /**
     * Resolves the {@code text} that {@link #encode} returned.
     *
     * @param byPath resolves the path of an ask actor
     * @param inFull resolves a full path
     * @throws KryoException if the text needs a home and the thread has none, or if it refers to a reference that is
     *     not in the batch
     */
    @SuppressWarnings("unchecked") // The actor's message type cannot be checked.
    static <T> ActorRef<T> read(
            String text, Function<ActorPath, ActorRef<T>> byPath, Function<String, ActorRef<T>> inFull) {
        if (!text.startsWith(ASK)) {
            return inFull.apply(text);
        }
        AskHome home = ENTERED.get()
                .orElseThrow(() -> new KryoException(
                        "Cannot deserialize the reply-to reference of an ask: the data has no address for it."));
        if (!text.startsWith(BACK_REFERENCE)) {
            return byPath.apply(home.tempPath.child(text.substring(ASK.length())));
        } else if (text.startsWith(NUMBERED)) {
            int separator = text.indexOf(SEPARATOR, NUMBERED.length());
            ActorRef<T> ref = inFull.apply(text.substring(separator + 1));
            home.read.put(BACK_REFERENCE + text.substring(NUMBERED.length(), separator), ref);
            return ref;
        }
        ActorRef<?> known = home.read.get(text);
        if (known == null) {
            throw new KryoException(
                    "Cannot deserialize an actor reference: it refers to an earlier one in the same data, which is missing.");
        }
        return (ActorRef<T>) known;
    }
}
