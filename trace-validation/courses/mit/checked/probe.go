package main

import (
	"fmt"
	"log"
	"math/rand"
	"slices"
	"time"
)

// level is how much the adapter tells `conform` about the Raft.
type level int

const (
	nothing level = iota
	votes
	messages
	everything
)

func (l level) String() string {
	return []string{"nothing, so only applied commands are checked", "only votes", "messages, but no state", "messages and state"}[l]
}

// known is what probe has found out.
var known = struct {
	level             level
	obstacle          string // why the level is not higher
	firstTerm         int    // some Rafts begin with -1 or 1
	shift             int    // 1 if it counts entries from 0
	dummies           int    // the entries that a new log begins with
	layouts           []layout
	leader, candidate string // the values of its role
	hasMatchIndex     bool
}{level: everything, hasMatchIndex: true}

// attempt runs a check that a level needs, and gives up that level if the check panics.
func attempt(needs level, check func()) {
	defer func() {
		if why := recover(); why != nil && known.level >= needs {
			known.level, known.obstacle = needs-1, fmt.Sprint("Reason: ", why, ".")
		}
	}()
	if known.level >= needs {
		check()
	}
}

func require(holds bool, otherwise string) {
	if !holds {
		panic(otherwise)
	}
}

// probe runs the Raft without faults. The adapter only guesses the meaning of fields by their names, and a wrong guess would
// blame the Raft for what it has not done. So each guess must agree with what the lab's interface shows in this run.
func probe() {
	rand.Seed(1)
	port.Tick, port.Grace = 50*time.Millisecond, time.Second
	tick := watchLoneServer()
	watchCluster()
	port.Tick, port.Grace = tick, 25*tick
}

// watchLoneServer lets a server reach no peer. It returns the length of a tick with which elections begin within 20 ticks: the
// lab has no way to pass the timeouts that `conform` asks for.
func watchLoneServer() time.Duration {
	c := &cluster{}
	s := c.start(0, record{})
	defer s.Stop()
	known.firstTerm, _ = s.getState()
	attempt(everything, func() { noteLayouts(s) })

	var longest time.Duration
	last, since := known.firstTerm, time.Now()
	for elections := 0; elections < 15 && time.Since(since) < 5*time.Second; time.Sleep(10 * time.Millisecond) {
		if now, _ := s.getState(); now > last {
			longest = max(longest, time.Since(since))
			last, since = now, time.Now()
			elections++
		}
	}
	if len(c.calls) == 0 {
		log.Fatal("A server without a leader has sent no RPC in 5 seconds.\n" +
			"If it sleeps exactly until its deadline, import 6.5840/checked/conform/time in place of time.")
	} else if longest == 0 { // a Raft with PreVote stays in its term
		longest = time.Second
		attempt(votes, func() {
			require(!slices.ContainsFunc(c.calls, func(x *exchange) bool { return x.isVote() }), "cannot tell a PreVote from a RequestVote")
		})
	}
	return max(longest/20, 10*time.Millisecond).Round(time.Millisecond)
}

// watchCluster replicates commands while one follower is cut off, compacts the logs, and restarts a server.
func watchCluster() {
	c := &cluster{reachable: []bool{true, true, true}}
	defer c.stop()
	for me := range ids {
		time.Sleep(12345 * time.Microsecond) // for different seeds from the clock
		c.start(me, record{})
	}
	step := func(act func()) {
		if known.level > nothing {
			act()
			ended := c.commit()
			attempt(votes, func() {
				require(ended, "three servers without faults do not all apply a command")
				checkElection(c)
			})
			attempt(messages, func() { checkReplication(c) })
			attempt(everything, func() { checkStates(c) })
		}
	}
	step(func() {})
	step(func() { c.reachable[(c.leader().me+1)%len(ids)] = false })
	if *snapshots {
		step(c.compact)
		step(func() { c.reachable = []bool{true, true, true} })
		step(c.restartFollower)
	}
	attempt(votes, func() { checkRefusal(c, (*exchange).isVote, "granted") })
	attempt(messages, func() { checkRefusal(c, (*exchange).isAppend, "success") })
}
