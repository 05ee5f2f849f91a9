package main

import (
	"reflect"
	"slices"
)

// The checks of probe. Each panics with the reason if a guess does not agree with what the cluster has done.

// noteLayouts lists the layouts that the log of a new server may have after a snapshot.
func noteLayouts(s *server) {
	log := field(s.rf, "log")
	known.Dummies = log.Len()
	if !known.Snapshots {
		known.Layouts = []layout{{}}
		return
	}
	var ways []layout
	for _, path := range candidates(deref(s.rf).Type(), "base", true) {
		ways = append(ways, layout{Path: path, Fresh: numberAt(s.rf, path)})
	}
	if len(candidates(elem(log.Type().Elem()), "entryIndex", false)) == 1 {
		ways = append(ways, layout{Fresh: 0}, layout{Fresh: 1})
	}
	for _, way := range ways {
		for _, offset := range []int{0, -1, 1} {
			for dummies := range 2 {
				known.Layouts = append(known.Layouts, layout{way.Path, way.Fresh, offset, dummies})
			}
		}
	}
}

func noteCandidate(x *exchange) {
	if x.isVote() {
		known.Candidate = text(field(x.from.rf, "role"))
	}
}

// checkVote is called as soon as a request was handled.
func checkVote(x *exchange) {
	if x.isVote() && truth(field(x.reply(), "granted")) {
		require(x.to.vote() == ids[x.from.me], "votedFor does not name the candidate that got the vote: if that is no bug, use -field votedFor=NAME")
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
	require(isElected, "cannot see the votes that elect a leader: the RPC's name must contain Vote, and -field granted=NAME names the reply's field")
}

// checkReplication looks for the last command on its way to a follower and into a commit index.
func checkReplication(c *cluster) {
	last := c.commands[len(c.commands)-1]
	sent := entry{last.term - known.FirstTerm, last.value}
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
					known.Shift = min(max(shift, 0), 1)
				}
				require(shift == known.Shift, misplacedCommand, last.index-shift+known.Shift, last.index)
				isAccepted = truth(field(x.reply(), "success")) && term(args, "term") == sent.Term || isAccepted
			}
			isAnnounced = isAccepted && get(args, "leaderCommit")+known.Shift == last.index || isAnnounced
		} else if rpc == snapshotRPC {
			index := get(args, "snapIndex") + known.Shift
			require(slices.Contains(c.compacted, index),
				"the index in a snapshot's RPC was not passed to Snapshot: name the right field with -field snapIndex=NAME")
		}
		describeRequest(rpc, args) // these panic now rather than during a test
		optional(x.reply(), "term")
	}
	require(isAccepted, "cannot see the RPC that replicates a command: name the fields of an entry with -field entryTerm=NAME and "+
		"-field command=NAME, and that of the reply with -field success=NAME")
	require(isAnnounced, "cannot see the leader's commit index in its RPCs: name it with -field leaderCommit=NAME")
}

// checkRefusal repeats a request with an outdated term. The reply must not have the field that means yes.
func checkRefusal(c *cluster, isOfKind func(*exchange) bool, yes string) {
	x := c.calls[slices.IndexFunc(c.calls, func(x *exchange) bool { return x.response != nil && isOfKind(x) })]
	to := c.servers[x.to.me]
	args := reflect.New(deref(x.args()).Type())
	args.Elem().Set(deref(x.args()))
	field(args, "term").Set(reflect.ValueOf(known.FirstTerm).Convert(field(args, "term").Type()))
	reply := to.content(to.handle(pack(x.request.Method, args.Interface())), replyParameter)
	require(!truth(field(reply, yes)), "a request with an outdated term is not refused: if that is no bug, use -field %s=NAME", yes)
}

// checkStates compares the fields of all reachable servers with GetState and the commands, which they have all applied.
func checkStates(c *cluster) {
	leader, last := c.leader(), c.commands[len(c.commands)-1]
	require(leader != nil, "the leader does not last")
	known.Leader = text(field(leader.rf, "role"))
	require(known.Leader != known.Candidate, "the role does not tell a candidate from a leader: use -field role=NAME")
	for _, s := range c.members() {
		require(get(s.rf, "currentTerm") == last.term, "currentTerm is not the term of GetState: use -field currentTerm=NAME")
		require(s == leader || s.role() == "Follower", "the role does not tell a follower from the others: use -field role=NAME")
		require(s.commitIndex() == last.index, "commitIndex is not the index of the last applied command: use -field commitIndex=NAME")
		known.Layouts = slices.DeleteFunc(known.Layouts, func(l layout) bool { return !fits(l, s, c.commands) })
		require(len(known.Layouts) > 0, "cannot tell the indexes of the entries in the log: no number of the Raft follows the snapshot's last index")
	}
	isTraceable := len(candidates(deref(leader.rf).Type(), "matchIndex", false)) == 1
	known.HasMatchIndex = known.HasMatchIndex && isTraceable && !slices.ContainsFunc(c.members(), func(s *server) bool {
		return s != leader && leader.matchIndex()[ids[s.me]] != last.index
	})
}

// fits tells whether a layout has the snapshot and each later command at its index.
func fits(l layout, s *server, commands []command) bool {
	base, log := l.read(s.rf)
	return base == slices.Max(append(s.compacted, indexOf(s.disk.ReadSnapshot()))) && base+len(log) == commands[len(commands)-1].index &&
		!slices.ContainsFunc(commands, func(c command) bool {
			return c.index > base && log[c.index-base-1] != entry{c.term - known.FirstTerm, c.value}
		})
}
