package main

import (
	"bytes"
	"reflect"
)

// persister is the lab's Persister, to which many students add methods, or the one that stands in for it.
type persister interface {
	ReadRaftState() []byte
	ReadSnapshot() []byte
}

// record is the whole content of a persister.
type record struct{ State, Snapshot []byte }

func read(disk persister) record { return record{disk.ReadRaftState(), disk.ReadSnapshot()} }

func newPersister(content record) persister {
	disk := reflect.New(makeRaft.Type().In(2).Elem())
	save := disk.MethodByName("SaveStateAndSnapshot") // until 2022
	if !save.IsValid() {
		save = disk.MethodByName("Save")
	}
	if len(content.State)+len(content.Snapshot) > 0 {
		invoke(save, content.State, content.Snapshot)
	}
	return disk.Interface().(persister)
}

// reportSave reports a change of the persister's content. It is called before all that others can see of a server, since the
// lab's Persister does not tell when it is written.
func (s *server) reportSave() {
	if s.node == nil || s.stopped || !s.rf.IsValid() {
		return
	}
	if now := read(s.disk); !bytes.Equal(now.State, s.saved.State) || !bytes.Equal(now.Snapshot, s.saved.Snapshot) {
		s.saved = now
		s.node.Wrote(now, s.describeSave())
	}
}
