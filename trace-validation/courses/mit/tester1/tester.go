// Package tester stands in for the lab's package, which has the Persister since 2025.
package tester

// Annotate does nothing: `raft conform --html` draws a run instead.
func Annotate(tag, description, details string) {}
