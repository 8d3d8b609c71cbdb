package org.uitto.log;

import java.util.Optional;
import org.apache.pekko.annotation.InternalApi;

/**
 * The two scalars that must survive a crash: currentTerm and votedFor (paper Figure 2).
 *
 * @param term the latest term this node has seen; never decreases
 * @param votedFor the candidate that received this node's vote in {@code term}; changes at most once in a term, from
 *     empty to a node
 */
@InternalApi
public record TermAndVote(long term, Optional<NodeId> votedFor) {
    /** The term and vote of a new node. */
    public static final TermAndVote INITIAL = new TermAndVote(0, Optional.empty());

    public TermAndVote {
        if (term < 0) {
            throw new IllegalArgumentException("A term must not be negative: " + term);
        }
    }

    /** Returns {@code newTerm} without a vote if it is later, and otherwise this. */
    public TermAndVote atLeast(long newTerm) {
        return newTerm > term ? new TermAndVote(newTerm, Optional.empty()) : this;
    }

    /** Returns whether this node has not voted in this term, or has voted for {@code candidate}. */
    public boolean mayVoteFor(NodeId candidate) {
        return votedFor.map(candidate::equals).orElse(true);
    }

    /** Returns this term with the vote for {@code candidate}. */
    public TermAndVote votingFor(NodeId candidate) {
        if (!mayVoteFor(candidate)) {
            throw new IllegalStateException("Cannot vote for " + candidate + " in term " + term
                    + ": this node has already voted for " + votedFor);
        }
        return new TermAndVote(term, Optional.of(candidate));
    }
}
