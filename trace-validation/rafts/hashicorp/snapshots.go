package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/checkedraft/checked-raft/trace-validation/ports/go/conform"
	"github.com/hashicorp/raft"
)

// trailingLogs is how many entries stay in a compacted log. With the default, 10,240, no leader would send a snapshot.
const trailingLogs = 2

// Compact asks for a snapshot.
func (s *server) Compact() {
	s.compacts = true
	s.raft.Snapshot().Error() // which fails if nothing was applied
	s.compacts = false
}

// The state machine has no state, so a snapshot is only its metadata.

type emptyState struct{}

func (s *server) Snapshot() (raft.FSMSnapshot, error) { return emptyState{}, nil }
func (s *server) Restore(io.ReadCloser) error         { return nil }
func (emptyState) Persist(raft.SnapshotSink) error    { return nil }
func (emptyState) Release()                           {}

// The store lists only the snapshot with the highest index. The library may also install an older one.

func (s *server) List() ([]*raft.SnapshotMeta, error) {
	if s.snapshot.Index == 0 {
		return nil, nil
	}
	meta := s.snapshot
	return []*raft.SnapshotMeta{&meta}, nil
}

func (s *server) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta := s.snapshots[id]
	return &meta, io.NopCloser(strings.NewReader("")), nil
}

func (s *server) Create(version raft.SnapshotVersion, index, term uint64, c raft.Configuration, at uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	id := fmt.Sprint(term, "-", index)
	return &sink{s, raft.SnapshotMeta{Version: version, ID: id, Index: index, Term: term, Configuration: c, ConfigurationIndex: at}}, nil
}

// sink is a snapshot that is being written.
type sink struct {
	server *server
	meta   raft.SnapshotMeta
}

func (k *sink) ID() string                  { return k.meta.ID }
func (k *sink) Write(b []byte) (int, error) { return len(b), nil }
func (k *sink) Cancel() error               { return nil }
func (k *sink) Close() error {
	r := record{Snapshot: &k.meta}
	var is conform.Fields
	if !k.server.compacts {
		is = conform.Fields{"snapshot": conform.Fields{"index": k.meta.Index, "term": k.meta.Term}}
	}
	k.server.apply(r)
	k.server.Wrote(r, is)
	return nil
}

func (s *server) InstallSnapshot(id raft.ServerID, _ raft.ServerAddress, a *raft.InstallSnapshotRequest, r *raft.InstallSnapshotResponse, _ io.Reader) error {
	return call(s, id, a, r)
}
