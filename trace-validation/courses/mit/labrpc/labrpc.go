// Package labrpc stands in for the course's package of this name. A Raft needs only ClientEnd.Call.
package labrpc

// ClientEnd is the connection to one other server.
type ClientEnd struct {
	Carry func(method string, args, reply any) bool
}

// Call returns whether a reply has arrived.
func (e *ClientEnd) Call(method string, args, reply any) bool {
	return e.Carry(method, args, reply)
}
