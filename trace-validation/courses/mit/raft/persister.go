package raft

import "sync"

// Persister stands in for the lab's, with the methods of all course years. Some solutions use its fields, so these have the
// lab's names.
type Persister struct {
	mu                  sync.Mutex
	raftstate, snapshot []byte
	saved               func()
}

// Watch has a function called after each later save.
func (p *Persister) Watch(saved func()) { p.saved = saved }

// Save keeps copies. Like the lab's, they are never nil.
func (p *Persister) Save(state, snapshot []byte) {
	p.raftstate, p.snapshot = clone(state), clone(snapshot)
	if p.saved != nil {
		p.saved()
	}
}

func (p *Persister) SaveStateAndSnapshot(state, snapshot []byte) { p.Save(state, snapshot) }
func (p *Persister) SaveRaftState(state []byte)                  { p.Save(state, p.snapshot) }
func (p *Persister) ReadRaftState() []byte                       { return clone(p.raftstate) }
func (p *Persister) ReadSnapshot() []byte                        { return clone(p.snapshot) }
func (p *Persister) RaftStateSize() int                          { return len(p.raftstate) }
func (p *Persister) SnapshotSize() int                           { return len(p.snapshot) }

func clone(data []byte) []byte { return append([]byte{}, data...) }
