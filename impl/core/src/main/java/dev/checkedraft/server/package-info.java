/**
 * A complete Raft server that does no I/O. Start with {@link dev.checkedraft.server.RaftServer};
 * {@code impl/core/DESIGN.md} explains the internals.
 *
 * <p>The names in the {@code raft} package of etcd 3.4.23 correspond to ours as follows:
 *
 * <ul>
 *   <li>{@code RawNode}, {@code Config}: {@code RaftServer}, {@code ServerBuilder}. PreVote and CheckQuorum are always
 *       on.
 *   <li>{@code Tick}, {@code Step}, {@code Propose}: {@code tick}, {@code receive}, {@code propose}. Each request gets
 *       an {@code Answer}. Followers reject requests instead of forwarding them.
 *   <li>{@code HasReady}, {@code Ready}: {@code hasOutput}, {@code takeOutput}, {@code Output}. All packets can be sent
 *       immediately, because the server holds back those that depend on an fsync. The core's {@code Ready} is not
 *       exposed.
 *   <li>{@code Ready.HardState}, {@code Ready.Entries}: {@code Save}. The commit index is not persisted.
 *   <li>{@code Ready.CommittedEntries}, {@code SoftState}: {@code Output.commands}, {@code Output.status}. No-op and
 *       configuration entries are not delivered.
 *   <li>{@code Advance}: {@code saved}. It reports only durability. Further outputs can be taken before it.
 *   <li>{@code Storage}, {@code raftLog}, {@code unstable}: {@code Log}, {@code Journal}. The retained log is in
 *       memory, and storage is read only at startup.
 *   <li>{@code tracker.Progress} with {@code Match}, {@code Next}: {@code FollowerProgress} with {@code matchIndex},
 *       {@code prevLogIndex + 1}. There is no {@code RejectHint}; probes double their distance instead.
 *   <li>{@code StateProbe}, {@code StateReplicate}, {@code StateSnapshot}: {@code PROBING}, {@code REPLICATING}, {@code
 *       NEEDS_SNAPSHOT}. A new leader starts in {@code REPLICATING}. {@code REJOINING} has no counterpart.
 *   <li>{@code tracker.Inflights}: {@code InflightWindow}. It limits bytes instead of messages, and shrinks after a
 *       loss.
 *   <li>{@code Progress.RecentActive}: {@code FollowerActivity}. It also measures catch-up rounds.
 *   <li>{@code MsgApp}, {@code MsgHeartbeat}: {@code Body.Append}. A heartbeat is an empty AppendEntries, with a log
 *       consistency check.
 *   <li>{@code ReadIndex}, {@code readOnly}, {@code ReadState}: {@code readIndex}, {@code PendingReads}, {@code
 *       Answer}. A separate {@code Confirm} message confirms leadership.
 *   <li>{@code ReadOnlyLeaseBased}: {@code ServerBuilder.leases}, {@code Guard}. Leases use a clock and a drift bound,
 *       instead of ticks and CheckQuorum.
 *   <li>{@code ProposeConfChange}, {@code ApplyConfChange}: {@code changeVoters}, {@code MembershipChanges}. A
 *       configuration takes effect when appended, not when applied. Learners are not part of it.
 *   <li>{@code TransferLeader}, {@code campaignTransfer}: {@code transferLeadership}, the {@code released} flag. Writes
 *       continue until the successor has nearly caught up.
 *   <li>{@code MsgSnap}, {@code ReportSnapshot}: {@code Body.Install}, {@code reportSnapshot}. The packet carries the
 *       snapshot's name instead of its data.
 * </ul>
 *
 * <p>What API.md does not list is internal.
 */
package dev.checkedraft.server;
