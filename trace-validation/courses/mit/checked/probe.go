package main

import (
	"fmt"
	"log"
	"math/rand"
	"os"
	"slices"
	"testing/synctest"
	"time"

	"6.5840/labrpc"
)

// probe runs the Raft without faults. The adapter only guesses the meaning of fields by their names, and a wrong guess would
// blame the Raft for what it has not done. So each guess must agree with what the lab's interface shows in this run.
func probe() {
	rand.Seed(1)
	port.Tick, port.Grace = 50*time.Millisecond, time.Second
	time.AfterFunc(10*time.Minute, func() { log.Fatal("Make, GetState, Start or an RPC handler never returns") })
	known.Tick = watchLoneServer()
	publish(nothing)
	watchCluster()
	publish(everything)
	os.Exit(0)
}

// publish prints what is confirmed so far, in case that the Raft ends the process.
func publish(confirmed level) {
	k := known
	k.Level = min(k.Level, confirmed)
	fmt.Fprintln(&labrpc.Stdout, k.encoded())
}

// watchLoneServer lets a server reach no peer. It returns the length of a tick with which elections begin within 20 ticks: the
// lab has no way to pass the timeouts that `conform` asks for.
func watchLoneServer() time.Duration {
	c := &cluster{}
	s := c.start(0, record{})
	defer s.Stop()
	known.Snapshots = *snapshots && s.hasSnapshots()
	// Whether an election at the start comes before this call depends on the scheduler, so its request is asked, too.
	known.FirstTerm, _ = s.getState()
	time.Sleep(2 * latency)
	synctest.Wait()
	attempt(votes, func() {
		if k := slices.IndexFunc(c.calls, (*exchange).isVote); k >= 0 {
			known.FirstTerm = min(known.FirstTerm, get(c.calls[k].args(), "term")-1)
		}
	})
	attempt(everything, func() { noteLayouts(s) })

	var longest time.Duration
	last, since := known.FirstTerm, time.Now()
	for elections := 0; elections < 15 && time.Since(since) < 5*time.Second; time.Sleep(10 * time.Millisecond) {
		if now, _ := s.getState(); now > last {
			longest = max(longest, time.Since(since))
			last, since = now, time.Now()
			elections++
		}
	}
	if len(c.calls) == 0 {
		log.Fatal("A server without a leader has sent no RPC in 5 seconds: finish the election first. If you have not used " +
			"build.go, and it sleeps exactly until its deadline, import 6.5840/checked/conform/time in place of time.")
	} else if longest == 0 { // a Raft with PreVote stays in its term
		longest = time.Second
		attempt(votes, func() {
			require(!slices.ContainsFunc(c.calls, (*exchange).isVote), cannotTellPreVote)
		})
	}
	return max(longest/20, 10*time.Millisecond).Round(time.Millisecond)
}

const cannotTellPreVote = "cannot tell a PreVote from a RequestVote: name the field that does with -field preVote=NAME"

// watchCluster replicates commands while one follower is cut off, compacts the logs twice, and restarts a server. The snapshots'
// indexes are far from each other and from any term, so that no other number of the Raft is taken for them.
func watchCluster() {
	c := &cluster{reachable: []bool{true, true, true}}
	for me := range ids {
		time.Sleep(12345 * time.Microsecond) // for different seeds from the clock
		c.start(me, record{})
	}
	goesOn := true
	// step commits commands after an action. If that fails, the level that it was to confirm is given up.
	step := func(confirms level, after string, commands int, act func()) {
		if goesOn = goesOn && known.Level >= confirms; goesOn {
			act()
		}
		for k := 0; k < commands && goesOn; k++ {
			goesOn = c.commit()
			attempt(confirms, func() { require(goesOn, "three servers without faults do not all apply a command %s", after) })
			if goesOn {
				attempt(votes, func() { checkElection(c) })
				attempt(messages, func() { checkReplication(c) })
				attempt(everything, func() { checkStates(c) })
			}
		}
	}
	step(votes, "after their start", 1, func() {})
	attempt(votes, func() { checkRefusal(c, (*exchange).isVote, "granted") })
	publish(votes)
	step(messages, "while one is cut off", 1, func() { c.reachable[(c.leader().me+1)%len(ids)] = false })
	if known.Snapshots {
		step(messages, "while one is cut off", 11, func() {})
		step(messages, "after a snapshot", 7, c.compact)
		step(messages, "after a second snapshot", 1, c.compact)
		step(messages, "after InstallSnapshot", 1, func() { c.reachable = []bool{true, true, true} })
		step(messages, "after a restart", 1, c.restartFollower)
	}
	attempt(messages, func() { checkRefusal(c, (*exchange).isAppend, "success") })
}
