package main

import (
	"fmt"
	"reflect"
	"strconv"
	"unsafe"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/raft"
)

func id(name string) uint64 {
	n, err := strconv.ParseUint(name[1:], 10, 64)
	check(err)
	return n
}

func name(id uint64) interface{} {
	if id == raft.None {
		return nil
	}
	return "n" + strconv.FormatUint(id, 10)
}

func entries(from []pb.Entry) []object {
	all := []object{}
	for _, e := range from {
		all = append(all, object{"term": e.Term, "value": string(e.Data)})
	}
	return all
}

// initialLog describes the entries that the first snapshot stands for.
func initialLog() object {
	var all []object
	for len(all) < initialIndex {
		all = append(all, object{"term": initialTerm, "value": "initial"})
	}
	return object{"from": 1, "entries": all}
}

// describe converts a message to the trace format; nil if the paper lacks it.
func describe(m pb.Message) object {
	switch m.MsgType {
	case pb.MessageType_MsgRequestVote:
		return object{"type": "RequestVote", "term": m.Term, "lastLogIndex": m.Index, "lastLogTerm": m.LogTerm}
	case pb.MessageType_MsgRequestVoteResponse:
		return object{"type": "RequestVoteResponse", "term": m.Term, "voteGranted": !m.Reject}
	case pb.MessageType_MsgAppend:
		var all []pb.Entry
		for _, e := range m.Entries {
			if e.Index == 0 || e.Index == m.Index+uint64(len(all))+1 { // a follower may go by Index, and skip the others
				all = append(all, *e)
			}
		}
		return object{"type": "AppendEntries", "term": m.Term, "prevLogIndex": m.Index, "prevLogTerm": m.LogTerm,
			"entries": entries(all), "leaderCommit": m.Commit}
	case pb.MessageType_MsgSnapshot:
		if m.Snapshot == nil || raft.IsEmptySnap(m.Snapshot) {
			return nil
		}
		at := m.Snapshot.Metadata
		return object{"type": "AppendEntries", "term": m.Term, "entries": object{"length": at.Index, "lastTerm": at.Term}}
	case pb.MessageType_MsgAppendResponse:
		return object{"type": "AppendEntriesResponse", "term": m.Term, "success": !m.Reject && m.Index > 0, "matchIndex": m.Index}
	case pb.MessageType_MsgHeartbeat:
		return object{"type": "Heartbeat", "term": m.Term, "leaderCommit": m.Commit}
	case pb.MessageType_MsgHeartbeatResponse:
		return object{"type": "AppendEntriesResponse", "term": m.Term, "success": false, "matchIndex": 0}
	}
	return nil
}

// text names a message whose description does not tell its type, or that has none.
func text(m pb.Message) string {
	if m.MsgType == pb.MessageType_MsgHeartbeatResponse {
		return "MsgHeartbeatResponse"
	} else if m.MsgType == pb.MessageType_MsgSnapshot && describe(m) == nil {
		return "MsgSnapshot without a snapshot"
	} else if describe(m) == nil {
		return fmt.Sprint(m.MsgType, " of term ", m.Term)
	}
	return ""
}

// inMemory returns the entries of the RaftLog.
func (p *peer) inMemory() []pb.Entry {
	field := reflect.ValueOf(p.node.Raft.RaftLog).Elem().FieldByName("entries")
	if !field.IsValid() || field.Type() != reflect.TypeOf([]pb.Entry{}) {
		return nil
	}
	return append([]pb.Entry(nil), *(*[]pb.Entry)(unsafe.Pointer(field.UnsafeAddr()))...)
}

// logChange describes the entries that a step has added; nil if there are none.
func logChange(before, after []pb.Entry) object {
	terms := map[uint64]uint64{}
	for _, e := range before {
		terms[e.Index] = e.Term
	}
	for k, e := range after {
		if terms[e.Index] != e.Term {
			return object{"from": e.Index, "entries": entries(after[k:])}
		}
	}
	return nil
}

func (p *peer) state() object {
	r := p.node.Raft
	matches := object{}
	for id, progress := range p.node.GetProgress() {
		if id != p.id && r.State == raft.StateLeader {
			matches[name(id).(string)] = progress.Match
		}
	}
	role := "Follower" // also for a pre-candidate
	if r.State == raft.StateLeader {
		role = "Leader"
	} else if r.State == raft.StateCandidate {
		role = "Candidate"
	}
	return object{"currentTerm": r.Term, "votedFor": name(r.Vote), "role": role,
		"commitIndex": reflect.ValueOf(r.RaftLog).Elem().FieldByName("committed").Uint(), "matchIndex": matches}
}
