package main

import (
	"slices"
	"testing/synctest"
)

// evidence is what the lab's own interface has shown during a test. After each input, the adapter's guesses must agree with it.
type evidence struct {
	term           int // as GetState has last returned them
	leads, isAsked bool
	starting       int         // the calls of Start that have not returned
	started        []command   // all that Start has accepted
	placed         []command   // those that Start has accepted or applyCh has delivered since the last input
	requests       []fields    // the descriptions of the requests that were sent since the last input
	compacted      []int       // the indexes that were passed to Snapshot
	offered        map[int]int // by last index, the term of each snapshot that the server was sent
	base           int         // the end of the snapshot, as it was last confirmed
}

// ask calls GetState, and returns whether that has answered. It may wait for a lock.
func (s *server) ask() bool {
	if s.isAsked {
		return false
	}
	s.isAsked = true
	go func() {
		s.term, s.leads = s.getState()
		s.isAsked = false
	}()
	synctest.Wait()
	return !s.isAsked
}

// confirm gives up each level whose guesses the last input has refuted.
func (s *server) confirm() {
	if s.ask() {
		attempt(votes, s.confirmTerms)
		attempt(everything, s.confirmState)
	}
	attempt(messages, s.confirmIndexes)
	attempt(everything, s.confirmLog)
	s.placed, s.requests = nil, nil
}

func (s *server) confirmTerms() {
	for _, request := range s.requests {
		require(request["type"] != "RequestVote" || request["term"].(int) <= s.term-known.FirstTerm, cannotTellPreVote)
	}
}

func (s *server) confirmState() {
	own := get(s.rf, "currentTerm")
	require(own == s.term, "currentTerm was %d when GetState returned %d: name the right field with -field currentTerm=NAME", own, s.term)
	require(s.leads == (s.role() == "Leader"), "the role did not agree with GetState: name the right field with -field role=NAME")
}

// confirmIndexes compares where a leader's requests put its own commands with what Start has returned.
func (s *server) confirmIndexes() {
	for _, request := range s.requests {
		sent, _ := request["entries"].([]entry)
		for k, e := range sent {
			at := command{e.Value, request["prevLogIndex"].(int) + k + 1, e.Term + known.FirstTerm}
			same := slices.IndexFunc(s.started, func(c command) bool { return c.value == at.value && c.term == at.term })
			if same >= 0 && s.starting == 0 {
				require(slices.Contains(s.started, at), misplacedCommand, at.index, s.started[same].index)
			}
		}
	}
}

const misplacedCommand = "by its prevLogIndex, a request has a command at index %d for which Start has returned %d. " +
	"Your leader may send the wrong entries, or Start may not count your no-ops, or -field prevLogIndex=NAME must name another field"

// confirmLog compares the position of the log with the calls of Snapshot and Start, and with applyCh.
func (s *server) confirmLog() {
	const advice = ": if that is no bug of your Raft, name the field with the snapshot's last index with -field base=NAME"
	now := s.view()
	_, wasOffered := s.offered[now.base]
	require(now.base == s.base || wasOffered || slices.Contains(s.compacted, now.base),
		"the log seemed to begin after index %d, where no snapshot ends"+advice, now.base)
	s.base = now.base
	for _, c := range s.placed {
		isIt := func(e entry) bool { return e.Value == c.value }
		if at := slices.IndexFunc(now.log, isIt); at >= 0 && c.value != "" && c.index > now.base {
			require(c.index <= now.last() && isIt(now.log[c.index-now.base-1]),
				"the command with index %d seemed to be at index %d of the log"+advice, c.index, now.base+at+1)
		}
	}
}
