// Package loops lets time pass in a loop that never waits. A simulated clock only advances while all goroutines wait.
package loops

import "time"

// A loop that is passed this often at one instant is waiting for something. Those that go through a log are shorter.
const mostPasses = 500

const pause = 10 * time.Millisecond

// passes has, for each loop, when it was last passed, and how often at that instant. It needs no lock, since the adapter uses
// one processor, and an array does not grow.
var passes [1024]struct {
	at    time.Time
	count int
}

// Pass is called at the beginning of the body of a loop.
func Pass(loop int) {
	p, now := &passes[loop%len(passes)], time.Now()
	if !now.Equal(p.at) {
		p.at, p.count = now, 0
	}
	if p.count++; p.count > mostPasses {
		time.Sleep(pause)
	}
}
