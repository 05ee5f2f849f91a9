package conform

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// sleeper has a loop that notices Stop only when it wakes up.
type sleeper struct{ stopped, ended atomic.Bool }

func (s *sleeper) State() Fields            { return Fields{} }
func (s *sleeper) Receive(any) (any, error) { return nil, nil }
func (s *sleeper) Describe(any, any) Fields { return nil }
func (s *sleeper) Propose(string)           {}
func (s *sleeper) Stop()                    { s.stopped.Store(true) }

func TestGoroutinesMaySleepBeyondStop(t *testing.T) {
	for _, interval := range []time.Duration{10 * time.Millisecond, 30 * time.Minute} {
		raft := &sleeper{}
		port := &Port{Tick: time.Second, Start: func(*Node, *Start) Raft {
			go func() {
				for !raft.stopped.Load() {
					time.Sleep(interval)
				}
				raft.ended.Store(true)
			}()
			return raft
		}}
		node := &Node{port: port, inputs: make(chan *input, 2), answers: make(chan Fields, 2)}
		node.inputs <- &input{Start: &Start{}}
		node.inputs <- &input{Tick: &struct{}{}}
		close(node.inputs)
		synctest.Test(t, func(*testing.T) { node.run() })
		if !raft.ended.Load() {
			t.Errorf("a loop that sleeps for %v has not ended", interval)
		}
	}
}
