/**
 * Raft itself, transcribed from the paper: the messages, what a node knows in each role, and the rules by which it
 * decides. Plain Java without clock, chance, thread, actor or disk. A rule is a function of the role's state, the log and
 * one message; its decision is a value, a {@link org.uitto.core.Transition}, which one place in {@code org.uitto.role.internal}
 * carries out.
 *
 * <p>Lay Figure 2 of the paper beside it:
 *
 * <table>
 *   <caption>Where each box of the figure is</caption>
 *   <tr><th>Figure 2</th><th>here</th></tr>
 *   <tr><td>State</td><td>{@link org.uitto.core.RoleState}; the log is a {@link org.uitto.log.internal.LogView}, nextIndex and matchIndex are in {@link
 *       org.uitto.core.Progress}</td></tr>
 *   <tr><td>AppendEntries RPC</td><td>{@link org.uitto.core.FollowerRules#onAppendEntries}; rule 1 of all RPCs is in
 *       {@link org.uitto.core.StaleTermRules}</td></tr>
 *   <tr><td>RequestVote RPC</td><td>{@link org.uitto.core.Rules#onRequestVote}</td></tr>
 *   <tr><td>Rules: All Servers</td><td>{@link org.uitto.core.Rules#onMessage}</td></tr>
 *   <tr><td>Rules: Followers</td><td>{@link org.uitto.core.FollowerRules}</td></tr>
 *   <tr><td>Rules: Candidates</td><td>{@link org.uitto.core.Rules#standForElection}, {@link org.uitto.core.CandidateRules}</td></tr>
 *   <tr><td>Rules: Leaders</td><td>{@link org.uitto.core.LeaderRules}</td></tr>
 *   <tr><td>Figure 13, InstallSnapshot RPC</td><td>{@link org.uitto.core.FollowerRules#onInstallSnapshot}, and {@link org.uitto.core.SnapshotRules} once
 *       the snapshot is here</td></tr>
 * </table>
 *
 * <p>What the figure leaves out stands beside it, each in a room of its own: pre-votes ({@link org.uitto.core.PreCandidateRules}), reads
 * ({@link org.uitto.core.ReadRules}), members ({@link org.uitto.core.MemberRules}), handing over ({@link org.uitto.core.TransferRules}). And what the
 * paper has not at all: disks that are lost or replaced ({@link org.uitto.core.StorageRules}), and groups in which nothing happens
 * ({@link org.uitto.core.QuiescenceRules}).
 *
 * <p>"Paper" is Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)"; "thesis"
 * is Ongaro, "Consensus: Bridging Theory and Practice". A figure or a section without a name is the paper's.
 */
@NullMarked
package org.uitto.core;

import org.jspecify.annotations.NullMarked;
