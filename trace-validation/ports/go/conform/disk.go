package conform

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand"
	"testing/synctest"
)

var slowDisk = flag.Int("slow-disk", 0, "the most `ticks` that a write takes")

// Concurrent is a Raft that handles some requests while it waits for its disk. The others are queued until the disk is ready.
type Concurrent interface{ IsConcurrent(request any) bool }

// disk delays some writes, and holds the requests that arrive meanwhile.
type disk struct {
	mostTicks int
	files     int
	cause     json.RawMessage // the request that the Raft is handling; nil if there is none
	writes    []*write        // oldest first. Guarded by Node.mu
	queue     []arrival
}

// write is waiting for the disk.
type write struct {
	file  string
	ticks int
	cause json.RawMessage
	done  chan struct{}
}

// arrival is a request from another server: as `conform` sent it, its envelope, and the Raft's own value.
type arrival struct {
	text    json.RawMessage
	message *message
	request any
}

// isSlow decides whether a write has to wait. One in four does, and any that follows one which still waits.
func (d *disk) isSlow() bool { return d.mostTicks > 0 && (len(d.writes) > 0 || rand.Intn(4) == 0) }

// begin adds a slow write. It has a file of its own, so that its sync does not include later writes.
func (d *disk) begin() *write {
	d.files++
	w := &write{fmt.Sprint("file ", d.files), 1 + rand.Intn(d.mostTicks), d.cause, make(chan struct{})}
	d.writes = append(d.writes, w)
	return w
}

// drainDisk completes all writes of a server that has crashed, so that its goroutines can end. Nothing of this is reported.
func (n *Node) drainDisk() {
	n.mu.Lock()
	n.disk.mostTicks = 0
	for _, w := range n.disk.writes {
		close(w.done)
	}
	n.mu.Unlock()
	synctest.Wait()
}

// oldestWrite returns the write that the disk is busy with, or nil.
func (n *Node) oldestWrite() *write {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.disk.writes) == 0 {
		return nil
	}
	return n.disk.writes[0]
}

// admit passes a request to the Raft, or queues it.
func (n *Node) admit(a arrival) {
	if raft, ok := n.raft.(Concurrent); n.oldestWrite() != nil && !(ok && raft.IsConcurrent(a.request)) {
		n.disk.queue = append(n.disk.queue, a)
		return
	}
	n.disk.cause = a.text
	n.request(a.message, a.request)
}

// advanceDisk completes the oldest write if it is due, and then passes queued requests to the Raft until the disk is busy again.
func (n *Node) advanceDisk() {
	if w := n.oldestWrite(); w != nil {
		if w.ticks--; w.ticks > 0 {
			return
		}
		n.mu.Lock()
		n.disk.writes = n.disk.writes[1:]
		n.mu.Unlock()
		n.resume(w.cause)
		close(w.done)
		synctest.Wait()
	}
	for len(n.disk.queue) > 0 && n.oldestWrite() == nil {
		next := n.disk.queue[0]
		n.disk.queue = n.disk.queue[1:]
		n.resume(next.text)
		n.request(next.message, next.request)
		synctest.Wait()
	}
}

// resume begins a step that an earlier input has caused.
func (n *Node) resume(request json.RawMessage) {
	n.Did(Fields{"state": n.raft.State()})
	if n.disk.cause = request; request != nil {
		n.Did(Fields{"handles": request})
	}
}
