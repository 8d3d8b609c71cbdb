package org.uitto.replicated.internal.proxy;

import org.uitto.log.Lineage;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadResults;

/** Acts on the results of a proxy's reads, if they come from the history that it follows. Not thread-safe. */
record ReadResultHandler(ReadQueue reads, ReadTokens tokens, LeaderFinder leaders, CommandResultHandler finalResults) {
    void onResults(ReadResults results) {
        Lineage source = results.lineage();
        if (!tokens.isFollowed(source, results.appliedIndex())) {
            return; // The reads become overdue, and go to another replica.
        }
        for (CommandResult result : results.results()) {
            if (reads.peek(result.number())
                    .filter(read -> tokens.covers(source, read))
                    .isPresent()) {
                tokens.seen(results.appliedIndex(), source);
                reads.takeFor(result).ifPresent(read -> onReadResult(read, result, results.appliedIndex()));
            }
        }
        reads.removeCompleted();
    }

    private void onReadResult(PendingCommand read, CommandResult result, long appliedIndex) {
        switch (result) {
            case Failed failed
            when failed.failure() == ProxyInput.Failure.NOT_LEADER -> {
                if (reads.wentToLeader(failed.attempt())) {
                    leaders.forget(); // The replica reports the leader, if it knows one.
                }
                reads.retryAtLeader(read);
            }
            case Failed failed
            when failed.failure() == ProxyInput.Failure.OVERLOADED ->
                // Safe even after retries, because a read has no effect.
                read.replyHandler().failed(new ReplicationException.Overloaded(failed.message()));
            case Failed failed
            when failed.code() == ErrorCode.READ_DELAYED
                    || failed.code().is(ErrorCode.VIEW_UNAVAILABLE)
                    || failed.code().isOfUnavailablePart() ->
                reads.retryElsewhere(read, failed, appliedIndex).ifPresent(last -> finalResults.accept(read, last));
            default -> finalResults.accept(read, result);
        }
    }

    /** Fails the waiting reads whose tokens the followed history cannot satisfy. */
    void rejectRefusedTokens() {
        reads.takeWaitingIf(read -> tokens.refusalOf(read).isPresent())
                .forEach(read -> read.replyHandler()
                        .failed(ErrorCode.FOREIGN_TOKEN.attachTo(new ReplicationException.Rejected(
                                tokens.refusalOf(read).orElseThrow()))));
    }
}
