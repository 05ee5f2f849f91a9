// Package labrpc stands in for the course's package of this name. A Raft needs only ClientEnd.Call.
package labrpc

import "os"

// Stdout is for the adapter's answers. The Raft imports this package, so even what it prints in init goes to stderr.
var Stdout = *os.Stdout

func init() { *os.Stdout = *os.Stderr }

// ClientEnd is the connection to one other server.
type ClientEnd struct {
	Carry func(method string, args, reply any) bool
}

// Call returns whether a reply has arrived.
func (e *ClientEnd) Call(method string, args, reply any) bool {
	return e.Carry(method, args, reply)
}
