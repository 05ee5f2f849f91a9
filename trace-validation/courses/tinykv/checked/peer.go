package main

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"log"
	"math/rand"
	"reflect"
	"sort"
	"strings"
	"unsafe"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/raft"
)

// The ticks of the raftstore. Some solutions have them built in, so those that `conform` asks for are not used.
const electionTick, heartbeatTick = 10, 2

// mostReadies ends the work on one input if HasReady is always true.
const mostReadies = 5

// peer drives a RawNode as the raftstore does: save, send, apply, Advance.
type peer struct {
	id         uint64
	node       *raft.RawNode
	disk       *disk
	random     *rand.Rand
	held       int  // the ticks until the election timeout, once the Raft's own timer is about to expire
	compacting bool // the raftstore compacts only between Ready and Advance
	did        []object
	batches    bool // whether it lets messages wait, as a busy raftstore does
	waiting    []pb.Message
}

func newPeer(s *start) *peer {
	var voters []uint64
	for _, server := range s.Servers {
		voters = append(voters, id(server))
	}
	p := &peer{id: id(s.ID), disk: newDisk(voters, s.Disk)}
	p.random = rand.New(rand.NewSource(s.Seed*1000003 + int64(p.id)*100003 + int64(len(s.Disk))*1009))
	p.batches = s.Seed%4 == 3
	config := &raft.Config{ID: p.id, ElectionTick: electionTick, HeartbeatTick: heartbeatTick, Storage: p.disk, Applied: p.disk.applied}
	if !usesStore() { // the field is private, because only the course's tests set it
		isPeers := func(field string) bool { return strings.EqualFold(field, "peers") }
		*(*[]uint64)(unsafe.Pointer(reflect.ValueOf(config).Elem().FieldByNameFunc(isPeers).UnsafeAddr())) = voters
	}
	node, err := raft.NewRawNode(config)
	check(err)
	if node == nil {
		log.Fatal("NewRawNode has returned nil: finish project 2A first")
	}
	p.node = node
	return p
}

func (p *peer) answer(i input) object {
	p.did = []object{}
	rand.Seed(p.random.Int63()) // for a Raft that keeps its random part in electionElapsed
	if len(p.waiting) > 0 && (i.Message == nil || i.Message.MsgType == pb.MessageType_MsgSnapshot) {
		p.handleWaiting()
		p.did = append(p.did, object{"state": p.state()})
	}
	if p.batches && i.Message != nil && (len(p.waiting)+len(p.did) > 0 || p.random.Intn(3) == 0) {
		if p.waiting = append(p.waiting, *i.Message); len(p.waiting) > 1 && p.random.Intn(3) > 0 {
			p.handleWaiting()
		}
	} else {
		p.handle(i)
		p.handleReadies()
	}
	state := p.state()
	if i.Start != nil && len(i.Start.Disk) == 0 && usesStore() {
		state["log"] = initialLog()
	}
	return object{"did": p.did, "state": state}
}

func (p *peer) handleReadies() {
	for round := 0; round < mostReadies && (p.node.HasReady() || p.compacting); round++ {
		ready := p.node.Ready()
		p.persist(ready)
		p.finish(ready)
	}
}

func (p *peer) finish(ready raft.Ready) {
	p.send(ready.Messages)
	p.apply(ready.CommittedEntries)
	p.compact()
	p.node.Advance(ready)
}

// handleWaiting passes all waiting messages to the RawNode before it takes one Ready. Only the first may be a snapshot.
func (p *peer) handleWaiting() {
	messages := p.waiting
	p.waiting = nil
	var states []object
	var firstLog []pb.Entry
	for k := range messages {
		before := p.inMemory()
		p.handle(input{Message: &messages[k]})
		states = append(states, p.state())
		if change := logChange(before, p.inMemory()); change != nil {
			states[k]["log"] = change
		}
		if k == 0 {
			firstLog = p.inMemory()
		}
	}
	var ready raft.Ready
	hasReady := p.node.HasReady()
	if hasReady {
		ready = p.node.Ready()
	}
	rest := ready
	for k, m := range messages {
		p.did = append(p.did, object{"handles": encode(m)})
		if k == len(messages)-1 {
			break
		} else if k == 0 && !raft.IsEmptySnap(&ready.Snapshot) { // a snapshot cannot be described as a change in memory
			p.persistSnapshot(ready.Snapshot, states[0], firstLog)
			rest.Snapshot = pb.Snapshot{}
		}
		p.did = append(p.did, object{"state": states[k]})
	}
	if hasReady {
		p.persist(rest)
		p.finish(ready)
		p.handleReadies()
	}
}

// persistSnapshot saves a snapshot with the state that the Raft had after it, and notes there the entries that it had kept.
func (p *peer) persistSnapshot(snapshot pb.Snapshot, state object, log []pb.Entry) {
	hard := pb.HardState{Term: state["currentTerm"].(uint64), Commit: snapshot.Metadata.Index}
	if vote, ok := state["votedFor"].(string); ok {
		hard.Vote = id(vote)
	}
	p.persist(raft.Ready{HardState: hard, Snapshot: snapshot})
	for len(log) > 0 && log[0].Index <= hard.Commit {
		log = log[1:]
	}
	if delete(state, "log"); len(log) > 0 {
		state["log"] = logChange(nil, log)
	}
}

// handle passes an input to the RawNode. It ignores errors, since a Raft may drop any message.
func (p *peer) handle(i input) {
	leads := p.node.Raft.State == raft.StateLeader // the raftstore passes requests only to a leader
	switch {
	case i.Tick != nil:
		p.tick()
	case i.ElectionTimeout != nil && !leads:
		p.node.Campaign()
	case i.Message != nil && i.Message.MsgType != pb.MessageType_MsgPropose:
		p.node.Step(*i.Message)
	case i.Propose != nil && leads:
		p.propose(i.Propose.Value, i.Propose.ID)
	case i.Transfer != nil && leads:
		p.node.TransferLeader(id(i.Transfer.To))
	case i.Compact != nil:
		p.compacting = true
	}
}

// propose reports a rejection if Propose returns ErrProposalDropped, which is the RawNode's only reply. The course's tests use
// neither that variable nor the result, so the adapter also compiles with a solution that has removed them.
func (p *peer) propose(value, id string) {
	results := reflect.ValueOf(p.node.Propose).Call([]reflect.Value{reflect.ValueOf([]byte(value))})
	if len(results) > 0 && fmt.Sprint(results[0].Interface()) == "raft proposal dropped" {
		p.did = append(p.did, object{"reply": object{"id": id, "outcome": "rejected"}})
	}
}

// tick chooses the election timeout in place of the Raft, whose randomness may come from the clock, so that a schedule repeats.
// One tick before the shortest timeout, it holds the Raft's clock for a while, and then runs it until the timer is reset.
func (p *peer) tick() {
	elapsed := reflect.ValueOf(p.node.Raft).Elem().FieldByName("electionElapsed")
	mayTimeOut := func() bool {
		return p.node.Raft.State != raft.StateLeader && elapsed.Kind() == reflect.Int && elapsed.Int() >= electionTick-1
	}
	if !mayTimeOut() {
		p.held = p.random.Intn(electionTick)
		p.node.Tick()
	} else if p.held > 0 {
		p.held--
	} else {
		for k := 0; k < 3*electionTick && mayTimeOut(); k++ {
			p.node.Tick()
		}
	}
}

func (p *peer) persist(ready raft.Ready) {
	r, is := record{Entries: append([]pb.Entry(nil), ready.Entries...)}, object{}
	if hard := ready.HardState; !raft.IsEmptyHardState(hard) {
		r.Hard, is["currentTerm"], is["votedFor"] = &hard, hard.Term, name(hard.Vote)
		is["commitIndex"] = hard.Commit
	}
	if !raft.IsEmptySnap(&ready.Snapshot) {
		at := ready.Snapshot.Metadata
		r.Snapshot, is["snapshot"] = &ready.Snapshot, object{"index": at.Index, "term": at.Term}
	}
	if len(is) > 0 || len(r.Entries) > 0 {
		p.save(r, is)
	}
}

// save adds the change of the log to the description.
func (p *peer) save(r record, is object) {
	write := object{"write": encode(r), "is": is}
	if r.Applied > 0 {
		write["text"] = fmt.Sprint("applied index ", r.Applied)
	} else if r.Compact > 0 {
		write["text"] = fmt.Sprint("a compaction up to index ", r.Compact)
	}
	p.disk.write(r)
	if r.Snapshot != nil || len(r.Entries) > 0 {
		is["log"] = p.disk.logFrom(r.Entries)
	}
	p.did = append(p.did, write, object{"sync": true})
}

func (p *peer) send(messages []pb.Message) {
	sorted := append([]pb.Message(nil), messages...)
	sort.SliceStable(sorted, func(a, b int) bool { return sorted[a].To < sorted[b].To }) // ranging over Prs has a random order
	for _, m := range sorted {
		if m.To != p.id && m.To != raft.None {
			p.did = append(p.did, object{"send": encode(m), "to": name(m.To), "is": describe(m), "text": text(m)})
		}
	}
}

func (p *peer) apply(committed []pb.Entry) {
	if len(committed) == 0 {
		return
	}
	state := p.disk.machine
	for _, e := range committed {
		applied := object{"index": e.Index, "value": string(e.Data)}
		if e.Index > state.Index {
			state = machine{e.Index, crc32.Update(state.Digest, crc32.IEEETable, e.Data)}
			applied["contents"] = fmt.Sprintf("%08x", state.Digest)
		}
		p.did = append(p.did, object{"apply": applied})
	}
	p.save(record{Applied: committed[len(committed)-1].Index, Machine: &state}, nil)
}

// compact keeps the last applied entry, as the raftstore does.
func (p *peer) compact() {
	if first, _ := p.disk.FirstIndex(); p.compacting && p.disk.applied > first {
		p.save(record{Compact: p.disk.applied - 1}, nil)
	}
	p.compacting = false
}

// encode copies a value at once, since the Raft may change it later.
func encode(v interface{}) json.RawMessage {
	text, err := json.Marshal(v)
	check(err)
	return text
}
