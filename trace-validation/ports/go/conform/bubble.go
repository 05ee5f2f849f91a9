package conform

import (
	"log"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// inBubble runs f with a simulated clock. Goroutines that outlive f stay blocked for ever, which synctest reports by a panic.
func inBubble(t *testing.T, f func()) {
	returned := false
	defer func() {
		if returned {
			_ = recover()
		}
	}()
	synctest.Test(t, func(*testing.T) {
		f()
		returned = true
	})
}

// lockPatience is the real time after which an input that has no answer is examined.
const lockPatience = time.Second

// watchLocks returns a timer that ends the program if a standard mutex holds up a bubble when it fires.
func watchLocks() *time.Timer {
	var timer *time.Timer
	timer = time.AfterFunc(lockPatience, func() {
		if stack := blockedByLock(); stack != "" {
			log.Fatal(stack, "\n\nThis goroutine waits for a lock for ever.\n"+
				"If its holder sleeps or calls, then import the package sync in the folder conform, in place of the standard one.")
		}
		timer.Reset(lockPatience)
	})
	return timer
}

var waitsForLock = regexp.MustCompile(`(?m)^goroutine \d+ \[sync\.(RW)?Mutex\.R?Lock.*synctest.*(\n.+)+`)

// blockedByLock returns the stack of a goroutine in a bubble that waits for a standard mutex, unless some goroutine can still run.
func blockedByLock() string {
	buffer := make([]byte, 1<<20)
	size := runtime.Stack(buffer, true)
	for ; size == len(buffer); size = runtime.Stack(buffer, true) {
		buffer = make([]byte, 4*size)
	}
	stacks := string(buffer[:size])
	if strings.Contains(stacks, " [runnable") || strings.Contains(stacks, " [syscall") {
		return ""
	}
	return waitsForLock.FindString(stacks)
}
