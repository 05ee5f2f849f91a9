package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"log"
	"math/rand"
	"reflect"
	"slices"
	"time"

	"6.5840/checked/conform"
	"6.5840/labrpc"
)

// prefix marks the commands that the adapter has passed to Start. Any other command is a no-op of the Raft's own.
const prefix = "="

// mostSkipped limits the indexes that are reported as skipped before one command.
const mostSkipped = 1000

// snapshotInterval is half the lab's, since runs are short.
const snapshotInterval = 5

// server is the service around one Raft. Its snapshot is the last applied index and a hash of the applied commands, as text.
type server struct {
	node     *conform.Node // nil in probe
	ids      []string
	me       int
	rf       reflect.Value // invalid during Make
	applyCh  reflect.Value
	disk     persister
	saved    record // what was last reported of the disk
	applied  int
	digest   uint32 // the hash of the commands up to applied
	calls    int    // those that wait for a reply
	periodic bool   // whether it takes snapshots by itself, as the lab's service does
	stopped  bool
	compacts chan struct{} // asks the goroutine that reads applyCh for a snapshot
	ready    chan struct{} // closed once the first state is reported. Calls wait for that
	gone     chan struct{} // closed when the service no longer reads applyCh
	waiting  []proposal    // those that Start has accepted, and whose index is not applied yet
	tracker
	evidence
}

// proposal is a client's command, with the index and term that Start has returned for it.
type proposal struct {
	command
	id string
}

func start(node *conform.Node, in *conform.Start) conform.Raft {
	var last record
	if n := len(in.Disk); n > 0 {
		check(json.Unmarshal(in.Disk[n-1], &last))
	}
	s := &server{node: node, ids: in.Servers, me: slices.Index(in.Servers, in.ID)}
	s.periodic = slices.Contains(in.With, "snapshots") && in.Seed%2 != 0
	random := rand.New(rand.NewSource(rand.Int63()))
	s.create(last, func(to int, request *envelope) *envelope { return call(node, in.Servers[to], request, random) })
	if disk, ok := s.disk.(interface{ Watch(func()) }); ok {
		disk.Watch(s.reportSave)
	}
	return s
}

// create calls Make. A parameter that a solution has added gets its zero value.
func (s *server) create(last record, carry func(to int, request *envelope) *envelope) {
	s.saved, s.offered = last, map[int]int{}
	s.applied, s.digest = parseSnapshot(last.Snapshot)
	s.compacts, s.ready, s.gone = make(chan struct{}, 1), make(chan struct{}), make(chan struct{})
	var peers []*labrpc.ClientEnd
	for to := range s.ids {
		peers = append(peers, s.clientEnd(to, carry))
	}
	maker := reflect.ValueOf(makers[0])
	makers = append(makers[1:], makers[0])
	args := []reflect.Value{reflect.ValueOf(peers), reflect.ValueOf(s.me).Convert(maker.Type().In(1))}
	for k := len(args); k < maker.Type().NumIn() && !(maker.Type().IsVariadic() && k == maker.Type().NumIn()-1); k++ {
		t := maker.Type().In(k)
		switch {
		case t.Kind() == reflect.Chan && !s.applyCh.IsValid():
			s.applyCh = reflect.MakeChan(reflect.ChanOf(reflect.BothDir, t.Elem()), 0)
			args = append(args, s.applyCh)
		case t.Implements(reflect.TypeFor[persister]()):
			s.disk = newPersister(t, last)
			args = append(args, reflect.ValueOf(s.disk))
		default:
			args = append(args, reflect.Zero(t))
		}
	}
	if s.disk == nil || !s.applyCh.IsValid() {
		log.Fatal("Make must take the lab's Persister, with ReadRaftState and ReadSnapshot, and applyCh")
	}
	go s.serve() // some send during Make
	s.rf = reflect.ValueOf(maker.Call(args)[0].Interface())
}

// serve reads applyCh. As in the lab, the same goroutine calls Snapshot.
func (s *server) serve() {
	var cases []reflect.SelectCase
	for _, channel := range []reflect.Value{s.applyCh, reflect.ValueOf(s.compacts), reflect.ValueOf(s.gone)} {
		cases = append(cases, reflect.SelectCase{Dir: reflect.SelectRecv, Chan: channel})
	}
	for {
		chosen, m, isOpen := reflect.Select(cases)
		if m = deref(m); !isOpen {
			return
		} else if chosen > 0 {
			s.takeSnapshot()
		} else if isSet(m, "SnapshotValid") {
			s.install(m)
		} else if index := commandIndex(m); index > 0 { // 0 is a dummy
			s.apply(index, value(m.FieldByName("Command")))
		}
	}
}

func isSet(m reflect.Value, name string) bool {
	return m.FieldByName(name).IsValid() && m.FieldByName(name).Bool()
}

// commandIndex returns 0 for an ApplyMsg without a command.
func commandIndex(m reflect.Value) int {
	if index := m.FieldByName("CommandIndex"); index.IsValid() && isSet(m, "CommandValid") {
		return number(index)
	} else if !index.IsValid() && !isSet(m, "UseSnapshot") { // until 2017
		return number(m.FieldByName("Index"))
	}
	return 0
}

func (s *server) apply(index int, value string) {
	before := s.applied
	if index > before { // like the lab's key/value service, this ignores a command that it already has
		s.digest = crc32.Update(s.digest, crc32.IEEETable, []byte(value))
	}
	if s.applied = max(before, index); s.node == nil {
		return
	}
	s.reportSave()
	// Only the service knows which snapshots it has loaded, and so which commands it has missed.
	for skipped := max(before+1, index-mostSkipped); known.Snapshots && skipped < index; skipped++ {
		s.node.Did(fields{"skip": skipped})
	}
	if index > before && known.Snapshots {
		s.node.AppliedWithContents(uint64(index), value, fmt.Sprintf("%08x", s.digest))
	} else {
		s.node.Did(fields{"apply": fields{"index": index, "value": value}})
	}
	s.placed = append(s.placed, command{value: value, index: index})
	s.answerClients(index, value)
	if s.periodic && (index+1)%snapshotInterval == 0 && s.rf.IsValid() {
		s.takeSnapshot()
	}
}

// install loads a snapshot. In 2021 and 2022, the service first asks the Raft whether it should; later solutions may have
// kept that method, although they save a snapshot at once.
func (s *server) install(m reflect.Value) {
	data := m.FieldByName("Snapshot").Bytes()
	isDue := indexOf(data) > s.applied && indexOf(data) == indexOf(s.disk.ReadSnapshot())
	if s.rf.IsValid() {
		ask := s.rf.MethodByName("CondInstallSnapshot")
		if ask.IsValid() && !invoke(ask, number(m.FieldByName("SnapshotTerm")), number(m.FieldByName("SnapshotIndex")), data)[0].Bool() && !isDue {
			return
		}
	}
	s.applied, s.digest = parseSnapshot(data)
}

func (s *server) Propose(value, id string) {
	s.starting++
	if proposed, leads := s.propose(value); leads {
		s.started, s.placed = append(s.started, proposed), append(s.placed, proposed)
		s.waiting = append(s.waiting, proposal{proposed, id})
	} else {
		s.node.Rejected(id)
	}
	s.starting--
}

// answerClients acknowledges a proposal as the lab's service does: its command has appeared at the index that Start returned, and
// the term is still the one that Start returned. In any other case, the outcome stays open.
func (s *server) answerClients(index int, value string) {
	for _, p := range s.waiting {
		if p.index == index && p.value == value {
			go func() { // GetState may wait for a lock that the Raft holds while it sends on applyCh
				if term, _ := s.getState(); term == p.term {
					s.node.Committed(p.id)
				}
			}()
		}
	}
	s.waiting = slices.DeleteFunc(s.waiting, func(p proposal) bool { return p.index <= index })
}

func (s *server) propose(value string) (proposed command, leads bool) {
	results := invoke(s.rf.MethodByName("Start"), prefix+value)
	return command{value, number(results[0]), number(results[1])}, results[2].Bool()
}

func (s *server) hasSnapshots() bool {
	method := s.rf.MethodByName("Snapshot")
	return method.IsValid() && method.Type().NumIn() == 2 && isNumber(method.Type().In(0)) &&
		method.Type().In(1) == reflect.TypeFor[[]byte]() && hasField(s.applyCh.Type().Elem(), "SnapshotValid")
}

func hasField(t reflect.Type, name string) bool {
	_, found := elem(t).FieldByName(name)
	return found
}

func (s *server) Compact() {
	select {
	case s.compacts <- struct{}{}:
	default:
	}
}

func (s *server) takeSnapshot() {
	if s.stopped || s.applied <= indexOf(s.disk.ReadSnapshot()) {
		return
	}
	s.compacted = append(s.compacted, s.applied)
	var watch *time.Timer
	watch = time.AfterFunc(20*port.Tick, func() {
		if s.calls > 0 { // the lock may be held until a call returns
			watch.Reset(port.Tick)
		} else if _, sends := s.applyCh.TryRecv(); sends && !s.stopped {
			log.Fatal("deadlock: Snapshot does not return, while your Raft waits to send on applyCh. The goroutine that reads " +
				"applyCh also calls Snapshot, so send there without holding the lock.")
		}
	})
	defer watch.Stop()
	invoke(s.rf.MethodByName("Snapshot"), s.applied, fmt.Appendf(nil, "<applied %d %x>", s.applied, s.digest))
}

// Stop goes on reading applyCh as long as the clock runs, since the Raft may hold its lock while it sends there.
func (s *server) Stop() {
	s.stopped = true
	time.AfterFunc(port.Grace-time.Nanosecond, func() { close(s.gone) })
	if kill := s.rf.MethodByName("Kill"); kill.IsValid() {
		go invoke(kill)
	}
}

// parseSnapshot returns the service's state in a snapshot; zeros if there is no snapshot. Some Rafts save it within data of their own.
func parseSnapshot(snapshot []byte) (applied int, digest uint32) {
	if _, rest, found := bytes.Cut(snapshot, []byte("<applied ")); found {
		fmt.Sscanf(string(rest), "%d %x>", &applied, &digest)
	}
	return applied, digest
}

// indexOf returns the last index that a snapshot covers; 0 if there is no snapshot.
func indexOf(snapshot []byte) int {
	index, _ := parseSnapshot(snapshot)
	return index
}

func invoke(f reflect.Value, args ...any) []reflect.Value {
	var values []reflect.Value
	for k, a := range args {
		values = append(values, reflect.ValueOf(a).Convert(f.Type().In(k)))
	}
	return f.Call(values)
}

func check(err error) {
	if err != nil {
		log.Fatal("adapter: ", err)
	}
}
