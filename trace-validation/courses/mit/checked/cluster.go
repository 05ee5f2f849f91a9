package main

import (
	"fmt"
	"reflect"
	"slices"
	"time"
)

var ids = []string{"n1", "n2", "n3"}

const latency = time.Millisecond

// cluster is three servers on a network without faults, for probe.
type cluster struct {
	servers   [3]*server
	reachable []bool // nil if none is
	calls     []*exchange
	commands  []command // those that were applied
	compacted []int     // the indexes of all snapshots
}

// exchange is a call. The response is nil if it has not arrived.
type exchange struct {
	from, to          *server
	request, response *envelope
}

// command is a value with the index and the term that Start has returned for it.
type command struct {
	value       string
	index, term int
}

func (x *exchange) args() reflect.Value  { return x.from.content(x.request, argsParameter) }
func (x *exchange) reply() reflect.Value { return x.from.content(x.response, replyParameter) }
func (x *exchange) isVote() bool         { return isVote(x.request.Method, x.args()) }
func (x *exchange) isAppend() bool       { return kind(x.request.Method, x.args()) == appendRPC }

func (s *server) getState() (term int, leads bool) {
	results := invoke(s.rf.MethodByName("GetState"))
	return number(results[0]), results[1].Bool()
}

func (c *cluster) start(me int, last record) *server {
	s := &server{ids: ids, me: me}
	s.create(last, func(to int, request *envelope) *envelope {
		time.Sleep(latency)
		x := &exchange{from: s, to: c.servers[to], request: request}
		c.calls = append(c.calls, x)
		if s.rf.IsValid() && known.Candidate == "" {
			attempt(everything, func() { noteCandidate(x) })
		}
		if x.to == nil || c.reachable == nil || !c.reachable[me] || !c.reachable[to] {
			time.Sleep(50 * time.Millisecond)
			return nil
		}
		x.response = x.to.handle(request)
		attempt(everything, func() { checkVote(x) })
		return x.response
	})
	s.becomeReady()
	c.servers[me] = s
	return s
}

func (c *cluster) members() (all []*server) {
	for me, s := range c.servers {
		if c.reachable[me] {
			all = append(all, s)
		}
	}
	return all
}

// leader returns the server that leads all reachable ones; nil if there is none.
func (c *cluster) leader() (leader *server) {
	terms := map[int]bool{}
	for _, s := range c.members() {
		term, leads := s.getState()
		if terms[term] = true; leads {
			leader = s
		}
	}
	if len(terms) > 1 {
		return nil
	}
	return leader
}

// await lets up to five seconds pass, and returns whether the condition holds.
func await(condition func() bool) bool {
	for k := 0; k < 250 && !condition(); k++ {
		time.Sleep(20 * time.Millisecond)
	}
	return condition()
}

// commit returns whether all reachable servers apply a new command. It tries again after a change of the leader.
func (c *cluster) commit() bool {
	for try := range 3 {
		if !await(func() bool { return c.leader() != nil }) {
			return false
		}
		leader := c.leader()
		next, _ := leader.propose(fmt.Sprint(len(c.commands), ".", try))
		isApplied := func() bool {
			return !slices.ContainsFunc(c.members(), func(s *server) bool { return s.applied < next.index })
		}
		if await(isApplied) && c.leader() == leader {
			if term, _ := leader.getState(); term == next.term {
				c.commands = append(c.commands, next)
				return true
			}
		}
	}
	return false
}

func (c *cluster) compact() {
	for _, s := range c.members() {
		c.compacted = append(c.compacted, s.applied)
		s.Compact()
	}
	time.Sleep(50 * time.Millisecond)
	attempt(everything, func() { checkStates(c) })
}

func (c *cluster) restartFollower() {
	s := c.servers[(c.leader().me+1)%len(ids)]
	s.Stop()
	c.start(s.me, read(s.disk))
}
