package org.uitto.replicated.internal.proxy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.uitto.kryo.AskHome;
import org.uitto.log.Lineage;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.codec.RejectionLog;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.protocol.OverloadCounters;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.Answer;
import org.uitto.replicated.internal.protocol.ProxyInput.Answers;
import org.uitto.replicated.internal.protocol.ProxyInput.AskAround;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Flush;
import org.uitto.replicated.internal.protocol.ProxyInput.GetToken;
import org.uitto.replicated.internal.protocol.ProxyInput.GracePeriodOver;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderIs;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadAnswers;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadIndexIs;
import org.uitto.replicated.internal.protocol.ProxyInput.Replied;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedHere;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionOpened;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionUnknown;
import org.uitto.replicated.internal.protocol.ProxyInput.StreamedCommands;
import org.uitto.replicated.internal.protocol.ProxyInput.Tick;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplyWindow;

/**
 * Stands for a replicated actor in one actor system: whatever is no {@link ProxyInput} is a command. It finds the leader,
 * sends it what has gathered, at most a few messages at a time, and hands the replies out.
 */
public final class Proxy extends AbstractBehavior<Object> {
    /**
     * What a proxy is given.
     *
     * @param group the name of the replicated actor, for messages
     * @param clock monotonic nanoseconds
     * @param returnAddress under which ref replicas reach this proxy
     */
    public record ProxySetup(
            String group,
            ReplicaLocator locator,
            ProxySettings settings,
            LongSupplier clock,
            UnaryOperator<ActorRef<ProxyInput>> returnAddress) {}

    /** The time that the followed history has to report a leader before the proxy moves to a later one. */
    private static final Duration MAX_GRACE_PERIOD = Duration.ofSeconds(1);

    private final ProxySetup setup;
    private final ProxySettings settings;
    private final TimerScheduler<Object> timers;
    private final ActorRef<ProxyInput> returnAddress;
    private final ValueCodec codec;
    private final LeaderFinder leaders;
    private final CommandQueue commands;
    private final Reads reads;
    private final RejectionLog rejections;
    /** Streams with answers that they have not been told. */
    private final List<ReplyHandler.Stream> answered = new ArrayList<>();

    private final FollowedHistory history = new FollowedHistory();
    private final ReadTokens tokens;

    private boolean flushScheduled;
    private boolean ticking;

    private Proxy(ActorContext<Object> context, TimerScheduler<Object> timers, ProxySetup setup) {
        super(context);
        this.setup = setup;
        this.settings = setup.settings();
        this.timers = timers;
        this.returnAddress = setup.returnAddress().apply(context.getSelf().narrow());
        this.codec = new ValueCodec(context.getSystem());
        CommandPacker packer = new CommandPacker(codec, AskHome.of(returnAddress), settings, this::onRejectedHere);
        this.leaders = new LeaderFinder(setup.locator(), settings, returnAddress);
        LargeMessages messages = LargeMessages.get(context.getSystem());
        this.commands = new CommandQueue(setup.group(), settings, packer, returnAddress, messages);
        this.reads = new Reads(
                setup.locator(),
                settings,
                packer,
                returnAddress,
                commands.timeouts(),
                replica -> messages.isComing(returnAddress, replica));
        this.tokens = new ReadTokens(setup.group(), history);
        this.rejections = new RejectionLog(context::getLog);
    }

    /** The actor. */
    public static Behavior<Object> create(ProxySetup setup) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new Proxy(context, timers, setup)));
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(Object.class, Proxy::isCommand, this::onCommand) // First, for there are the most of them.
                .onMessage(Answers.class, this::onAnswers)
                .onMessageEquals(Flush.INSTANCE, this::onFlush)
                .onMessage(LeaderIs.class, this::onLeaderIs)
                .onMessage(SessionOpened.class, this::onSessionOpened)
                .onMessage(Read.class, read -> onRead(read, ReplyHandler.of(read.command())))
                .onMessage(StreamedCommands.class, this::onStreamedCommands)
                .onMessage(ReadAnswers.class, this::onReadAnswers)
                .onMessage(ReadIndexIs.class, this::onReadIndex)
                .onMessage(GetToken.class, this::onGetToken)
                .onMessage(SessionUnknown.class, this::onSessionUnknown)
                .onMessage(TracedCommand.class, this::onFollowedCommand)
                .onMessageEquals(Tick.INSTANCE, this::onTick)
                .onMessageEquals(AskAround.INSTANCE, this::onAskAround)
                .onMessageEquals(GracePeriodOver.INSTANCE, this::onGracePeriodOver)
                .build();
    }

    private static boolean isCommand(Object message) {
        return !(message instanceof ProxyInput) && !(message instanceof Read) && !(message instanceof TracedCommand);
    }

    private Behavior<Object> onCommand(Object command) {
        return onCommand(command, ReplyHandler.of(command));
    }

    private Behavior<Object> onCommand(Object command, ReplyHandler asker) {
        accept(command, asker);
        scheduleFlush();
        return this;
    }

    private Behavior<Object> onFollowedCommand(TracedCommand followed) {
        return followed.command() instanceof Read read
                ? onRead(read, followed.with(ReplyHandler.of(read.command())))
                : onCommand(followed.command(), followed.with(ReplyHandler.of(followed.command())));
    }

    private void accept(Object command, ReplyHandler asker) {
        if (hasRoomFor(asker)) {
            commands.add(new PendingCommand(command, asker, now()));
        }
    }

    private Behavior<Object> onStreamedCommands(StreamedCommands run) {
        ReplyHandler.Stream stream = new ReplyHandler.Stream(run.stream(), answered::add);
        long ticket = run.firstTicket();
        for (Object command : run.commands()) {
            accept(command, stream.command(ticket++));
        }
        tellStreams();
        scheduleFlush();
        return this;
    }

    private void tellStreams() {
        answered.forEach(ReplyHandler.Stream::flush);
        answered.clear();
    }

    private boolean hasRoomFor(ReplyHandler asker) {
        int held = commands.waitingCount() + reads.waitingCount();
        if (held >= settings.maxWaitingCommands()) {
            OverloadCounters.of(getContext(), setup.group()).run();
            asker.failed(new ReplicationException.Overloaded("The proxy of " + setup.group() + " holds back " + held
                    + " commands already (uitto.proxy.max-waiting-commands)"));
        }
        return held < settings.maxWaitingCommands();
    }

    private Behavior<Object> onRead(Read read, ReplyHandler asker) {
        if (hasRoomFor(asker)) {
            reads.add(read.consistency(), new PendingCommand(read.command(), asker, now()));
            scheduleFlush();
        }
        return this;
    }

    private Behavior<Object> onReadAnswers(ReadAnswers answers) {
        Lineage source = answers.lineage();
        if (!tokens.isFollowed(source, answers.appliedIndex())) {
            return this; // The reads become overdue, and go to another replica.
        }
        for (Answer answer : answers.answers()) {
            if (reads.peek(answer.number())
                    .filter(read -> tokens.covers(source, read))
                    .isPresent()) {
                tokens.seen(answers.appliedIndex(), source);
                reads.taken(answer).ifPresent(read -> onReadAnswer(read, answer));
            }
        }
        reads.forgetAnswered();
        scheduleFlush();
        return this;
    }

    private void onReadAnswer(PendingCommand read, Answer answer) {
        if (answer instanceof Failed failed && failed.failure() == ProxyInput.Failure.NOT_LEADER) {
            if (reads.wentToLeader(failed.attempt())) {
                leaders.forget(); // The replica says who leads, if it knows.
            }
            reads.askNextLeader(read);
        } else if (answer instanceof Failed failed && failed.failure() == ProxyInput.Failure.OVERLOADED) {
            read.replyHandler()
                    .failed(new ReplicationException.Overloaded(failed.message())); // However often it was sent.
        } else {
            onAnswer(read, answer, List.of());
        }
    }

    private Behavior<Object> onReadIndex(ReadIndexIs answer) {
        reads.onReadIndex(answer.ticket(), answer.index());
        scheduleFlush();
        return this;
    }

    private Behavior<Object> onGetToken(GetToken question) {
        question.replyTo().tell(tokens.current());
        return this;
    }

    private long now() {
        return setup.clock().getAsLong();
    }

    /**
     * Flushes behind what is already in the mailbox, so that it all travels together and a lone command still at once. If enough for
     * a message has gathered, nothing waits for what is in the mailbox, which may be much more than can ever be taken.
     */
    private void scheduleFlush() {
        if (commands.hasFullBatch() && leaders.leader().isPresent()) {
            sendCommands();
            tellStreams();
            keepTicking();
        }
        if (!flushScheduled && (commands.canSend() || reads.waitingCount() > 0)) {
            flushScheduled = true;
            getContext().getSelf().tell(Flush.INSTANCE);
        }
    }

    private Behavior<Object> onFlush() {
        flushScheduled = false;
        if (leaders.leader().isEmpty() && needsLeader() && !ticking) {
            leaders.searchIfDue(now());
        }
        sendCommands();
        reads.flush(leaders.leader().map(known -> setup.locator().at(known.contact())), now());
        tellStreams();
        keepTicking();
        return this;
    }

    private void sendCommands() {
        leaders.leader().filter(known -> commands.waitingCount() > 0).ifPresent(known -> {
            ActorRef<ReplicaInput> replica = setup.locator().at(known.contact());
            commands.flush(replica, setup.locator().isLocal(replica), known.term(), now());
        });
    }

    private boolean needsLeader() {
        return commands.waitingCount() > 0 || reads.needsLeader();
    }

    private void onRejectedHere(PendingCommand command, CodecException reason) {
        boolean isRead = command.session() == 0;
        if (command.isInDoubt() && !isRead) { // An earlier leader, in this process, got it as it is.
            command.replyHandler()
                    .failed(new ReplicationException.UnknownOutcome(
                            "A leader that was lost may have handled the command, and it can't be sent to the next one: "
                                    + reason.getMessage()));
            return;
        }
        rejections.tell(command.command(), "for " + setup.group() + " can't be sent", reason);
        command.replyHandler().failed(new ReplicationException.Rejected(String.valueOf(reason.getMessage())));
    }

    private Behavior<Object> onAnswers(Answers answers) {
        List<PendingCommand> again = new ArrayList<>();
        boolean isAwaited = false; // Otherwise it may come from a history that the proxy has left.
        codec.beginRun();
        try {
            for (Answer answer : answers.answers()) {
                Optional<PendingCommand> command = commands.takeFor(answer);
                if (command.isPresent()) {
                    isAwaited = true;
                    onAnswer(command.get(), answer, again);
                }
            }
        } finally {
            codec.endRun();
        }
        if (isAwaited) {
            tokens.seen(answers.appliedIndex(), Lineage.UNKNOWN);
        }
        commands.removeCompleted();
        commands.requeue(again);
        tellStreams();
        scheduleFlush();
        return this;
    }

    private void onAnswer(PendingCommand command, Answer answer, List<PendingCommand> again) {
        if (answer instanceof Replied replied) {
            reply(command, replied);
        } else if (answer instanceof RepliedHere replied) {
            command.replyHandler().replied(replied.reply());
        } else if (answer instanceof Failed failed) {
            onFailed(command, failed, again);
        } else {
            command.replyHandler().done();
        }
    }

    private void onFailed(PendingCommand command, Failed failed, List<PendingCommand> again) {
        switch (failed.failure()) {
            case NOT_LEADER -> {
                command.notHandled();
                leaders.forgetUpTo(command.term());
                again.add(command);
            }
            case LEADERSHIP_LOST -> {
                leaders.forgetUpTo(command.term());
                again.add(command);
            }
            case REJECTED -> command.replyHandler().failed(new ReplicationException.Rejected(failed.message()));
            case OVERLOADED -> {
                command.notHandled();
                if (command.isInDoubt()) { // An earlier leader may have handled it.
                    again.add(command);
                } else {
                    command.replyHandler().failed(new ReplicationException.Overloaded(failed.message()));
                }
            }
        }
    }

    private void reply(PendingCommand command, Replied replied) {
        if (ReplyWindow.isForgotten(replied.value())) {
            command.replyHandler()
                    .failed(new ReplicationException.UnknownOutcome(
                            "The command was handled, but its reply did not arrive, and is forgotten: it was large, and "
                                    + setup.group() + " keeps only the latest of those"));
            return;
        }
        try {
            Object message = codec.readAlone(replied.value());
            command.replyHandler().replied(message);
        } catch (CodecException e) {
            getContext().getLog().error("A reply of {} can't be read", setup.group(), e);
            command.replyHandler()
                    .failed(new ReplicationException.UnknownOutcome(
                            "The command was handled, but its reply can't be read here: " + e.getMessage()));
        }
    }

    private Behavior<Object> onLeaderIs(LeaderIs news) {
        switch (history.judge(news)) {
            case ACCEPT -> follow(news);
            case IGNORE -> setup.locator().learn(List.of()); // The contacts are not silent.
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
        Lineage left = history.lineage();
        history.endGracePeriod().ifPresent(news -> {
            getContext()
                    .getLog()
                    .info(
                            "{} was restored or recovered: moving from history {} to history {}",
                            setup.group(),
                            left.currentId(),
                            history.lineage().currentId());
            long sharedIndex = history.lineage().lastSharedIndex(left).orElse(0);
            tokens.leaveHistory(sharedIndex);
            leaders.leaveHistory();
            commands.leaveHistory(sharedIndex);
            reads.leaveHistory();
            follow(news);
        });
        return this;
    }

    private void follow(LeaderIs news) {
        boolean isLeader = leaders.onLeaderInfo(news);
        if (leaders.supportsChunking()) {
            commands.enableChunking();
        }
        if (isLeader) {
            history.confirm(news, now());
            commands.onLeader(news.term());
            tellStreams();
            scheduleFlush();
        }
    }

    private Behavior<Object> onSessionOpened(SessionOpened opened) {
        if (commands.onSessionOpened(opened.session())) {
            scheduleFlush();
        }
        return this;
    }

    private Behavior<Object> onSessionUnknown(SessionUnknown unknown) {
        commands.onSessionUnknown(unknown.attempt());
        tellStreams();
        scheduleFlush();
        return this;
    }

    private Behavior<Object> onTick() {
        ticking = false;
        long now = now();
        commands.takeTimedOut(now).forEach(this::giveUp);
        if (commands.resendOverdue(now)) {
            keepTicking();
        }
        reads.tick(now).forEach(this::giveUpOnRead);
        reads.takeWaitingIf(read -> tokens.refusalOf(read).isPresent())
                .forEach(read -> read.replyHandler()
                        .failed(new ReplicationException.Rejected(
                                tokens.refusalOf(read).orElseThrow())));
        tellStreams();
        scheduleFlush();
        boolean lacksLeader = needsLeader() && leaders.leader().isEmpty();
        if (tokens.takeDoubt() || lacksLeader || commands.suspectsLeader(now) || reads.isAskingInVain(now)) {
            leaders.searchIfDue(now);
        }
        keepTicking();
        return this;
    }

    private void giveUp(PendingCommand command) {
        command.replyHandler()
                .failed(
                        command.isInDoubt()
                                ? new ReplicationException.UnknownOutcome("The leader of term " + command.term()
                                        + " did not answer, nor a later one, within " + settings.giveUpAfter()
                                        + " (uitto.proxy.give-up-after)")
                                : new ReplicationException.NotLeader(
                                        "No leader of " + setup.group() + " took the command within "
                                                + settings.giveUpAfter() + "; asked "
                                                + setup.locator().contacts()
                                                + " (uitto.proxy.give-up-after)"
                                                + findings()));
    }

    private void giveUpOnRead(PendingCommand read) {
        read.replyHandler()
                .failed(new ReplicationException.NotLeader(
                        "No replica of " + setup.group() + " answered the read within " + settings.giveUpAfter()
                                + "; asked " + setup.locator().contacts() + " (uitto.proxy.give-up-after)"
                                + findings()));
    }

    private String findings() {
        return history.refusal().isEmpty() ? setup.locator().findings() : ". " + history.refusal();
    }

    private Behavior<Object> onAskAround() {
        leaders.search();
        return this;
    }

    /** Ticks while there is anything to look after, and not otherwise. */
    private void keepTicking() {
        if (!ticking && (!commands.isIdle() || !reads.isIdle())) {
            ticking = true;
            long waitNanos = Math.max(settings.shortestWait().toNanos(), leaders.idleNanos());
            timers.startSingleTimer(Tick.INSTANCE, Duration.ofNanos(waitNanos));
        }
    }
}
