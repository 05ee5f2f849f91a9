//go:build !noprevote

package main

import (
	"slices"

	"github.com/checkedraft/checked-raft/trace-validation/ports/go/conform"
	"github.com/hashicorp/raft"
)

// PreVote was added in version 1.7.
func init() {
	port.Supports["with"] = append(port.Supports["with"].([]string), "prevote")
	port.Messages = append(port.Messages, &raft.RequestPreVoteRequest{}, &raft.RequestPreVoteResponse{})
	configure = func(c *raft.Config, s *conform.Start) { c.PreVoteDisabled = !slices.Contains(s.With, "prevote") }
}

func (s *server) RequestPreVote(id raft.ServerID, _ raft.ServerAddress, a *raft.RequestPreVoteRequest, r *raft.RequestPreVoteResponse) error {
	return call(s, id, a, r)
}
