package main

// Converts between etcd's types and the trace format.

import (
	"encoding/json"
	"math/rand"
	"sync"
	_ "unsafe" // for go:linkname

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

// record is one write to the disk. The server gets its records back when it restarts.
type record struct {
	Hard     pb.HardState
	Entries  []pb.Entry
	Snapshot pb.Snapshot
	Compacts bool // the snapshot is the server's own, and replaces entries of its log
}

// disk is etcd's own in-memory storage, with initial voters.
type disk struct {
	*raft.MemoryStorage
	first pb.ConfState
}

func (d disk) InitialState() (pb.HardState, pb.ConfState, error) {
	hard, voters, err := d.MemoryStorage.InitialState()
	if len(voters.Voters) == 0 {
		voters = d.first
	}
	return hard, voters, err
}

func (d disk) write(r record) {
	if r.Compacts {
		at := r.Snapshot.Metadata
		d.CreateSnapshot(at.Index, &at.ConfState, r.Snapshot.Data)
		d.Compact(at.Index)
	} else if !raft.IsEmptySnap(r.Snapshot) {
		d.ApplySnapshot(r.Snapshot)
	}
	d.Append(r.Entries)
	if !raft.IsEmptyHardState(r.Hard) {
		d.SetHardState(r.Hard)
	}
}

func (d disk) firstIndex() uint64 {
	index, _ := d.FirstIndex()
	return index
}

// id returns a server's number, from 1; 0 for an unknown one.
func (me *server) id(name string) uint64 {
	for k, other := range me.names {
		if other == name {
			return uint64(k + 1)
		}
	}
	return 0
}

func (me *server) name(id uint64) interface{} {
	if id == 0 {
		return nil
	}
	return me.names[id-1]
}

func (me *server) state() object {
	now := me.node.Status()
	role := "Follower" // also for a pre-candidate
	if now.RaftState == raft.StateCandidate || now.RaftState == raft.StateLeader {
		role = map[bool]string{true: "Leader", false: "Candidate"}[now.RaftState == raft.StateLeader]
	}
	matches := object{}
	for id, progress := range now.Progress {
		matches[me.names[id-1]] = progress.Match
	}
	return object{"currentTerm": now.Term, "votedFor": me.name(now.Vote), "role": role, "commitIndex": now.Commit,
		"matchIndex": matches, "voters": me.sets(me.voters)}
}

// sets returns the voters as one list or, in joint consensus, two.
func (me *server) sets(conf pb.ConfState) (sets [][]interface{}) {
	for _, half := range [][]uint64{conf.Voters, conf.VotersOutgoing} {
		var set []interface{}
		for _, id := range half {
			set = append(set, me.name(id))
		}
		if set != nil {
			sets = append(sets, set)
		}
	}
	return sets
}

// changes describes the changes of a record to the disk.
func (me *server) changes(r record) object {
	is := object{}
	if !raft.IsEmptyHardState(r.Hard) {
		is["currentTerm"], is["votedFor"] = r.Hard.Term, me.name(r.Hard.Vote)
	}
	if at := r.Snapshot.Metadata; at.Index > 0 {
		is["snapshot"] = object{"index": at.Index, "term": at.Term}
		is["log"] = object{"from": at.Index + 1, "entries": []object{}} // the snapshot replaces the whole log
	}
	if len(r.Entries) > 0 {
		before, _ := me.disk.Term(r.Entries[0].Index - 1)
		is["log"] = object{"from": r.Entries[0].Index, "entries": me.entries(before, r.Entries)}
	}
	return is
}

// entries converts a part of a log. The entry before it has the term before.
func (me *server) entries(before uint64, log []pb.Entry) []object {
	all := []object{}
	for _, e := range log {
		is := object{"term": e.Term, "value": string(e.Data)}
		if e.Type == pb.EntryConfChangeV2 {
			var change pb.ConfChangeV2
			change.Unmarshal(e.Data)
			is = object{"term": e.Term, "voters": json.RawMessage(change.Context)}
		} else if len(e.Data) == 0 && e.Term == before {
			is["value"] = "refused" // a leader replaces a refused change by an empty entry; only the first one of its term is a no-op
		}
		before = e.Term
		all = append(all, is)
	}
	return all
}

// describe converts a message to the trace format. It returns nil for a message of etcd's own, such as a PreVote.
func (me *server) describe(m pb.Message) object {
	switch m.Type {
	case pb.MsgVote:
		return object{"type": "RequestVote", "term": m.Term, "lastLogIndex": m.Index, "lastLogTerm": m.LogTerm}
	case pb.MsgVoteResp:
		return object{"type": "RequestVoteResponse", "term": m.Term, "voteGranted": !m.Reject}
	case pb.MsgApp:
		return object{"type": "AppendEntries", "term": m.Term, "prevLogIndex": m.Index, "prevLogTerm": m.LogTerm,
			"entries": me.entries(m.LogTerm, m.Entries), "leaderCommit": m.Commit}
	case pb.MsgSnap:
		at := m.Snapshot.Metadata
		return object{"type": "AppendEntries", "term": m.Term, "entries": object{"length": at.Index, "lastTerm": at.Term}}
	case pb.MsgAppResp:
		return object{"type": "AppendEntriesResponse", "term": m.Term, "success": !m.Reject && m.Index > 0, "matchIndex": m.Index}
	case pb.MsgHeartbeat:
		return object{"type": "Heartbeat", "term": m.Term, "leaderCommit": m.Commit}
	case pb.MsgHeartbeatResp:
		return object{"type": "AppendEntriesResponse", "term": m.Term, "success": false, "matchIndex": 0}
	}
	return nil
}

// slice is an AppendEntries that `raft conform` has composed.
type slice struct {
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit uint64
	From, To                                      string
	Entries                                       []struct {
		Term  uint64
		Value string
	}
}

func (me *server) message(s *slice) pb.Message {
	m := pb.Message{Type: pb.MsgApp, Term: s.Term, From: me.id(s.From), To: me.id(s.To), Index: s.PrevLogIndex,
		LogTerm: s.PrevLogTerm, Commit: s.LeaderCommit}
	for k, e := range s.Entries {
		m.Entries = append(m.Entries, pb.Entry{Term: e.Term, Index: s.PrevLogIndex + uint64(k) + 1, Data: []byte(e.Value)})
	}
	return m
}

// change returns the next step to other voters: directly if one of them changes, otherwise through joint consensus. Its context
// has the resulting configuration, so that the entry can be converted to the trace format.
func (me *server) change(to [][]string) (c pb.ConfChangeV2) {
	then := pb.ConfState{}
	if len(me.voters.VotersOutgoing) > 0 {
		then.Voters = me.voters.Voters // joint consensus ends
		c.Context, _ = json.Marshal(me.sets(then))
		return c
	}
	wanted := map[uint64]bool{}
	for _, set := range to {
		ids := map[uint64]bool{}
		for _, voter := range set {
			ids[me.id(voter)] = true
		}
		if len(to) == 1 || !same(ids, me.voters.Voters) {
			wanted = ids
		}
	}
	removal := pb.ConfChangeRemoveNode
	if me.with["learners"] {
		removal = pb.ConfChangeAddLearnerNode
	}
	for id := uint64(1); id <= uint64(len(me.names)); id++ {
		if wanted[id] {
			then.Voters = append(then.Voters, id)
		}
		if has := contains(me.voters.Voters, id); wanted[id] && !has {
			c.Changes = append(c.Changes, pb.ConfChangeSingle{Type: pb.ConfChangeAddNode, NodeID: id})
		} else if has && !wanted[id] {
			c.Changes = append(c.Changes, pb.ConfChangeSingle{Type: removal, NodeID: id})
		}
	}
	if len(c.Changes) > 1 {
		c.Transition = pb.ConfChangeTransitionJointExplicit
		then.VotersOutgoing = me.voters.Voters
	}
	c.Context, _ = json.Marshal(me.sets(then))
	return c
}

func contains(ids []uint64, id uint64) bool {
	for _, other := range ids {
		if other == id {
			return true
		}
	}
	return false
}

func same(set map[uint64]bool, ids []uint64) bool {
	for _, id := range ids {
		if !set[id] {
			return false
		}
	}
	return len(set) == len(ids)
}

// globalRand is the source of etcd's random timeouts. Each server replaces it by its own, so that a run can be repeated.
//
//go:linkname globalRand go.etcd.io/etcd/raft.globalRand
var globalRand *struct {
	mu   sync.Mutex
	rand *rand.Rand
}
