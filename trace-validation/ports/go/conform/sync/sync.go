// Package sync stands in for the standard package. For testing/synctest, a goroutine that waits for a standard Mutex is
// still running, so a Raft that holds its lock while it sleeps or calls would hang the bubble. These locks wait on a Cond.
package sync

import std "sync"

type (
	Cond      = std.Cond
	Locker    = std.Locker
	Map       = std.Map
	Once      = std.Once
	Pool      = std.Pool
	WaitGroup = std.WaitGroup
)

func NewCond(l Locker) *Cond   { return std.NewCond(l) }
func OnceFunc(f func()) func() { return std.OnceFunc(f) }

func OnceValue[T any](f func() T) func() T { return std.OnceValue(f) }

// RWMutex also serves as Mutex.
type RWMutex struct {
	inner            std.Mutex
	free             std.Cond
	readers, waiting int
	held             bool
}

func (m *RWMutex) when(ready func() bool, then func()) {
	m.inner.Lock()
	defer m.inner.Unlock()
	m.free.L = &m.inner
	for !ready() {
		m.free.Wait()
	}
	then()
}

func always() bool { return true }

func (m *RWMutex) Lock() {
	m.when(always, func() { m.waiting++ })
	m.when(func() bool { return !m.held && m.readers == 0 }, func() { m.held = true; m.waiting-- })
}

func (m *RWMutex) TryLock() (ok bool) {
	m.when(always, func() { ok = !m.held && m.readers == 0; m.held = m.held || ok })
	return ok
}

func (m *RWMutex) Unlock() {
	m.when(always, func() {
		if !m.held {
			panic("sync: unlock of unlocked mutex")
		}
		m.held = false
		m.free.Broadcast()
	})
}

func (m *RWMutex) RLock() {
	m.when(func() bool { return !m.held && m.waiting == 0 }, func() { m.readers++ })
}

func (m *RWMutex) RUnlock() {
	m.when(always, func() { m.readers--; m.free.Broadcast() })
}

func (m *RWMutex) TryRLock() (ok bool) {
	m.when(always, func() {
		if ok = !m.held && m.waiting == 0; ok {
			m.readers++
		}
	})
	return ok
}

func (m *RWMutex) RLocker() Locker { return (*reader)(m) }

type reader RWMutex

func (r *reader) Lock()   { (*RWMutex)(r).RLock() }
func (r *reader) Unlock() { (*RWMutex)(r).RUnlock() }

type Mutex = RWMutex
