package org.uitto.entity;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** An entity as applications write it for Pekko's Jackson serializer: open interfaces, a mutable state, and no Kryo ids. */
final class Playlist extends ReplicatedBehavior<Playlist.Command, Playlist.Event, Playlist.State> {
    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Playlist");

    /** The marker that a test binds to a serializer. */
    public interface Bound {}

    public interface Command extends Bound {}

    public record Play(String title, ActorRef<StatusReply<Summary>> replyTo) implements Command {}

    public record Annotate(Object note, ActorRef<StatusReply<Summary>> replyTo) implements Command {}

    public static class Get implements Command {
        public final ActorRef<Summary> replyTo;

        @JsonCreator
        public Get(@JsonProperty("replyTo") ActorRef<Summary> replyTo) {
            this.replyTo = replyTo;
        }
    }

    public record Summary(List<String> history, Map<String, Integer> counts) implements Bound {}

    public interface Event extends Bound {}

    public record Played(String title) implements Event {}

    public record Annotated(Object note) implements Event {}

    public enum Mood {
        CALM,
        LOUD,
        SAD,
        GLAD
    }

    public static class State implements Bound {
        public List<String> history = new ArrayList<>();
        public Map<String, Integer> counts = new HashMap<>();
        public Set<String> titles = new HashSet<>();
        public Set<Mood> moods = new HashSet<>();

        State play(String title) {
            history.add(title);
            counts.merge(title, 1, Integer::sum);
            titles.add(title);
            moods.add(List.of(Mood.values()).get(title.length() % 4));
            return this;
        }

        Summary summary() {
            return new Summary(history, new TreeMap<>(counts));
        }
    }

    private final UnaryOperator<String> bug;

    /** @param bug changes the titles that the event handler sees */
    Playlist(UnaryOperator<String> bug) {
        this.bug = bug;
    }

    static Entity<Command, ?> entity(UnaryOperator<String> bug) {
        return Entity.of(KEY, _ -> new Playlist(bug));
    }

    static String bindingTo(String serializer) {
        return "pekko.actor.serialization-bindings { \"" + Bound.class.getName() + "\" = " + serializer + " }\n";
    }

    @Override
    protected State emptyState() {
        return new State();
    }

    @Override
    protected CommandHandler<Command, Event, State> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(
                        Play.class,
                        play -> play.title().isEmpty()
                                ? Effect().reply(play.replyTo(), StatusReply.error("No title"))
                                : Effect()
                                        .persist(new Played(play.title()))
                                        .thenReply(play.replyTo(), state -> StatusReply.success(state.summary())))
                .onCommand(
                        Annotate.class,
                        annotate -> Effect()
                                .persist(new Annotated(annotate.note()))
                                .thenReply(annotate.replyTo(), state -> StatusReply.success(state.summary())))
                .onCommand(Get.class, (state, get) -> Effect().reply(get.replyTo, state.summary()))
                .build();
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        return (state, event) -> event instanceof Played played ? state.play(bug.apply(played.title())) : state;
    }
}
