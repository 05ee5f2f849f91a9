package main

import (
	"bytes"
	"fmt"
	"io"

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

func (s *server) Snapshot() (raft.FSMSnapshot, error) { return s.digest, nil }

func (s *server) Restore(from io.ReadCloser) error {
	data, err := io.ReadAll(from)
	s.digest = digest(data)
	return err
}

func (d digest) Persist(to raft.SnapshotSink) error {
	_, err := to.Write([]byte(d))
	return err
}

func (digest) Release() {}

// snapshot is a stored snapshot.
type snapshot struct {
	raft.SnapshotMeta
	Data []byte
}

// The store lists only the snapshot with the highest index. The library may also install an older one.

func (s *server) List() ([]*raft.SnapshotMeta, error) {
	if s.snapshot.Index == 0 {
		return nil, nil
	}
	meta := s.snapshot.SnapshotMeta
	return []*raft.SnapshotMeta{&meta}, nil
}

func (s *server) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	stored := s.snapshots[id]
	return &stored.SnapshotMeta, io.NopCloser(bytes.NewReader(stored.Data)), nil
}

func (s *server) Create(version raft.SnapshotVersion, index, term uint64, c raft.Configuration, at uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	id := fmt.Sprint(term, "-", index)
	return &sink{server: s, meta: raft.SnapshotMeta{Version: version, ID: id, Index: index, Term: term, Configuration: c, ConfigurationIndex: at}}, nil
}

// sink is a snapshot that is being written.
type sink struct {
	server *server
	meta   raft.SnapshotMeta
	data   bytes.Buffer
}

func (k *sink) ID() string                  { return k.meta.ID }
func (k *sink) Write(b []byte) (int, error) { return k.data.Write(b) }
func (k *sink) Cancel() error               { return nil }
func (k *sink) Close() error {
	k.meta.Size = int64(k.data.Len())
	r := record{Snapshot: &snapshot{k.meta, k.data.Bytes()}}
	var is conform.Fields
	if !k.server.compacts {
		is = conform.Fields{"snapshot": conform.Fields{"index": k.meta.Index, "term": k.meta.Term}}
	}
	k.server.apply(r)
	k.server.Wrote(r, is)
	return nil
}

// snapshotRequest is a request with the data that the library's own transport streams after it.
type snapshotRequest struct {
	*raft.InstallSnapshotRequest
	Data []byte
}

func (s *server) InstallSnapshot(id raft.ServerID, _ raft.ServerAddress, a *raft.InstallSnapshotRequest, r *raft.InstallSnapshotResponse, from io.Reader) error {
	data, err := io.ReadAll(from)
	check(err)
	return call(s, id, &snapshotRequest{a, data}, r)
}
