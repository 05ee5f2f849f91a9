package main

import (
	"reflect"
	"slices"
)

// The checks of probe. Each panics with the reason if a guess does not agree with what the cluster has done.

// noteLayouts lists the layouts that the log of a new server may have after a snapshot.
func noteLayouts(s *server) {
	log := field(s.rf, "log")
	known.dummies = log.Len()
	if !*snapshots {
		known.layouts = []layout{{}}
		return
	}
	var ways []layout
	for _, path := range candidates(deref(s.rf).Type(), "base", true) {
		if at := follow(s.rf, path); at.IsValid() {
			ways = append(ways, layout{path: path, fresh: number(at)})
		}
	}
	if len(candidates(elem(log.Type().Elem()), "entryIndex", false)) == 1 {
		ways = append(ways, layout{fresh: 0}, layout{fresh: 1})
	}
	for _, way := range ways {
		for way.offset = -1; way.offset <= 1; way.offset++ {
			for way.dummies = 0; way.dummies <= 1; way.dummies++ {
				known.layouts = append(known.layouts, way)
			}
		}
	}
}

func noteCandidate(x *exchange) {
	if x.isVote() {
		known.candidate = text(field(x.from.rf, "role"))
	}
}

// checkVote is called as soon as a request was handled.
func checkVote(x *exchange) {
	if x.isVote() && truth(field(x.reply(), "granted")) {
		require(x.to.vote() == ids[x.from.me], "votedFor does not name the candidate that got the vote")
	}
}

// checkElection looks for a vote in the term of the last command.
func checkElection(c *cluster) {
	isElected := false
	for _, x := range c.calls {
		if x.response != nil && x.isVote() {
			is := x.to.describeReply(voteRPC, describeRequest(voteRPC, x.args()), x.reply())
			isElected = isElected || is["voteGranted"] == true && get(x.args(), "term") == c.commands[len(c.commands)-1].term
		}
	}
	require(isElected, "cannot see the votes that elect a leader")
}

// checkReplication looks for the last command on its way to a follower and into a commit index.
func checkReplication(c *cluster) {
	last := c.commands[len(c.commands)-1]
	sent := entry{last.term - known.firstTerm, last.value}
	var isAccepted, isAnnounced bool
	for _, x := range c.calls {
		if x.response == nil {
			continue
		}
		args := x.args()
		rpc := kind(x.request.Method, args)
		if rpc == appendRPC {
			if at := slices.Index(entries(field(args, "log")), sent); at >= 0 {
				shift := last.index - (get(args, "prevLogIndex") + at + 1)
				if len(c.commands) == 1 && !isAccepted {
					known.shift = min(max(shift, 0), 1)
				}
				require(shift == known.shift, "prevLogIndex does not fit the index that Start returns")
				isAccepted = truth(field(x.reply(), "success")) && term(args, "term") == sent.Term || isAccepted
			}
			isAnnounced = isAccepted && get(args, "leaderCommit")+known.shift == last.index || isAnnounced
		} else if rpc == snapshotRPC {
			index := get(args, "snapIndex") + known.shift
			require(slices.ContainsFunc(c.commands, func(other command) bool { return other.index == index }),
				"the index in a snapshot's RPC was not passed to Snapshot")
		}
		describeRequest(rpc, args) // these panic now rather than during a test
		optional(x.reply(), "term")
	}
	require(isAccepted, "cannot see the RPC that replicates a command")
	require(isAnnounced, "cannot see the leader's commit index in its RPCs")
}

// checkRefusal repeats a request with an outdated term. The reply must not have the field that means yes.
func checkRefusal(c *cluster, isOfKind func(*exchange) bool, yes string) {
	x := c.calls[slices.IndexFunc(c.calls, func(x *exchange) bool { return x.response != nil && isOfKind(x) })]
	to := c.servers[x.to.me]
	args := reflect.New(deref(x.args()).Type())
	args.Elem().Set(deref(x.args()))
	field(args, "term").Set(reflect.ValueOf(known.firstTerm).Convert(field(args, "term").Type()))
	reply := to.content(to.handle(pack(x.request.Method, args.Interface())), replyParameter)
	require(!truth(field(reply, yes)), "cannot see that an outdated request is refused")
}

// checkStates compares the fields of all reachable servers with GetState and the commands, which they have all applied.
func checkStates(c *cluster) {
	leader, last := c.leader(), c.commands[len(c.commands)-1]
	require(leader != nil, "the leader does not last")
	known.leader = text(field(leader.rf, "role"))
	require(known.leader != known.candidate, "the role does not tell a candidate from a leader")
	for _, s := range c.members() {
		require(get(s.rf, "currentTerm") == last.term, "currentTerm is not the term of GetState")
		require(s == leader || s.role() == "Follower", "the role does not tell a follower from the others")
		require(s.commitIndex() == last.index, "commitIndex is not the index of the last applied command")
		known.layouts = slices.DeleteFunc(known.layouts, func(l layout) bool { return !fits(l, s, c.commands) })
		require(len(known.layouts) > 0, "cannot tell the indexes of the entries in the log")
	}
	isTraceable := len(candidates(deref(leader.rf).Type(), "matchIndex", false)) == 1
	known.hasMatchIndex = known.hasMatchIndex && isTraceable && !slices.ContainsFunc(c.members(), func(s *server) bool {
		return s != leader && leader.matchIndex()[ids[s.me]] != last.index
	})
}

// fits tells whether a layout has the snapshot and each later command at its index.
func fits(l layout, s *server, commands []command) bool {
	if l.path != nil && !follow(s.rf, l.path).IsValid() {
		return false
	}
	base, log := l.read(s.rf)
	return base == indexOf(s.disk.ReadSnapshot()) && base+len(log) == commands[len(commands)-1].index &&
		!slices.ContainsFunc(commands, func(c command) bool {
			return c.index > base && log[c.index-base-1] != entry{c.term - known.firstTerm, c.value}
		})
}
