package main

import (
	"maps"
	"reflect"
	"slices"
	"testing/synctest"
)

// view is the durable state of Figure 2, as the Raft has it in memory.
type view struct {
	term int
	vote any
	base int // the last index that the snapshot covers
	log  []entry
}

// tracker has what `conform` was told of a server.
type tracker struct {
	isReady          bool // whether the first state was
	stored, reported view
}

// layout is a way in which a Raft's slice of entries may continue its snapshot.
type layout struct {
	Path    []int // to the number that locates the slice; nil for the index in its first entry
	Fresh   int   // that number without a snapshot
	Offset  int   // from that number to the snapshot's last index
	Dummies int   // the entries in the slice that the snapshot covers
}

func (l layout) read(rf reflect.Value) (base int, log []entry) {
	own, at := field(rf, "log"), l.Fresh
	own = own.Slice(0, own.Len()) // another goroutine may replace the log while its entries are read
	if l.Path != nil {
		at = numberAt(rf, l.Path)
	} else if own.Len() > 0 && known.Snapshots {
		at = max(at, get(own.Index(0), "entryIndex"))
	}
	skip := known.Dummies
	if at != l.Fresh {
		base, skip = max(0, at+l.Offset), l.Dummies
	}
	return base, entries(own)[min(skip, own.Len()):]
}

func (s *server) view() view {
	base, log := known.Layouts[0].read(s.rf)
	return view{term(s.rf, "currentTerm"), s.vote(), base, log}
}

// vote ignores what is left of an earlier term, and the 0 with which many begin.
func (s *server) vote() any {
	now := get(s.rf, "currentTerm")
	if its := optional(s.rf, "votedTerm"); now == known.FirstTerm || its.IsValid() && number(its) != now {
		return nil
	}
	if who := deref(field(s.rf, "votedFor")); who.IsValid() && number(who) >= 0 && number(who) < len(s.ids) {
		return s.ids[number(who)]
	}
	return nil
}

func (v view) last() int { return v.base + len(v.log) }

func (v view) holds(index, term int) bool {
	return index <= v.base || index <= v.base+len(v.log) && v.log[index-v.base-1].Term == term
}

// compare returns the index up to which two logs are equal, and whether either goes on.
func compare(old, now view) (same int, differs bool) {
	for same = now.base; same >= old.base && same-old.base < len(old.log) && same-now.base < len(now.log) &&
		old.log[same-old.base] == now.log[same-now.base]; {
		same++
	}
	return same, same < old.base+len(old.log) || same < now.base+len(now.log)
}

func (v view) after(index int) fields {
	return fields{"from": index + 1, "entries": v.log[index-v.base:]}
}

// describeSave assumes that the Raft saves what it has in memory. A restart shows if it does not.
func (s *server) describeSave() fields {
	old, now := s.stored, s.view()
	is := fields{"currentTerm": now.term, "votedFor": now.vote}
	same, differs := compare(old, now)
	inMemory, changed := compare(s.reported, now)
	same, s.stored, s.reported = min(same, inMemory), now, now
	if term, installs := s.offered[now.base]; installs && now.base != old.base && !slices.Contains(s.compacted, now.base) {
		is["snapshot"], same, differs = fields{"index": now.base, "term": term}, now.base, true
	}
	if differs || changed {
		is["log"] = now.after(same)
	}
	return is
}

// State takes no lock. The Raft's goroutines all wait, and one of them may hold it. If the adapter cannot read the fields, the
// state has what GetState has last returned, with which `conform` finds the leader.
func (s *server) State() (state fields) {
	if !s.isReady {
		synctest.Wait() // an election must not begin while the fields are read
		attempt(everything, func() { state = s.firstState() })
		s.becomeReady()
	}
	if state == nil {
		s.confirm()
		s.reportSave()
		attempt(everything, func() { state = s.currentState() })
	}
	if state == nil {
		state = fields{"currentTerm": max(0, s.term-known.FirstTerm), "role": map[bool]string{true: "Leader", false: "Follower"}[s.leads]}
	}
	return state
}

func (s *server) becomeReady() {
	s.isReady = true
	close(s.ready)
}

// firstState returns the state after Make, without an election that has begun during that call.
func (s *server) firstState() fields {
	now := s.view()
	state := s.stateOf(now)
	if state["role"] == "Candidate" && now.term == s.saved.Term+1 {
		now.term, now.vote = s.saved.Term, s.saved.Vote
		state = s.stateOf(now)
		state["role"] = "Follower"
	}
	s.stored, s.reported, s.base = now, now, now.base
	if now.last() < s.saved.Last { // it has not saved or read all that it had in memory
		s.reportChange(state, now.after(now.last()))
	}
	return state
}

func (s *server) currentState() fields {
	now := s.view()
	state := s.stateOf(now)
	if same, differs := compare(s.reported, now); differs { // it has not saved this yet
		s.reported = now
		s.reportChange(state, now.after(same))
	}
	return state
}

func (s *server) stateOf(now view) fields {
	state := fields{"currentTerm": now.term, "votedFor": now.vote, "role": s.role(), "commitIndex": max(s.commitIndex(), now.base)}
	if known.HasMatchIndex && state["role"] == "Leader" {
		state["matchIndex"] = s.matchIndex()
	}
	return state
}

// reportChange reports a change of the log that is not on the disk.
func (s *server) reportChange(state, log fields) {
	between := maps.Clone(state)
	between["log"] = log
	s.node.Did(fields{"state": between})
}

func (s *server) commitIndex() int { return get(s.rf, "commitIndex") + known.Shift }

func (s *server) matchIndex() fields {
	match, all := fields{}, optional(s.rf, "matchIndex")
	for i := 0; all.IsValid() && i < min(all.Len(), len(s.ids)); i++ {
		if i != s.me {
			match[s.ids[i]] = max(0, number(all.Index(i))+known.Shift)
		}
	}
	return match
}

// role compares with what probe has seen, since reflection cannot read the names of constants.
func (s *server) role() string {
	switch text(field(s.rf, "role")) {
	case known.Leader:
		return "Leader"
	case known.Candidate:
		return "Candidate"
	}
	return "Follower"
}
