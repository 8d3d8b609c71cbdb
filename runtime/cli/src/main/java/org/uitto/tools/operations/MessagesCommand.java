package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.uitto.DurableMessages;
import org.uitto.Raft;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.log.GroupId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.ReplicationException;
import org.uitto.tools.commandline.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code messages}: lists, retries and discards durable messages. */
@Command(
        name = "messages",
        description =
                "Lists the backlog of durable messages and scheduled calls and what delays them, or retries or discards parked ones.")
public final class MessagesCommand extends ClusterCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "ACTION",
            description = "list (the default), retry or discard.")
    private String action = "list";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "GROUP",
            description =
                    "The group. A shared log stands for all its types and its scheduled calls. Default for list: all.")
    private @Nullable String group;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "ID",
            description = "An id from the list. Default: all parked messages of the group.")
    private @Nullable String id;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "How many problems of each kind to list per group, up to 1,000. Default: 20.")
    private int limit = 20;

    @Option(names = "--yes", description = "Discard. This cannot be undone.")
    private boolean yes;

    @Override
    public Integer call() {
        boolean isValid =
                action.equals("list") ? id == null : List.of("retry", "discard").contains(action) && group != null;
        if (!isValid) {
            printError(
                    "Use \"messages [list [GROUP]]\", \"messages retry GROUP [ID]\" or \"messages discard GROUP [ID] --yes\".");
            return ExitCode.USAGE;
        } else if (action.equals("discard") && !yes) {
            printError("A discarded message never takes effect. Nothing has changed; to discard, add --yes.");
            return ExitCode.FAILED;
        }
        try {
            Optional<GroupId> named = Optional.ofNullable(group).map(GroupId::new);
            return cluster.withClient(raft -> run(raft, named));
        } catch (IllegalArgumentException e) {
            printError(String.valueOf(e.getMessage()));
            return ExitCode.USAGE;
        }
    }

    private int run(Raft raft, Optional<GroupId> named) {
        ClusterView view = ClusterView.query(raft, cluster.timeout());
        Optional<String> missing = named.flatMap(view::notFoundMessage);
        if (missing.isPresent() || view.groups().isEmpty()) {
            printError(missing.orElse(
                    "The nodes at " + raft.operations().contacts() + " do not respond, or host no group."));
            return ExitCode.FAILED;
        }
        DurableMessages messages =
                named.flatMap(own -> SliceOwners.typeOf(own.value())).isPresent()
                        ? raft.operations().messages()
                        : raft.operations().messages().perGroup();
        Duration timeout = cluster.timeout().multipliedBy(3); // It finds the leader and opens a session first.
        return action.equals("list")
                ? list(
                        messages,
                        groupsToList(view, named),
                        logsWithCalls(view).stream()
                                .filter(log -> named.orElse(log).equals(log))
                                .toList(),
                        timeout)
                : resolve(messages, named.orElseThrow().value(), timeout);
    }

    /** Lists each type of a shared log by itself. One that no node runs is left out, unless it is named. */
    private static List<GroupId> groupsToList(ClusterView view, Optional<GroupId> named) {
        SharedTypes types = view.sharedTypes();
        return view.groupsAndParts().stream()
                .filter(each -> named.equals(Optional.of(each))
                        || (!types.isUnserved(each) && (named.isEmpty() || named.equals(types.logOf(each)))))
                .toList();
    }

    /** Returns the shared logs that have a leader, and may have scheduled calls. */
    static List<GroupId> logsWithCalls(ClusterView view) {
        return view.sharedTypes().all().stream()
                .map(SharedTypes.SharedType::log)
                .distinct()
                .filter(log ->
                        view.leader(log).isPresent() && UpgradePlan.agreedVersion(view, log) >= ProtocolVersion.NINTH)
                .toList();
    }

    /** Returns a warning for each log that has a scheduled call that has failed. */
    static List<String> callWarnings(Raft raft, ClusterView view, Duration timeout) {
        return StageResults.successful(
                        logsWithCalls(view),
                        log -> raft.operations().messages().scheduledCalls(log.value(), 1, timeout))
                .toCompletableFuture()
                .join()
                .entrySet()
                .stream()
                .flatMap(log -> log.getValue().problems().stream()
                        .limit(1)
                        .map(first -> "Scheduled calls of " + log.getKey() + " have failed ("
                                + log.getValue().parkedCount()
                                + " parked), such as " + first.messageClass() + ". Run \"uitto messages list "
                                + log.getKey() + "\"."))
                .toList();
    }

    private int list(DurableMessages messages, Collection<GroupId> groups, List<GroupId> logs, Duration timeout) {
        Map<String, CompletionStage<MessageStatus>> replies = new LinkedHashMap<>();
        groups.forEach(each -> replies.put(each.value(), messages.list(each.value(), limit, timeout)));
        logs.forEach(log -> replies.put(log.value(), messages.scheduledCalls(log.value(), limit, timeout)));
        int exitCode = ExitCode.OK;
        for (var reply : replies.entrySet()) {
            try {
                MessageStatus status = reply.getValue().toCompletableFuture().join();
                if (!logs.contains(new GroupId(reply.getKey()))) {
                    print(reply.getKey(), status);
                } else if (status.inboxCount() > 0) {
                    printCalls(reply.getKey(), status);
                }
            } catch (CompletionException e) {
                exitCode = fail(reply.getKey(), e);
            }
        }
        return exitCode;
    }

    private void print(String name, MessageStatus status) {
        printText(name + ": "
                + (status.outboxCount() + status.inboxCount() == 0
                        ? "no pending messages"
                        : status.outboxCount() + " in the outbox, " + status.inboxCount() + " in the inbox ("
                                + status.parkedCount() + " parked), the oldest sent "
                                + status.oldestAge().toSeconds() + " s ago"));
        for (MessageStatus.Problem problem : status.problems()) {
            String message = problem.kind() == MessageStatus.Kind.GAP
                    ? ""
                    : " " + problem.messageClass() + " from " + problem.sender() + " to " + problem.receiver();
            printText("  " + problem.id() + " " + kindOf(problem) + message + ": " + problem.error());
        }
        printJson(() -> toJson(name, status));
    }

    private void printCalls(String log, MessageStatus status) {
        printText(log + ": " + status.inboxCount() + " scheduled calls are due or have failed (" + status.parkedCount()
                + " parked)");
        status.problems()
                .forEach(call -> printText(
                        "  " + call.id() + " " + kindOf(call) + " " + call.messageClass() + ": " + call.error()));
        printJson(() -> toJson(log, status));
    }

    static ObjectNode toJson(String name, MessageStatus status) {
        return jsonObject()
                .put("group", name)
                .put("outbox", status.outboxCount())
                .put("inbox", status.inboxCount())
                .put("parked", status.parkedCount())
                .put("gaps", status.gapCount())
                .put("oldest_ms", status.oldestAge().toMillis())
                .putPOJO(
                        "problems",
                        status.problems().stream().map(MessagesCommand::toJson).toList());
    }

    private static ObjectNode toJson(MessageStatus.Problem problem) {
        return jsonObject()
                .put("id", problem.id())
                .put("kind", kindOf(problem))
                .put("sender", problem.sender())
                .put("receiver", problem.receiver())
                .put("class", problem.messageClass())
                .put("error", problem.error());
    }

    private static String kindOf(MessageStatus.Problem problem) {
        return problem.kind().name().toLowerCase(Locale.ROOT);
    }

    private int resolve(DurableMessages messages, String name, Duration timeout) {
        boolean discards = action.equals("discard");
        CompletionStage<Integer> reply;
        if (id == null) {
            reply = discards ? messages.discardParked(name, timeout) : messages.retryParked(name, timeout);
        } else {
            reply = discards ? messages.discard(name, id, timeout) : messages.retry(name, id, timeout);
        }
        try {
            int count = reply.toCompletableFuture().join();
            printJson(() -> jsonObject().put("group", name).put("count", count));
            if (count == 0 && id != null) {
                printError(name + " has nothing to " + action + " with the id " + id
                        + ". Run \"messages\" for the ids; only those that start with in- or call: can be retried.");
                return ExitCode.FAILED;
            }
            printText(name + ": " + count + (discards ? " discarded" : " retried"));
            return ExitCode.OK;
        } catch (CompletionException e) {
            return fail(name, e);
        }
    }

    private int fail(String name, CompletionException failure) {
        String reason = String.valueOf((failure.getCause() == null ? failure : failure.getCause()).getMessage());
        printJson(() -> jsonObject().put("group", name).put("reason", reason));
        printError(name + ": " + reason);
        return failure.getCause() instanceof ReplicationException known ? ExitCode.of(known) : ExitCode.UNKNOWN;
    }
}
