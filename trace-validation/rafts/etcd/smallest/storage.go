package main

import (
	"io"
	"log"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

type start struct {
	ID                                    string
	Servers                               []string
	MinElectionTimeout, HeartbeatInterval int
	Disk                                  []record
}

// record is one write to the disk.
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

// write returns whether the record has any content.
func (d disk) write(r record) bool {
	d.Append(r.Entries)
	if !raft.IsEmptyHardState(r.Hard) {
		d.SetHardState(r.Hard)
		return true
	}
	return len(r.Entries) > 0
}

// open starts a server from the records that its disk has kept.
func open(s *start) (*raft.RawNode, disk) {
	store := disk{MemoryStorage: raft.NewMemoryStorage()}
	for k := range s.Servers {
		store.voters = append(store.voters, uint64(k+1))
	}
	for _, r := range s.Disk {
		store.write(r)
	}
	node, err := raft.NewRawNode(&raft.Config{ID: uint64(s.ID[1] - '0'), Storage: store, ElectionTick: s.MinElectionTimeout,
		HeartbeatTick: s.HeartbeatInterval, MaxInflightMsgs: 4, Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}})
	if err != nil {
		log.Fatal(err)
	}
	return node, store
}
