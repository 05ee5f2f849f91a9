// Package tester stands in for the lab's package, which has the Persister since 2025.
package tester

import "6.5840/raft"

type Persister = raft.Persister

// Annotate does nothing: `raft conform --html` draws a run instead.
func Annotate(tag, description, details string) {}
