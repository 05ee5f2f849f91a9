package tester

// Persister stands in for the lab's. It needs no lock, since the adapter uses one processor.
type Persister struct {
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

func (p *Persister) ReadRaftState() []byte { return clone(p.raftstate) }
func (p *Persister) ReadSnapshot() []byte  { return clone(p.snapshot) }
func (p *Persister) RaftStateSize() int    { return len(p.raftstate) }
func (p *Persister) SnapshotSize() int     { return len(p.snapshot) }

func clone(data []byte) []byte { return append([]byte{}, data...) }
