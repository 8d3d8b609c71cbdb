package org.uitto.replicated.internal.session;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.Answer;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;

/** Gathers answers, so that each proxy gets those that become ready together in one message, up to a size. */
@SuppressWarnings("ReferenceEquality")
public // Equal refs that are not the same only take the longer way.
final class ReplyBatcher {
    private static final int OVERHEAD_BYTES = 16;

    private static final class Column {
        final List<Answer> answers = new ArrayList<>();
        int lengthBytes;
    }

    /** How answers get to a proxy. */
    public interface Way {
        void tell(ActorRef<ProxyInput> proxy, ProxyInput answers, int lengthBytes);
    }

    private final int maxBytes;
    private final Function<List<Answer>, ProxyInput> message;
    private final Runnable overloaded;
    private final Way way;
    private final Map<ActorRef<ProxyInput>, Column> columns = new LinkedHashMap<>();

    /** Most often an answer is for the proxy of the one before. */
    private @Nullable ActorRef<ProxyInput> latestProxy;

    private Column latestColumn = new Column();

    /**
     * @param maxBytes the most that one message carries, unless a single answer is larger
     * @param message makes one of answers
     */
    public ReplyBatcher(int maxBytes, Function<List<Answer>, ProxyInput> message) {
        this(maxBytes, message, () -> {}, (proxy, answers, lengthBytes) -> proxy.tell(answers));
    }

    /** @param overloaded is run for each answer that refuses a command for overload */
    public ReplyBatcher(int maxBytes, Function<List<Answer>, ProxyInput> message, Runnable overloaded, Way way) {
        this.maxBytes = maxBytes;
        this.message = message;
        this.overloaded = overloaded;
        this.way = way;
    }

    public void add(ActorRef<ProxyInput> proxy, Answer answer) {
        if (proxy != latestProxy) {
            latestColumn = columns.computeIfAbsent(proxy, added -> new Column());
            latestProxy = proxy;
        }
        Column column = latestColumn;
        int lengthBytes = OVERHEAD_BYTES
                + (answer instanceof Replied replied ? replied.value().length() : 0)
                + (answer instanceof Failed failed ? failed.message().length() : 0);
        if (!column.answers.isEmpty() && column.lengthBytes + lengthBytes > maxBytes) {
            way.tell(proxy, message.apply(column.answers), column.lengthBytes);
            column.answers.clear();
            column.lengthBytes = 0;
        }
        if (answer instanceof Failed failed && failed.failure() == Failure.OVERLOADED) {
            overloaded.run();
        }
        column.answers.add(answer);
        column.lengthBytes += lengthBytes;
    }

    /** Sends what has gathered. */
    public void send() {
        columns.forEach((proxy, column) -> way.tell(proxy, message.apply(column.answers), column.lengthBytes));
        columns.clear();
        latestProxy = null;
        latestColumn = new Column();
    }
}
