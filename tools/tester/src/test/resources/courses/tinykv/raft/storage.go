package raft

import (
	"errors"

	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
)

var ErrSnapshotTemporarilyUnavailable = errors.New("the snapshot is not ready yet")

type Storage interface {
	InitialState() (pb.HardState, pb.ConfState, error)
	FirstIndex() (uint64, error)
	LastIndex() (uint64, error)
	Term(index uint64) (uint64, error)
	Entries(from, before uint64) ([]pb.Entry, error)
	Snapshot() (pb.Snapshot, error)
}

// MemoryStorage holds a log whose first element stands for the last entry of the snapshot.
type MemoryStorage struct {
	hard pb.HardState
	log  []pb.Entry
}

func NewMemoryStorage() *MemoryStorage { return &MemoryStorage{log: []pb.Entry{{}}} }

func (s *MemoryStorage) at(index uint64) uint64 { return index - s.log[0].Index }

func (s *MemoryStorage) InitialState() (pb.HardState, pb.ConfState, error) {
	return s.hard, pb.ConfState{}, nil
}

func (s *MemoryStorage) FirstIndex() (uint64, error)       { return s.log[0].Index + 1, nil }
func (s *MemoryStorage) LastIndex() (uint64, error)        { return s.log[len(s.log)-1].Index, nil }
func (s *MemoryStorage) Term(index uint64) (uint64, error) { return s.log[s.at(index)].Term, nil }

func (s *MemoryStorage) Entries(from, before uint64) ([]pb.Entry, error) {
	return s.log[s.at(from):s.at(before)], nil
}

func (s *MemoryStorage) SetHardState(hard pb.HardState) error {
	s.hard = hard
	return nil
}

func (s *MemoryStorage) Append(entries []pb.Entry) error {
	for _, e := range entries {
		s.log = append(s.log[:s.at(e.Index)], e)
	}
	return nil
}

func (s *MemoryStorage) ApplySnapshot(snapshot pb.Snapshot) error {
	if snapshot.Metadata.Index <= s.log[0].Index {
		return errors.New("the snapshot is not newer than the last one")
	}
	s.log = []pb.Entry{{Index: snapshot.Metadata.Index, Term: snapshot.Metadata.Term}}
	return nil
}

func (s *MemoryStorage) Compact(index uint64) error {
	s.log = s.log[s.at(index):]
	return nil
}
