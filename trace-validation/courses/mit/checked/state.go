package main

import (
	"maps"
	"reflect"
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
	term             int // as GetState has returned it
	leads, isAsked   bool
	stored, reported view
	compacted        int         // the index of the last call of Snapshot
	offered          map[int]int // by last index, the term of each snapshot that the server was sent
}

// layout is a way in which a Raft's slice of entries may continue its snapshot.
type layout struct {
	path    []int // to the number that locates the slice; nil for the index in its first entry
	fresh   int   // that number without a snapshot
	offset  int   // from that number to the snapshot's last index
	dummies int   // the entries in the slice that the snapshot covers
}

func (l layout) read(rf reflect.Value) (base int, log []entry) {
	own, at := field(rf, "log"), l.fresh
	if l.path != nil {
		at = number(follow(rf, l.path))
	} else if own.Len() > 0 && *snapshots {
		at = max(at, get(own.Index(0), "entryIndex"))
	}
	skip := known.dummies
	if at != l.fresh {
		base, skip = max(0, at+l.offset), l.dummies
	}
	return base, entries(own)[min(skip, own.Len()):]
}

func (s *server) view() view {
	base, log := known.layouts[0].read(s.rf)
	return view{term(s.rf, "currentTerm"), s.vote(), base, log}
}

// vote ignores what is left of an earlier term, and the 0 with which many begin.
func (s *server) vote() any {
	now := get(s.rf, "currentTerm")
	if its := optional(s.rf, "votedTerm"); now == known.firstTerm || its.IsValid() && number(its) != now {
		return nil
	}
	if who := deref(field(s.rf, "votedFor")); who.IsValid() && number(who) >= 0 && number(who) < len(s.ids) {
		return s.ids[number(who)]
	}
	return nil
}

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
	if known.level != everything {
		return nil
	}
	old, now := s.stored, s.view()
	is := fields{"currentTerm": now.term, "votedFor": now.vote}
	same, differs := compare(old, now)
	inMemory, changed := compare(s.reported, now)
	same, s.stored, s.reported = min(same, inMemory), now, now
	if term, installs := s.offered[now.base]; installs && now.base != old.base && now.base != s.compacted {
		is["snapshot"], same, differs = fields{"index": now.base, "term": term}, now.base, true
	}
	if differs || changed {
		is["log"] = now.after(same)
	}
	return is
}

// askedState has what GetState returns, or has last returned if it waits for a lock. With that, `conform` finds the leader.
func (s *server) askedState() fields {
	if !s.isAsked {
		s.isAsked = true
		go func() {
			s.term, s.leads = s.getState()
			s.isAsked = false
		}()
	}
	synctest.Wait()
	state := fields{"currentTerm": max(0, s.term-known.firstTerm), "role": "Follower"}
	if s.leads {
		state["role"] = "Leader"
	}
	return state
}

// State takes no lock. The Raft's goroutines all wait, and one of them may hold it.
func (s *server) State() fields {
	s.reportSave()
	if known.level != everything {
		return s.askedState()
	}
	now := s.view()
	state := fields{"currentTerm": now.term, "votedFor": now.vote, "role": s.role(), "commitIndex": max(s.commitIndex(), now.base)}
	if known.hasMatchIndex && state["role"] == "Leader" {
		state["matchIndex"] = s.matchIndex()
	}
	if same, differs := compare(s.reported, now); differs { // it has not saved this yet
		between := maps.Clone(state)
		between["log"], s.reported = now.after(same), now
		s.node.Did(fields{"state": between})
	}
	return state
}

func (s *server) commitIndex() int { return get(s.rf, "commitIndex") + known.shift }

func (s *server) matchIndex() fields {
	match, all := fields{}, optional(s.rf, "matchIndex")
	for i := 0; all.IsValid() && i < min(all.Len(), len(s.ids)); i++ {
		if i != s.me {
			match[s.ids[i]] = max(0, number(all.Index(i))+known.shift)
		}
	}
	return match
}

// role compares with what probe has seen, since reflection cannot read the names of constants.
func (s *server) role() string {
	switch text(field(s.rf, "role")) {
	case known.leader:
		return "Leader"
	case known.candidate:
		return "Candidate"
	}
	return "Follower"
}
