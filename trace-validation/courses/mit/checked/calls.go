package main

import (
	"bytes"
	"encoding/gob"
	"log"
	"math/rand"
	"reflect"
	"runtime"
	"strings"
	"time"

	"6.5840/checked/conform"
	"6.5840/labrpc"
)

// envelope is any request or response. conform.Port needs the types of messages in advance.
type envelope struct {
	Method string
	Gob    []byte
	read   reflect.Value // a copy that only the adapter reads; invalid until it needs one
}

func pack(method string, v any) *envelope {
	var b bytes.Buffer
	check(gob.NewEncoder(&b).Encode(v))
	return &envelope{Method: method[strings.LastIndex(method, ".")+1:], Gob: b.Bytes()}
}

// The parameters of a handler.
const (
	argsParameter = iota
	replyParameter
)

// unpack returns the content of an envelope, as the handler takes it.
func (s *server) unpack(e *envelope, parameter int) reflect.Value {
	t := s.rf.MethodByName(e.Method).Type().In(parameter)
	v := reflect.New(elem(t))
	check(gob.NewDecoder(bytes.NewReader(e.Gob)).DecodeValue(v))
	if t.Kind() != reflect.Pointer {
		return v.Elem()
	}
	return v
}

// content is like unpack, but decodes only once.
func (s *server) content(e *envelope, parameter int) reflect.Value {
	if !e.read.IsValid() {
		e.read = s.unpack(e, parameter)
	}
	return e.read
}

// clientEnd connects to a server by a function that returns the response, or nil if there is none.
func (s *server) clientEnd(to int, carry func(to int, request *envelope) *envelope) *labrpc.ClientEnd {
	return &labrpc.ClientEnd{Carry: func(method string, args, reply any) bool {
		var response *envelope
		s.calls++
		defer func() { s.calls-- }()
		s.awaitReady()
		if s.stopped || !s.rf.IsValid() {
			time.Sleep(port.Grace / 2)
		} else if to == s.me { // `conform` drops messages to the sender
			response = s.handle(pack(method, args))
		} else {
			s.reportSave()
			request := pack(method, args)
			if s.node != nil {
				s.requests = append(s.requests, s.describe(request, nil))
			}
			response = carry(to, request)
		}
		if response != nil {
			check(gob.NewDecoder(bytes.NewReader(response.Gob)).Decode(reply))
		}
		return response != nil
	}}
}

// awaitReady holds a call until the server's first state is reported. The timer only fires if Make itself waits for the call.
func (s *server) awaitReady() {
	if !s.isReady {
		select {
		case <-s.ready:
		case <-time.After(time.Microsecond):
		}
	}
}

// call gives up after some ticks or after many: the course's network, too, fails at once or delivers replies seconds late.
func call(node *conform.Node, to string, request *envelope, random *rand.Rand) *envelope {
	patience := port.Tick * time.Duration([]int{6, 20, 60}[random.Intn(3)])
	patience -= time.Duration(random.Intn(1000)) // timers of the same instant fire in a random order
	wait, result := node.Send(to, request), make(chan *envelope, 1)
	go func() {
		response, _ := wait()
		e, _ := response.(*envelope)
		result <- e
	}()
	select {
	case response := <-result:
		return response
	case <-time.After(patience):
		return nil
	}
}

func (s *server) Receive(request any) (any, error) {
	e := request.(*envelope)
	offered, isSnapshot := s.describe(e, nil)["entries"].(fields)
	if isSnapshot {
		s.offered[offered["length"].(int)] = offered["lastTerm"].(int)
	}
	response := s.handle(e)
	for k := 0; isSnapshot && k < 10; k++ {
		runtime.Gosched() // other goroutines may install it, through CondInstallSnapshot
	}
	s.reportSave()
	return response, nil
}

func (s *server) handle(request *envelope) *envelope {
	handler := s.rf.MethodByName(request.Method)
	if !handler.IsValid() {
		log.Fatalf("your Raft calls Raft.%s, but has no such method", request.Method)
	}
	reply := reflect.New(handler.Type().In(replyParameter).Elem())
	handler.Call([]reflect.Value{s.unpack(request, argsParameter), reply})
	return pack(request.Method, reply.Interface())
}
