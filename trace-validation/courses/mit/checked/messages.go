package main

import (
	"fmt"
	"reflect"
	"strings"
)

// The RPCs of the paper.
const (
	otherRPC = iota
	voteRPC
	appendRPC
	snapshotRPC
)

func isVote(method string, args reflect.Value) bool {
	name := strings.ToLower(method)
	if strings.Contains(name, "prevote") || !strings.Contains(name, "vote") && !strings.Contains(name, "elect") {
		return false
	}
	pre := optional(args, "preVote")
	return !pre.IsValid() || !truth(pre)
}

func kind(method string, args reflect.Value) int {
	switch {
	case isVote(method, args):
		return voteRPC
	case known.Level < messages:
		return otherRPC
	case optional(args, "log").IsValid():
		return appendRPC
	case strings.Contains(strings.ToLower(method), "snap"):
		return snapshotRPC
	}
	return otherRPC
}

func (s *server) Describe(request, response any) fields {
	reply, _ := response.(*envelope)
	return s.describe(request.(*envelope), reply)
}

// describe returns the meaning of a reply, or of the request if the reply is nil.
func (s *server) describe(request, reply *envelope) (is fields) {
	attempt(max(votes, min(known.Level, messages)), func() {
		args := s.content(request, argsParameter)
		rpc := kind(request.Method, args)
		if is = describeRequest(rpc, args); is != nil && reply != nil {
			is = s.describeReply(rpc, is, s.content(reply, replyParameter))
		}
	})
	return is
}

// Text returns a message as the Raft has it, if its description lacks something.
func (s *server) Text(request, response any, is fields) string {
	e := request.(*envelope)
	if response == nil && is == nil {
		return e.Method + plain(s.content(e, argsParameter))
	} else if response == nil {
		return ""
	}
	reply := s.content(response.(*envelope), replyParameter)
	if is == nil {
		return "the reply to " + e.Method + plain(reply)
	}
	asked := s.describe(e, nil)
	if sent, ok := asked["entries"].([]entry); ok && known.Level == everything && is["success"] == true {
		if last := asked["prevLogIndex"].(int) + len(sent); is["matchIndex"].(int) < last {
			return fmt.Sprintf("replies %s, but has not stored index %d", plain(reply), last)
		}
	}
	return ""
}

func plain(v reflect.Value) string {
	return strings.ReplaceAll(fmt.Sprintf("%+v", deref(v).Interface()), ":"+prefix, ":")
}

// describeRequest returns nil if the paper lacks the request, or its indexes are impossible.
func describeRequest(rpc int, args reflect.Value) fields {
	position := func(indexName, termName string) (int, int) {
		index := get(args, indexName) + known.Shift
		if index == 0 {
			return 0, 0 // some give their dummy entry the term -1
		}
		return index, term(args, termName)
	}
	switch rpc {
	case voteRPC:
		if index, last := position("lastLogIndex", "lastLogTerm"); index >= 0 {
			return fields{"type": "RequestVote", "term": term(args, "term"), "lastLogIndex": index, "lastLogTerm": last}
		}
	case appendRPC:
		if index, prev := position("prevLogIndex", "prevLogTerm"); index >= 0 {
			return fields{"type": "AppendEntries", "term": term(args, "term"), "prevLogIndex": index, "prevLogTerm": prev,
				"entries": entries(field(args, "log")), "leaderCommit": max(0, get(args, "leaderCommit")+known.Shift)}
		}
	case snapshotRPC:
		if index, last := position("snapIndex", "snapTerm"); index > 0 && last > 0 {
			return fields{"type": "AppendEntries", "term": term(args, "term"), "entries": fields{"length": index, "lastTerm": last}}
		}
	}
	return nil
}

// describeReply acknowledges only what the server holds. The lab's replies have no index, so it is unknown what a leader
// concludes from one; if it concludes more, that shows in what it commits.
func (s *server) describeReply(rpc int, request fields, reply reflect.Value) fields {
	is := fields{"type": "AppendEntriesResponse", "term": 0, "success": false, "matchIndex": 0}
	if optional(reply, "term").IsValid() {
		is["term"] = term(reply, "term")
	}
	switch rpc {
	case voteRPC:
		return fields{"type": "RequestVoteResponse", "term": is["term"], "voteGranted": truth(field(reply, "granted"))}
	case appendRPC:
		prev := request["prevLogIndex"].(int)
		is["matchIndex"] = prev
		if truth(field(reply, "success")) {
			is["success"], is["matchIndex"] = true, s.heldUpTo(prev, request["prevLogTerm"].(int), request["entries"].([]entry))
		}
	case snapshotRPC: // Figure 13's reply has only a term
		last := request["entries"].(fields)
		if held := s.heldUpTo(last["length"].(int), last["lastTerm"].(int), nil); held > 0 && is["term"].(int) <= request["term"].(int) {
			is["success"], is["matchIndex"] = true, held
		}
	}
	return is
}

// heldUpTo returns how far the log has an entry and those after it; 0 if it lacks the first. A log that the adapter cannot
// read is taken to have them all, if there are any after it.
func (s *server) heldUpTo(index, term int, after []entry) int {
	if known.Level != everything {
		if len(after) == 0 {
			return 0
		}
		return index + len(after)
	}
	log := s.view()
	if !log.holds(index, term) {
		return 0
	}
	for _, e := range after {
		if !log.holds(index+1, e.Term) {
			break
		}
		index++
	}
	return index
}
