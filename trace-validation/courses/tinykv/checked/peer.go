package main

import (
	"encoding/json"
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
}

func newPeer(s *start) *peer {
	var voters []uint64
	for _, server := range s.Servers {
		voters = append(voters, id(server))
	}
	p := &peer{id: id(s.ID), disk: newDisk(voters, s.Disk)}
	p.random = rand.New(rand.NewSource(s.Seed*1000003 + int64(p.id)*100003 + int64(len(s.Disk))*1009))
	config := &raft.Config{ID: p.id, ElectionTick: electionTick, HeartbeatTick: heartbeatTick, Storage: p.disk, Applied: p.disk.applied}
	if !usesStore() { // the field is private, because only the course's tests set it
		isPeers := func(field string) bool { return strings.EqualFold(field, "peers") }
		*(*[]uint64)(unsafe.Pointer(reflect.ValueOf(config).Elem().FieldByNameFunc(isPeers).UnsafeAddr())) = voters
	}
	node, err := raft.NewRawNode(config)
	check(err)
	p.node = node
	return p
}

func (p *peer) answer(i input) object {
	p.did = []object{}
	rand.Seed(p.random.Int63()) // for a Raft that keeps its random part in electionElapsed
	p.handle(i)
	for round := 0; round < mostReadies && (p.node.HasReady() || p.compacting); round++ {
		ready := p.node.Ready()
		p.persist(ready)
		p.send(ready.Messages)
		p.apply(ready.CommittedEntries)
		p.compact()
		p.node.Advance(ready)
	}
	state := p.state()
	if i.Start != nil && len(i.Start.Disk) == 0 && usesStore() {
		state["log"] = initialLog()
	}
	return object{"did": p.did, "state": state}
}

// handle passes an input to the RawNode. It ignores errors, since a Raft may drop any message or proposal.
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
		p.node.Propose([]byte(i.Propose.Value))
	case i.Transfer != nil && leads:
		p.node.TransferLeader(id(i.Transfer.To))
	case i.Compact != nil:
		p.compacting = true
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
			p.did = append(p.did, object{"send": encode(m), "to": name(m.To), "is": describe(m)})
		}
	}
}

func (p *peer) apply(committed []pb.Entry) {
	if len(committed) == 0 {
		return
	}
	for _, e := range committed {
		p.did = append(p.did, object{"apply": object{"index": e.Index, "value": string(e.Data)}})
	}
	p.save(record{Applied: committed[len(committed)-1].Index}, nil)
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
