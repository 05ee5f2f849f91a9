package main

import (
	"bytes"
	"fmt"
	"reflect"
)

// persister is the lab's Persister, to which many students add methods, or the one that stands in for it.
type persister interface {
	ReadRaftState() []byte
	ReadSnapshot() []byte
}

// record is the whole content of a persister.
type record struct {
	State, Snapshot []byte
	Term, Last      int // the term and the last index that `conform` was told of it
	Vote            any
}

func read(disk persister) record {
	return record{State: disk.ReadRaftState(), Snapshot: disk.ReadSnapshot()}
}

func newPersister(t reflect.Type, content record) persister {
	disk := reflect.New(t.Elem())
	save := disk.MethodByName("SaveStateAndSnapshot") // until 2022
	if !save.IsValid() {
		save = disk.MethodByName("Save")
	}
	if !save.IsValid() { // until 2017
		invoke(disk.MethodByName("SaveRaftState"), content.State)
	} else if len(content.State)+len(content.Snapshot) > 0 {
		invoke(save, content.State, content.Snapshot)
	}
	return disk.Interface().(persister)
}

// reportSave reports a change of the persister's content. It is called after each save, and before all that others can see of a
// server, since without build.go, the lab's Persister does not tell when it is written.
func (s *server) reportSave() {
	if s.node == nil || s.stopped || !s.isReady {
		return
	}
	if now := read(s.disk); !bytes.Equal(now.State, s.saved.State) || !bytes.Equal(now.Snapshot, s.saved.Snapshot) {
		base := s.stored.base
		var is fields
		attempt(everything, func() { is = s.describeSave() })
		now.Term, now.Vote, now.Last = s.stored.term, s.stored.vote, s.stored.last()
		s.node.WroteWithText(now, is, s.saveText(now, is != nil, base != s.stored.base))
		s.saved = now
	}
}

// saveText has what the description of a save lacks.
func (s *server) saveText(now record, isDescribed, isCompacted bool) string {
	end := indexOf(now.Snapshot)
	switch {
	case end == 0 && len(now.Snapshot) > 0 && !bytes.Equal(now.Snapshot, s.saved.Snapshot):
		return "its state, and a snapshot that lacks the bytes which were passed to Snapshot"
	case isCompacted && end != s.stored.base:
		return fmt.Sprintf("the saved log begins after index %d, but the saved snapshot ends at index %d", s.stored.base, end)
	case len(now.Snapshot) == 0 && len(s.saved.Snapshot) > 0:
		return "its state, without the snapshot that it had saved"
	case !bytes.Equal(now.Snapshot, s.saved.Snapshot):
		return fmt.Sprintf("its state, and its snapshot up to index %d", end)
	case isDescribed:
		return ""
	}
	return "its state"
}
