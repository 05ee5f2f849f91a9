package main

import (
	"encoding/json"
	"fmt"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/raft"
)

// The raftstore creates each peer with a snapshot at this index and term.
const initialIndex, initialTerm = 5, 5

// record is one write to the disk.
type record struct {
	Hard     *pb.HardState `json:",omitempty"`
	Entries  []pb.Entry    `json:",omitempty"`
	Snapshot *pb.Snapshot  `json:",omitempty"`
	Applied  uint64        `json:",omitempty"`
	Machine  *machine      `json:",omitempty"`
	Compact  uint64        `json:",omitempty"`
}

// machine is the state machine, and a snapshot's data: a hash of the values up to an index. The index is ahead of the applied
// index while a restarted Raft delivers entries again.
type machine struct {
	Index  uint64
	Digest uint32
}

// disk is the course's MemoryStorage, with what PeerStorage adds: the voters, the applied index, the state machine, and copies of entries.
type disk struct {
	*raft.MemoryStorage
	voters    []uint64
	applied   uint64
	machine   machine
	generated *pb.Snapshot // the snapshot that was requested last; nil if it was taken
}

func newDisk(voters []uint64, records []record) *disk {
	d := &disk{MemoryStorage: raft.NewMemoryStorage()}
	if usesStore() {
		d.voters = voters
		first := &pb.Snapshot{Metadata: &pb.SnapshotMetadata{Index: initialIndex, Term: initialTerm}}
		d.write(record{Hard: &pb.HardState{Term: initialTerm, Commit: initialIndex}, Snapshot: first})
	}
	for _, r := range records {
		d.write(r)
	}
	return d
}

func (d *disk) confState() *pb.ConfState {
	return &pb.ConfState{Nodes: append([]uint64(nil), d.voters...)}
}

func (d *disk) InitialState() (pb.HardState, pb.ConfState, error) {
	hard, _, err := d.MemoryStorage.InitialState()
	return hard, *d.confState(), err
}

// Entries returns the errors of PeerStorage from 2B on. MemoryStorage panics beyond the end.
func (d *disk) Entries(lo, hi uint64) ([]pb.Entry, error) {
	first, _ := d.FirstIndex()
	last, _ := d.LastIndex()
	if usesStore() && (lo > hi || lo >= first && hi > last+1) {
		return nil, fmt.Errorf("entries from %d to %d are not in a log that ends at %d", lo, hi, last)
	} else if usesStore() && lo == hi && lo >= first {
		return nil, nil
	}
	all, err := d.MemoryStorage.Entries(lo, hi)
	return append([]pb.Entry(nil), all...), err
}

// Snapshot only requests a snapshot at first, as in PeerStorage. The next call returns it, unless the log was compacted beyond it.
func (d *disk) Snapshot() (pb.Snapshot, error) {
	ready := d.generated
	d.generated = nil
	if first, _ := d.FirstIndex(); ready != nil && ready.Metadata.Index+1 >= first {
		return *ready, nil
	}
	term, err := d.Term(d.applied)
	if err != nil {
		return pb.Snapshot{}, err
	}
	d.generated = &pb.Snapshot{Data: encode(d.machine), Metadata: &pb.SnapshotMetadata{Index: d.applied, Term: term, ConfState: d.confState()}}
	return pb.Snapshot{}, raft.ErrSnapshotTemporarilyUnavailable
}

// logFrom describes the log from the first of some entries that were written.
func (d *disk) logFrom(written []pb.Entry) object {
	from, _ := d.LastIndex()
	last := from
	for _, e := range written {
		if e.Index < from {
			from = e.Index
		}
	}
	if first, _ := d.FirstIndex(); from < first {
		from = first
	}
	all, _ := d.Entries(from, last+1)
	return object{"from": from, "entries": entries(all)}
}

func (d *disk) write(r record) {
	if r.Snapshot != nil { // like PeerStorage, and unlike MemoryStorage, this takes any snapshot
		hard, _, _ := d.InitialState()
		at := *r.Snapshot.Metadata
		at.ConfState = d.confState()
		d.MemoryStorage, d.applied = raft.NewMemoryStorage(), at.Index
		if d.machine = (machine{}); len(r.Snapshot.Data) > 0 {
			check(json.Unmarshal(r.Snapshot.Data, &d.machine))
		}
		check(d.ApplySnapshot(pb.Snapshot{Metadata: &at}))
		check(d.SetHardState(hard))
	}
	for k := range r.Entries { // like PeerStorage, this puts each entry at its own index
		check(d.Append(r.Entries[k : k+1]))
	}
	if r.Hard != nil {
		check(d.SetHardState(*r.Hard))
	}
	if r.Applied > 0 {
		d.applied, d.machine = r.Applied, *r.Machine
	}
	if r.Compact > 0 {
		check(d.Compact(r.Compact))
	}
}
