package raft

import pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"

type Config struct {
	ID, Applied                 uint64
	ElectionTick, HeartbeatTick int
	Storage                     Storage
	peers                       []uint64
}

type Ready struct {
	HardState                 pb.HardState
	Entries, CommittedEntries []pb.Entry
	Snapshot                  pb.Snapshot
	Messages                  []pb.Message
}

func IsEmptyHardState(hard pb.HardState) bool { return hard == pb.HardState{} }
func IsEmptySnap(snapshot *pb.Snapshot) bool  { return snapshot.Metadata == nil }

type RawNode struct {
	Raft  *Raft
	saved pb.HardState
}

func NewRawNode(c *Config) (*RawNode, error) {
	hard, conf, _ := c.Storage.InitialState()
	first, _ := c.Storage.FirstIndex()
	last, _ := c.Storage.LastIndex()
	term, _ := c.Storage.Term(first - 1)
	entries, _ := c.Storage.Entries(first, last+1)
	log := &RaftLog{append([]pb.Entry{{Index: first - 1, Term: term}}, entries...), hard.Commit, c.Applied, last, pb.Snapshot{}}
	r := &Raft{config: c, Term: hard.Term, Vote: hard.Vote, RaftLog: log, voters: append(conf.Nodes, c.peers...)}
	r.postponeElection()
	return &RawNode{r, hard}, nil
}

func (n *RawNode) Tick()                            { n.Raft.tick() }
func (n *RawNode) Campaign()                        { n.Raft.campaign() }
func (n *RawNode) Step(m pb.Message)                { n.Raft.step(m) }
func (n *RawNode) Propose(data []byte)              { n.Raft.propose(data) }
func (n *RawNode) GetProgress() map[uint64]Progress { return n.Raft.progress }

func (n *RawNode) TransferLeader(to uint64) {
	n.Raft.send(pb.Message{MsgType: pb.MessageType_MsgTimeoutNow, To: to})
}

func (n *RawNode) Ready() Ready {
	r, l := n.Raft, n.Raft.RaftLog
	ready := Ready{Entries: l.between(l.stabled, l.last()), CommittedEntries: l.between(l.applied, l.committed), Snapshot: l.pending, Messages: r.msgs}
	if hard := (pb.HardState{Term: r.Term, Vote: r.Vote, Commit: l.committed}); hard != n.saved {
		ready.HardState = hard
	}
	return ready
}

func (n *RawNode) HasReady() bool {
	ready := n.Ready()
	return len(ready.Entries)+len(ready.CommittedEntries)+len(ready.Messages) > 0 || !IsEmptyHardState(ready.HardState)
}

func (n *RawNode) Advance(ready Ready) {
	r, l := n.Raft, n.Raft.RaftLog
	if !IsEmptyHardState(ready.HardState) {
		n.saved = ready.HardState
	}
	first, _ := r.config.Storage.FirstIndex()
	l.entries = l.entries[first-1-l.offset():]
	r.msgs, l.pending, l.stabled, l.applied = nil, pb.Snapshot{}, l.last(), l.committed
}
