// Package raft is a small Raft with the interface of the course TinyKV. Like many solutions, it prints, ranges over a map,
// and takes its seed from the clock.
package raft

import (
	"fmt"
	"math/rand"
	"time"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
)

const None uint64 = 0

const (
	StateFollower = iota
	StateCandidate
	StateLeader
)

type Progress struct{ Match, Next uint64 }

// RaftLog has entries whose first element stands for the last entry of the snapshot.
type RaftLog struct {
	entries                     []pb.Entry
	committed, applied, stabled uint64
	pending                     pb.Snapshot
}

func (l *RaftLog) offset() uint64           { return l.entries[0].Index }
func (l *RaftLog) last() uint64             { return l.entries[len(l.entries)-1].Index }
func (l *RaftLog) term(index uint64) uint64 { return l.entries[index-l.offset()].Term }

func (l *RaftLog) between(after, upTo uint64) []pb.Entry {
	return append([]pb.Entry(nil), l.entries[after+1-l.offset():upTo+1-l.offset()]...)
}

func (l *RaftLog) has(index, term uint64) bool {
	return index <= l.committed || index <= l.last() && l.term(index) == term
}

func (l *RaftLog) commit(index uint64) {
	if index > l.committed {
		l.committed = index
	}
}

type Raft struct {
	Term, Vote                      uint64
	State, timeout, electionElapsed int
	RaftLog                         *RaftLog
	config                          *Config
	voters                          []uint64
	votes                           map[uint64]bool
	progress                        map[uint64]Progress // of the other voters
	msgs                            []pb.Message
}

func (r *Raft) send(m pb.Message) {
	m.From, m.Term = r.config.ID, r.Term
	r.msgs = append(r.msgs, m)
}

var random = rand.New(rand.NewSource(time.Now().UnixNano()))

func (r *Raft) postponeElection() {
	r.electionElapsed, r.timeout = 0, r.config.ElectionTick+random.Intn(r.config.ElectionTick)
}

func (r *Raft) tick() {
	if r.electionElapsed++; r.State != StateLeader && r.electionElapsed >= r.timeout {
		r.campaign()
	} else if r.State == StateLeader && r.electionElapsed >= r.config.HeartbeatTick {
		r.electionElapsed = 0
		for id := range r.progress {
			r.send(pb.Message{MsgType: pb.MessageType_MsgHeartbeat, To: id})
		}
	}
}

func (r *Raft) campaign() {
	r.Term, r.Vote, r.State, r.votes = r.Term+1, r.config.ID, StateCandidate, map[uint64]bool{}
	r.postponeElection()
	for _, id := range r.voters {
		if last := r.RaftLog.last(); id != r.config.ID {
			r.send(pb.Message{MsgType: pb.MessageType_MsgRequestVote, To: id, Index: last, LogTerm: r.RaftLog.term(last)})
		}
	}
	r.countVote(r.config.ID)
}

func (r *Raft) countVote(from uint64) {
	if r.votes[from] = true; len(r.votes) <= len(r.voters)/2 {
		return
	}
	fmt.Println(r.config.ID, "leads")
	r.State, r.electionElapsed, r.progress = StateLeader, 0, map[uint64]Progress{}
	for _, id := range r.voters {
		if id != r.config.ID {
			r.progress[id] = Progress{Next: r.RaftLog.last() + 1}
		}
	}
	r.propose(nil)
}

func (r *Raft) propose(data []byte) {
	r.RaftLog.entries = append(r.RaftLog.entries, pb.Entry{Index: r.RaftLog.last() + 1, Term: r.Term, Data: data})
	r.countMatches()
	for id := range r.progress {
		r.replicate(id)
	}
}

func (r *Raft) replicate(to uint64) {
	l, prev := r.RaftLog, r.progress[to].Next-1
	if prev < l.offset() {
		if snapshot, err := r.config.Storage.Snapshot(); err == nil {
			r.send(pb.Message{MsgType: pb.MessageType_MsgSnapshot, To: to, Snapshot: &snapshot})
		}
		return
	}
	m := pb.Message{MsgType: pb.MessageType_MsgAppend, To: to, Index: prev, LogTerm: l.term(prev), Commit: l.committed}
	entries := l.between(prev, l.last())
	for k := range entries {
		m.Entries = append(m.Entries, &entries[k])
	}
	r.send(m)
}

func (r *Raft) countMatches() {
	l := r.RaftLog
	for index := l.last(); index > l.committed && l.term(index) == r.Term; index-- {
		holders := 1
		for _, p := range r.progress {
			if p.Match >= index {
				holders++
			}
		}
		if holders > len(r.voters)/2 {
			l.commit(index)
		}
	}
}

func (r *Raft) step(m pb.Message) {
	if m.Term < r.Term {
		return
	} else if m.Term > r.Term {
		r.Term, r.Vote, r.State = m.Term, None, StateFollower
	}
	switch m.MsgType {
	case pb.MessageType_MsgTimeoutNow:
		r.campaign()
	case pb.MessageType_MsgRequestVote:
		r.handleRequestVote(m)
	case pb.MessageType_MsgRequestVoteResponse:
		if r.State == StateCandidate && !m.Reject {
			r.countVote(m.From)
		}
	case pb.MessageType_MsgAppendResponse:
		if r.State == StateLeader {
			r.handleAppendResponse(m)
		}
	case pb.MessageType_MsgHeartbeatResponse:
		if r.State == StateLeader {
			r.replicate(m.From)
		}
	default:
		r.State = StateFollower
		r.postponeElection()
		r.send(r.answerLeader(m))
	}
}

func (r *Raft) handleRequestVote(m pb.Message) {
	lastTerm := r.RaftLog.term(r.RaftLog.last())
	upToDate := m.LogTerm > lastTerm || m.LogTerm == lastTerm && m.Index >= r.RaftLog.last()
	grants := upToDate && (r.Vote == None || r.Vote == m.From)
	if grants {
		r.Vote = m.From
		r.postponeElection()
	}
	r.send(pb.Message{MsgType: pb.MessageType_MsgRequestVoteResponse, To: m.From, Reject: !grants})
}

func (r *Raft) handleAppendResponse(m pb.Message) {
	match := r.progress[m.From].Match
	if !m.Reject && m.Index > match {
		match = m.Index
	}
	r.progress[m.From] = Progress{match, match + 1}
	r.countMatches()
}

func (r *Raft) answerLeader(m pb.Message) pb.Message {
	l, response := r.RaftLog, pb.Message{MsgType: pb.MessageType_MsgAppendResponse, To: m.From, Index: m.Index}
	switch {
	case m.MsgType == pb.MessageType_MsgHeartbeat:
		response.MsgType = pb.MessageType_MsgHeartbeatResponse
	case m.MsgType == pb.MessageType_MsgSnapshot:
		at := m.Snapshot.Metadata
		if !l.has(at.Index, at.Term) {
			*l = RaftLog{[]pb.Entry{{Index: at.Index, Term: at.Term}}, at.Index, at.Index, at.Index, *m.Snapshot}
		}
		l.commit(at.Index)
		response.Index = at.Index
	case !l.has(m.Index, m.LogTerm):
		response.Reject = true
	default:
		for _, e := range m.Entries {
			if response.Index++; !l.has(e.Index, e.Term) {
				l.entries = append(l.entries[:e.Index-l.offset()], *e)
				if l.stabled >= e.Index {
					l.stabled = e.Index - 1
				}
			}
		}
		if m.Commit < response.Index {
			l.commit(m.Commit)
		} else {
			l.commit(response.Index)
		}
	}
	return response
}
