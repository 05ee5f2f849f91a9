package main

import (
	"encoding/json"
	"log"
	"math/rand"
	"reflect"
	"slices"
	"strconv"
	"time"

	"6.5840/checked/conform"
	"6.5840/labrpc"
)

// prefix marks the commands that the adapter has passed to Start. Any other command is a no-op of the Raft's own.
const prefix = "="

// mostSkipped limits the indexes that are reported as skipped before one command.
const mostSkipped = 1000

// server is the service around one Raft. Its snapshot is the last applied index, as text.
type server struct {
	node    *conform.Node // nil in probe
	ids     []string
	me      int
	rf      reflect.Value // invalid during Make
	disk    persister
	saved   record // what was last reported of the disk
	applied int
	stopped bool
	gone    chan struct{} // closed when the service no longer reads applyCh
	tracker
}

func start(node *conform.Node, in *conform.Start) conform.Raft {
	var last record
	if n := len(in.Disk); n > 0 {
		check(json.Unmarshal(in.Disk[n-1], &last))
	}
	s := &server{node: node, ids: in.Servers, me: slices.Index(in.Servers, in.ID)}
	random := rand.New(rand.NewSource(rand.Int63()))
	s.create(last, func(to int, request *envelope) *envelope { return call(node, in.Servers[to], request, random) })
	if known.level == everything {
		s.stored = s.view()
		s.reported = s.stored
	}
	if disk, ok := s.disk.(interface{ Watch(func()) }); ok {
		disk.Watch(s.reportSave)
	}
	return s
}

// create calls Make.
func (s *server) create(last record, carry func(to int, request *envelope) *envelope) {
	s.disk, s.saved, s.applied = newPersister(last), last, indexOf(last.Snapshot)
	s.gone, s.offered = make(chan struct{}), map[int]int{}
	var peers []*labrpc.ClientEnd
	for to := range s.ids {
		peers = append(peers, s.clientEnd(to, carry))
	}
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, makeRaft.Type().In(3).Elem()), 0)
	go s.applyAll(applyCh) // some send during Make
	s.rf = reflect.ValueOf(invoke(makeRaft, peers, s.me, s.disk, applyCh.Interface())[0].Interface())
}

func (s *server) applyAll(applyCh reflect.Value) {
	cases := []reflect.SelectCase{{Dir: reflect.SelectRecv, Chan: applyCh}, {Dir: reflect.SelectRecv, Chan: reflect.ValueOf(s.gone)}}
	for {
		_, m, isOpen := reflect.Select(cases)
		if !isOpen {
			return
		} else if valid := m.FieldByName("SnapshotValid"); valid.IsValid() && valid.Bool() {
			s.install(m)
		} else if index := number(m.FieldByName("CommandIndex")); m.FieldByName("CommandValid").Bool() && index > 0 { // 0 is a dummy
			s.apply(index, value(m.FieldByName("Command")))
		}
	}
}

func (s *server) apply(index int, value string) {
	before := s.applied
	if s.applied = max(before, index); s.node == nil {
		return
	}
	s.reportSave()
	// Only the service knows which snapshots it has loaded, and so which commands it has missed.
	for skipped := max(before+1, index-mostSkipped); *snapshots && skipped < index; skipped++ {
		s.node.Did(fields{"apply": fields{"index": skipped, "value": ""}})
	}
	s.node.Did(fields{"apply": fields{"index": index, "value": value}})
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
	s.applied = indexOf(data)
}

func (s *server) Propose(value string) { s.propose(value) }

func (s *server) propose(value string) (index, term int) {
	results := invoke(s.rf.MethodByName("Start"), prefix+value)
	return number(results[0]), number(results[1])
}

func (s *server) Compact() {
	if s.applied > indexOf(s.disk.ReadSnapshot()) {
		s.compacted = s.applied
		invoke(s.rf.MethodByName("Snapshot"), s.applied, []byte(strconv.Itoa(s.applied)))
	}
}

// Stop goes on reading applyCh as long as the clock runs, since the Raft may hold its lock while it sends there.
func (s *server) Stop() {
	s.stopped = true
	time.AfterFunc(port.Grace-time.Nanosecond, func() { close(s.gone) })
	if kill := s.rf.MethodByName("Kill"); kill.IsValid() {
		go invoke(kill)
	}
}

// indexOf returns the last index that a snapshot covers; 0 if there is no snapshot.
func indexOf(snapshot []byte) int {
	index, _ := strconv.Atoi(string(snapshot))
	return index
}

func invoke(f reflect.Value, args ...any) []reflect.Value {
	var values []reflect.Value
	for _, a := range args {
		values = append(values, reflect.ValueOf(a))
	}
	return f.Call(values)
}

func check(err error) {
	if err != nil {
		log.Fatal("adapter: ", err)
	}
}
