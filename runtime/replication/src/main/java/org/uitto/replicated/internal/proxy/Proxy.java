package org.uitto.replicated.internal.proxy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.AskHome;
import org.uitto.log.Lineage;
import org.uitto.log.ProtocolVersion;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.codec.LocalCopies;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.machine.AlwaysAdmitted;
import org.uitto.replicated.internal.protocol.OverloadCounters;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResults;
import org.uitto.replicated.internal.protocol.ProxyInput.Flush;
import org.uitto.replicated.internal.protocol.ProxyInput.GetLocalToken;
import org.uitto.replicated.internal.protocol.ProxyInput.GetToken;
import org.uitto.replicated.internal.protocol.ProxyInput.GracePeriodOver;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ProxyInput.LocalToken;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadIndexReply;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadResults;
import org.uitto.replicated.internal.protocol.ProxyInput.RefreshMembers;
import org.uitto.replicated.internal.protocol.ProxyInput.RequestAcknowledgement;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionOpened;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionUnknown;
import org.uitto.replicated.internal.protocol.ProxyInput.StreamedCommands;
import org.uitto.replicated.internal.protocol.ProxyInput.Tick;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplyTargets;

/**
 * The client-side proxy of a replicated actor in one actor system. Every message that is not a {@link ProxyInput} is a
 * command. The proxy finds the leader, sends it the commands in batches with a limited number in flight, and delivers
 * the replies.
 */
public final class Proxy extends AbstractBehavior<Object> {
    /**
     * The parameters of a proxy.
     *
     * @param group the name of the replicated actor, for error messages
     * @param clock monotonic nanoseconds
     * @param limits shared with the other proxies of the actor system
     */
    public record ProxySetup(
            String group, ReplicaLocator locator, ProxySettings settings, LongSupplier clock, ProxyLimits limits) {}

    /** The time that the followed history has to report a leader before the proxy moves to a later one. */
    private static final Duration MAX_GRACE_PERIOD = Duration.ofSeconds(1);

    private final ProxySetup setup;
    private final ProxySettings settings;
    private final TimerScheduler<Object> timers;
    private final LeaderFinder leaders;
    private final BatchThrottle throttle;
    private final CommandQueue commands;
    private final MovedCommands moved;
    private final ReadQueue reads;
    private final FailureReporter failures;
    private final UndeliveredCommands.Reporter undelivered;
    private final Acknowledger acknowledger;
    private final CommandResultHandler resultHandler;
    private final ReadResultHandler readResults;

    /** The shutdown's request for a drain, and when it arrived; null if there is none. */
    private ShutdownDrain.@Nullable Request drain;

    private long drainStartNanos;

    /** The streams that have replies waiting to be flushed. */
    private final List<ReplyHandler.Stream> streamsToFlush = new ArrayList<>();

    private final ProxyLineageSelector history = new ProxyLineageSelector();
    private final ReadTokens tokens;
    private final DirectReplies directReplies = new DirectReplies();

    private boolean flushScheduled;
    private boolean ticking;

    private Proxy(ActorContext<Object> context, TimerScheduler<Object> timers, ProxySetup setup) {
        super(context);
        context.setLoggerName(Proxy.class);
        this.setup = setup;
        this.settings = setup.settings();
        this.timers = timers;
        ActorRef<ProxyInput> returnAddress = context.getSelf().narrow();
        this.failures = new FailureReporter(context, setup, history);
        ValueCodec codec = new ValueCodec(context.getSystem());
        CommandPacker packer = new CommandPacker(codec, AskHome.of(returnAddress), settings, failures::failUnsendable);
        this.leaders = new LeaderFinder(setup.locator(), settings, returnAddress, setup.limits());
        LargeMessages messages = LargeMessages.get(context.getSystem());
        ActorRef<Object> self = context.getSelf();
        this.throttle = new BatchThrottle(setup.limits().window(), setup.clock(), () -> self.tell(Flush.INSTANCE));
        this.commands = new CommandQueue(
                setup.group(),
                settings,
                packer,
                returnAddress,
                messages,
                throttle,
                new AdmissionControl(setup, settings.resendAfter(), this::countOverload));
        this.moved = new MovedCommands(commands, this::now);
        this.reads = new ReadQueue(
                setup.locator(),
                settings,
                packer,
                returnAddress,
                commands.timeouts(),
                new AdmissionControl(setup, settings.suspectAfter(), this::countOverload),
                replica -> messages.isComing(returnAddress, replica));
        this.tokens = new ReadTokens(setup.group(), history);
        this.undelivered = UndeliveredCommands.get(context.getSystem()).reporterFor(setup.group(), self);
        this.acknowledger = new Acknowledger(context, commands);
        this.resultHandler = new CommandResultHandler(
                codec, new LocalCopies(codec), commands, moved, leaders, acknowledger, failures);
        this.readResults = new ReadResultHandler(reads, tokens, leaders, resultHandler);
    }

    /** Creates the behavior. */
    public static Behavior<Object> create(ProxySetup setup) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new Proxy(context, timers, setup)));
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onAnyMessage(this::onMessage)
                .onSignal(PostStop.class, _ -> failAll())
                .build();
    }

    private Behavior<Object> onMessage(Object message) {
        return switch (message) {
            case ProxyInput input -> onInput(input);
            case ReadOnlyRequest read -> onRead(read, ReplyHandler.of(read.command(), undelivered));
            case TracedCommand traced -> onTracedCommand(traced);
            case MovedCommands.Request request -> onRouterRequest(request);
            case ShutdownDrain.Request request -> onDrain(request);
            default -> onCommand(message, callerOf(message));
        };
    }

    private Behavior<Object> onInput(ProxyInput input) {
        return switch (input) {
            case CommandResults results -> onResults(results);
            case Flush _ -> onFlush();
            case StreamedCommands run -> onStreamedCommands(run);
            case ReadResults results -> onReadResults(results);
            case ReadIndexReply reply -> onReadIndex(reply);
            case RequestAcknowledgement request -> onRequestAcknowledgement(request);
            case GetToken request -> onGetToken(request);
            case GetLocalToken request -> onGetLocalToken(request);
            case LeaderInfo info -> onLeaderInfo(info);
            case SessionOpened opened -> onSessionOpened(opened);
            case SessionUnknown unknown -> onSessionUnknown(unknown);
            case ProxyInput.Aliased aliased -> onAliased(aliased);
            case Tick _ -> onTick();
            case RefreshMembers _ -> onRefreshMembers();
            case GracePeriodOver _ -> onGracePeriodOver();
        };
    }

    private Behavior<Object> onRequestAcknowledgement(RequestAcknowledgement request) {
        commands.onAcknowledgementRequested(request);
        acknowledger.onRequest(request);
        return this;
    }

    private Behavior<Object> onDrain(ShutdownDrain.Request request) {
        drain = request;
        drainStartNanos = now();
        if (request.failsRest()) {
            failAll();
        }
        checkDrain();
        scheduleTick();
        return this;
    }

    private void checkDrain() {
        if (drain != null && !commands.delaysShutdown(drainStartNanos, now())) {
            acknowledger.close();
            drain.done().complete(null);
            drain = null;
        }
    }

    private Behavior<Object> failAll() {
        ReplicationException notHandled = ShutdownDrain.failure(setup.group(), false);
        ReplicationException unknown = ShutdownDrain.failure(setup.group(), true);
        commands.takeUnanswered()
                .forEach(command -> command.replyHandler().failed(command.isInDoubt() ? unknown : notHandled));
        commands.releaseEarlyResults(resultHandler);
        moved.takeRefused().forEach(command -> command.replyHandler().failed(notHandled));
        flushStreams();
        return this;
    }

    /** Passes all pending and later requests to the proxy of the shared log that has the group as a part. */
    private Behavior<Object> onAliased(ProxyInput.Aliased aliased) {
        PartProxy part = new PartProxy(setup.group(), setup.locator().onAliased(aliased.log()));
        moved.subscription().ifPresent(part::tell);
        for (PendingCommand command : commands.takeUnanswered()) {
            if (command.isInDoubt()) {
                command.replyHandler()
                        .failed(new ReplicationException.UnknownOutcome("The command was sent to an earlier group "
                                + setup.group() + ", which is now a part of " + aliased.log()));
            } else {
                part.tell(command.replyHandler().redirect(command.command()));
            }
        }
        reads.takeAll().forEach(read -> part.tell(read.replyHandler().redirect(Objects.requireNonNull(read.request))));
        passOnOutcomes();
        checkDrain();
        timers.cancelAll();
        return part.toBehavior();
    }

    private Behavior<Object> onRouterRequest(MovedCommands.Request request) {
        if (request instanceof MovedCommands.Undone) {
            history.abandon();
        }
        moved.handle(request);
        return this;
    }

    private ReplyHandler callerOf(Object command) {
        return new ReplyHandler.Actor(command, ReplyTargets.of(command), undelivered, directReplies);
    }

    private Behavior<Object> onCommand(Object command, ReplyHandler replyHandler) {
        accept(command, replyHandler);
        scheduleFlush();
        return this;
    }

    private Behavior<Object> onTracedCommand(TracedCommand traced) {
        return traced.command() instanceof ReadOnlyRequest read
                ? onRead(read, traced.with(ReplyHandler.of(read.command(), undelivered)))
                : onCommand(traced.command(), traced.with(callerOf(traced.command())));
    }

    private void accept(Object command, ReplyHandler replyHandler) {
        if (checkCapacity(command, replyHandler)) {
            commands.add(new PendingCommand(command, replyHandler, now()));
        }
    }

    private Behavior<Object> onStreamedCommands(StreamedCommands run) {
        ReplyHandler.Stream stream = new ReplyHandler.Stream(run.stream(), streamsToFlush::add);
        long ticket = run.firstTicket();
        for (Object command : run.commands()) {
            accept(command, stream.command(ticket++));
        }
        passOnOutcomes();
        scheduleFlush();
        return this;
    }

    /** Passes on the outcomes of the commands that have left the queue. */
    private void passOnOutcomes() {
        commands.releaseEarlyResults(resultHandler);
        flushStreams();
        moved.check();
        acknowledger.check();
    }

    private void flushStreams() {
        streamsToFlush.forEach(ReplyHandler.Stream::flush);
        streamsToFlush.clear();
    }

    private boolean checkCapacity(Object command, ReplyHandler replyHandler) {
        int held = commands.waitingCount() + reads.waitingCount();
        if (held < settings.maxWaitingCommands() || AlwaysAdmitted.Check.appliesTo(command)) {
            return true;
        }
        countOverload();
        replyHandler.failed(new ReplicationException.Overloaded("The proxy of " + setup.group() + " is overloaded: "
                + held + " commands are already waiting (uitto.proxy.max-waiting-commands)"));
        return false;
    }

    private void countOverload() {
        OverloadCounters.of(getContext(), setup.group()).run();
    }

    private Behavior<Object> onRead(ReadOnlyRequest read, ReplyHandler replyHandler) {
        return onRead(read, read, replyHandler);
    }

    private Behavior<Object> onRead(Object request, ReadOnlyRequest read, ReplyHandler replyHandler) {
        if (checkCapacity(read.command(), replyHandler)) {
            PendingCommand pending = new PendingCommand(read.command(), replyHandler, now());
            pending.request = request;
            reads.add(read.consistency(), pending);
            scheduleFlush();
        }
        return this;
    }

    private Behavior<Object> onReadResults(ReadResults results) {
        readResults.onResults(results);
        scheduleFlush();
        return this;
    }

    private Behavior<Object> onReadIndex(ReadIndexReply result) {
        reads.onReadIndex(result.ticket(), result.index(), tokens);
        scheduleFlush();
        return this;
    }

    private Behavior<Object> onGetToken(GetToken request) {
        ReadTokens.Request needed = new ReadTokens.Request(directReplies.count(commands.pending()));
        if (tokens.isServed(needed)) {
            request.replyTo().tell(tokens.current());
            return this;
        }
        return onRead(
                request,
                new ReadOnlyRequest(Consistency.linearizable(), needed),
                ReplyHandler.of(request, undelivered));
    }

    private Behavior<Object> onGetLocalToken(GetLocalToken request) {
        request.replyTo().tell(new LocalToken(tokens.current(), directReplies.count(commands.pending())));
        return this;
    }

    private long now() {
        return setup.clock().getAsLong();
    }

    /**
     * Schedules a flush behind the messages already in the mailbox, so that they form one batch and a single command is
     * still sent immediately. A full batch is sent right away, because the mailbox may hold far more than the proxy can
     * accept.
     */
    private void scheduleFlush() {
        if (commands.hasFullBatch() && leaders.leader().isPresent()) {
            sendCommands();
            passOnOutcomes();
            scheduleTick();
        }
        if (!flushScheduled && (commands.canSend() || reads.waitingCount() > 0)) {
            flushScheduled = true;
            getContext().getSelf().tell(Flush.INSTANCE);
        }
    }

    private Behavior<Object> onFlush() {
        flushScheduled = false;
        if (leaders.leader().isPresent()
                && ProxyLineageSelector.isForeign(history.lineage(), setup.locator()::localHistory)) {
            leaders.forget(); // This node has become a member of another history since.
        }
        if (leaders.leader().isEmpty() && needsLeader() && !ticking) {
            leaders.searchIfDue(now());
        }
        sendCommands();
        reads.flush(leaders.leader(), now());
        passOnOutcomes();
        scheduleTick();
        return this;
    }

    private void sendCommands() {
        leaders.leader().filter(_ -> commands.waitingCount() > 0).ifPresent(known -> {
            ActorRef<ReplicaInput> replica = setup.locator().at(known.contact());
            commands.flush(replica, setup.locator().isLocal(replica), known.term(), now());
        });
    }

    private boolean needsLeader() {
        return commands.waitingCount() > 0 || reads.needsLeader();
    }

    private Behavior<Object> onResults(CommandResults results) {
        long firstBefore = commands.firstUnanswered();
        // Results that no command awaits may come from a history that the proxy has left.
        if (resultHandler.onResults(results.results())) {
            tokens.seen(results.appliedIndex(), Lineage.UNKNOWN);
        }
        passOnOutcomes();
        if (commands.firstUnanswered() > firstBefore) {
            commands.onProgress(now());
        }
        scheduleFlush();
        return this;
    }

    private Behavior<Object> onLeaderInfo(LeaderInfo info) {
        if (info.contact().isPresent()) {
            boolean isOld = info.keyVersion() < ProtocolVersion.OLDEST;
            failures.setGroupOld(isOld);
            if (isOld) { // Its nodes may not read what this proxy sends.
                setup.locator().learn(info.members());
                return this;
            }
        }
        switch (history.judge(info, setup.locator().localHistory())) {
            case ACCEPT -> follow(info);
            case IGNORE -> setup.locator().learn(List.of()); // Records that a replica has replied.
            case REFUSE -> getContext().getLog().warn("Ignoring a leader of {}. {}.", setup.group(), history.refusal());
            case BEGIN_GRACE_PERIOD -> {
                leaders.search();
                Duration share = settings.giveUpAfter().dividedBy(4);
                timers.startSingleTimer(
                        GracePeriodOver.INSTANCE, share.compareTo(MAX_GRACE_PERIOD) < 0 ? share : MAX_GRACE_PERIOD);
            }
        }
        return this;
    }

    private Behavior<Object> onGracePeriodOver() {
        Lineage previous = history.lineage();
        history.endGracePeriod().ifPresent(info -> {
            getContext()
                    .getLog()
                    .info(
                            "{} was restored or recovered: moving from history {} to history {}",
                            setup.group(),
                            previous.currentId(),
                            history.lineage().currentId());
            long sharedIndex = history.lineage().lastSharedIndex(previous).orElse(0);
            tokens.leaveHistory(sharedIndex);
            leaders.leaveHistory();
            commands.leaveHistory(sharedIndex);
            reads.leaveHistory();
            follow(info);
        });
        return this;
    }

    private void follow(LeaderInfo info) {
        boolean isLeader = leaders.onLeaderInfo(info);
        if (leaders.supportsChunking()) {
            commands.enableChunking();
        }
        commands.enableKeysOf(info.keyVersion());
        if (isLeader) {
            history.confirm(info, now());
            commands.onLeader(info.term());
            passOnOutcomes();
            scheduleFlush();
        } else {
            commands.onNoLeader(info.term());
        }
    }

    private Behavior<Object> onSessionOpened(SessionOpened opened) {
        if (opened.hasKeyOwners()) { // The follower that has named the leader may not know that yet.
            commands.enableKeysOf(ProtocolVersion.NINTH);
        }
        if (commands.onSessionOpened(opened.session())) {
            if (history.isConfirmationOlderThan(now() - settings.suspectAfter().toNanos())) {
                leaders.forget(); // Its address may now belong to a rebuilt group, which only a leader report reveals.
            }
            scheduleFlush();
        }
        return this;
    }

    private Behavior<Object> onSessionUnknown(SessionUnknown unknown) {
        commands.onSessionUnknown(unknown.attempt());
        passOnOutcomes();
        scheduleFlush();
        return this;
    }

    private Behavior<Object> onTick() {
        ticking = false;
        long now = now();
        setup.locator().refusal().ifPresent(this::rejectAll);
        moved.takeTimedOut(settings.giveUpAfter()).forEach(failures::failMoved);
        commands.takeTimedOut(now).forEach(failures::failTimedOut);
        throttle.check(commands.waitingCount() > 0);
        if (commands.resendOverdue(now)) {
            scheduleTick();
        }
        reads.tick(now).forEach(failures::failTimedOutRead);
        readResults.rejectRefusedTokens();
        passOnOutcomes();
        scheduleFlush();
        boolean lacksLeader = needsLeader() && leaders.leader().isEmpty();
        if (tokens.takeLeaderCheckRequest()
                || lacksLeader
                || commands.suspectsLeader(now)
                || reads.suspectsLeader(now)) {
            leaders.searchIfDue(now);
        }
        checkDrain();
        scheduleTick();
        return this;
    }

    private void rejectAll(String reason) {
        commands.takeUnanswered()
                .forEach(command -> command.replyHandler().failed(new ReplicationException.Rejected(reason)));
        reads.takeAll().forEach(read -> read.replyHandler().failed(new ReplicationException.Rejected(reason)));
        leaders.searchIfDue(now()); // Another node may have taken the address.
    }

    private Behavior<Object> onRefreshMembers() {
        leaders.refreshMembers();
        return this;
    }

    /** Schedules the next tick, but only while commands or reads are pending. */
    private void scheduleTick() {
        if (!ticking && (!commands.isIdle() || !reads.isIdle() || !moved.isIdle())) {
            ticking = true;
            long waitNanos = Math.max(settings.shortestWait().toNanos(), leaders.idleNanos(now()));
            timers.startSingleTimer(Tick.INSTANCE, Duration.ofNanos(waitNanos));
        }
    }
}
