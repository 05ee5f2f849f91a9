package main

import (
	"time"

	"github.com/hashicorp/raft"
)

// inFlight is the most requests in a pipeline. With few, a sender can block for ever behind results that the library no longer takes.
const inFlight = 128

// pipeline sends an AppendEntries before the last one was answered, and delivers the results in order.
type pipeline struct {
	server  *server
	to      string
	waiting chan *future
	done    chan raft.AppendFuture
	closed  chan struct{}
}

func (s *server) AppendEntriesPipeline(id raft.ServerID, _ raft.ServerAddress) (raft.AppendPipeline, error) {
	if !s.pipelines {
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	p := &pipeline{s, string(id), make(chan *future, inFlight), make(chan raft.AppendFuture, inFlight), make(chan struct{})}
	go p.receive()
	return p, nil
}

func (p *pipeline) AppendEntries(request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	f := &future{start: time.Now(), request: request, response: response, result: p.server.Send(p.to, request)}
	select {
	case p.waiting <- f:
		return f, nil
	case <-p.server.Stopped:
		return nil, raft.ErrPipelineShutdown
	}
}

func (p *pipeline) receive() {
	for {
		select {
		case f := <-p.waiting:
			var response any
			if response, f.err = f.result(); f.err == nil {
				*f.response = *response.(*raft.AppendEntriesResponse)
			}
			select {
			case p.done <- f:
			case <-p.closed:
				return
			}
		case <-p.closed:
			return
		}
	}
}

func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.done }

func (p *pipeline) Close() error {
	close(p.closed)
	return nil
}

// future is a request in a pipeline. The library only looks at it once it has a result.
type future struct {
	start    time.Time
	request  *raft.AppendEntriesRequest
	response *raft.AppendEntriesResponse
	result   func() (any, error)
	err      error
}

func (f *future) Error() error                          { return f.err }
func (f *future) Start() time.Time                      { return f.start }
func (f *future) Request() *raft.AppendEntriesRequest   { return f.request }
func (f *future) Response() *raft.AppendEntriesResponse { return f.response }
