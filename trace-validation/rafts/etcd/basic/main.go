// Command basic connects etcd's unmodified Raft to the protocol of `raft conform`, with as little code as possible.
package main

import (
	"bufio"
	"encoding/json"
	"io"
	"log"
	"os"
	"strconv"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

type object map[string]interface{}

// record is one write to the disk. The server gets its records back when it restarts.
type record struct {
	Hard    pb.HardState
	Entries []pb.Entry
}

// disk is etcd's own in-memory storage, with initial voters.
type disk struct {
	*raft.MemoryStorage
	voters []uint64
}

func (d disk) InitialState() (pb.HardState, pb.ConfState, error) {
	hard, _, err := d.MemoryStorage.InitialState()
	return hard, pb.ConfState{Voters: d.voters}, err
}

func (d disk) write(r record) {
	d.Append(r.Entries)
	if !raft.IsEmptyHardState(r.Hard) {
		d.SetHardState(r.Hard)
	}
}

func name(id uint64) interface{} {
	if id == 0 {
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

// describe converts a message to the trace format. It returns nil for a message that Raft's paper does not have, such as a PreVote.
func describe(m pb.Message) object {
	switch m.Type {
	case pb.MsgVote:
		return object{"type": "RequestVote", "term": m.Term, "lastLogIndex": m.Index, "lastLogTerm": m.LogTerm}
	case pb.MsgVoteResp:
		return object{"type": "RequestVoteResponse", "term": m.Term, "voteGranted": !m.Reject}
	case pb.MsgApp:
		return object{"type": "AppendEntries", "term": m.Term, "prevLogIndex": m.Index, "prevLogTerm": m.LogTerm,
			"entries": entries(m.Entries), "leaderCommit": m.Commit}
	case pb.MsgAppResp: // index 0 acknowledges nothing
		return object{"type": "AppendEntriesResponse", "term": m.Term, "success": !m.Reject && m.Index > 0, "matchIndex": m.Index}
	case pb.MsgHeartbeat:
		return object{"type": "Heartbeat", "term": m.Term, "leaderCommit": m.Commit}
	case pb.MsgHeartbeatResp:
		return object{"type": "AppendEntriesResponse", "term": m.Term, "success": false, "matchIndex": 0}
	}
	return nil
}

type input struct {
	Start *struct {
		ID                                    string
		Servers, With                         []string
		MinElectionTimeout, HeartbeatInterval int
		Disk                                  []record
	}
	Tick, ElectionTimeout *struct{}
	Message               *pb.Message
	Propose               *struct{ Value, ID string }
}

func main() {
	in, out := json.NewDecoder(bufio.NewReader(os.Stdin)), json.NewEncoder(os.Stdout)
	var node *raft.RawNode
	var store disk
	for {
		var i input
		if err := in.Decode(&i); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		did := []object{}
		switch s := i.Start; {
		case s != nil && s.Disk == nil: // the first input asks for the port's capabilities
			out.Encode(object{"protocol": 3, "reuse": true, "replies": true, "with": []string{"prevote"}})
			continue
		case s != nil:
			store = disk{MemoryStorage: raft.NewMemoryStorage()}
			for id := range s.Servers {
				store.voters = append(store.voters, uint64(id+1))
			}
			for _, r := range s.Disk {
				store.write(r)
			}
			id, _ := strconv.ParseUint(s.ID[1:], 10, 64)
			var err error
			if node, err = raft.NewRawNode(&raft.Config{ID: id, Storage: store, ElectionTick: s.MinElectionTimeout,
				HeartbeatTick: s.HeartbeatInterval, MaxInflightMsgs: 4, PreVote: len(s.With) > 0,
				Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}}); err != nil {
				log.Fatal(err)
			}
		case i.Tick != nil:
			node.Tick()
		case i.ElectionTimeout != nil:
			node.Campaign()
		case i.Message != nil:
			node.Step(*i.Message)
		case i.Propose != nil:
			if node.Propose([]byte(i.Propose.Value)) == raft.ErrProposalDropped { // the library's only reply
				did = append(did, object{"reply": object{"id": i.Propose.ID, "outcome": "rejected"}})
			}
		}
		for node.HasReady() { // in the order of etcd's documentation: write, sync, send, apply
			ready := node.Ready()
			is := object{}
			if !raft.IsEmptyHardState(ready.HardState) {
				is["currentTerm"], is["votedFor"] = ready.HardState.Term, name(ready.HardState.Vote)
			}
			if len(ready.Entries) > 0 {
				is["log"] = object{"from": ready.Entries[0].Index, "entries": entries(ready.Entries)}
			}
			if len(is) > 0 {
				r := record{ready.HardState, ready.Entries}
				store.write(r)
				did = append(did, object{"write": r, "is": is})
			}
			if ready.MustSync {
				did = append(did, object{"sync": true})
			}
			for _, m := range ready.Messages {
				did = append(did, object{"send": m, "to": name(m.To), "is": describe(m)})
			}
			for _, entry := range ready.CommittedEntries {
				did = append(did, object{"apply": object{"index": entry.Index, "value": string(entry.Data)}})
			}
			node.Advance(ready)
		}
		now := node.Status()
		role := []string{"Follower", "Candidate", "Leader", "Follower"}[now.RaftState]
		out.Encode(object{"did": did, "state": object{"currentTerm": now.Term, "votedFor": name(now.Vote), "role": role, "commitIndex": now.Commit}})
	}
}
