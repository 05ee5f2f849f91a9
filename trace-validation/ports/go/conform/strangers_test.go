package conform

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	std "sync"
	"testing"
	"time"

	"github.com/checkedraft/checked-raft/trace-validation/ports/go/conform/sync"
)

const tick = `{"tick":{}}`

type ping struct{ Term int }

// pinger is a Raft whose requests and responses are pings. It leaves the term of a response 0.
type pinger struct {
	term int
	log  any // only its first state has it
}

func (p *pinger) State() Fields {
	state := Fields{"currentTerm": p.term}
	if p.log != nil {
		state["log"], p.log = p.log, nil
	}
	return state
}

func (p *pinger) Receive(any) (any, error) { return &ping{}, nil }
func (p *pinger) Propose(string)           {}
func (p *pinger) Stop()                    {}

func (p *pinger) Describe(request, response any) Fields {
	if response != nil {
		request = response
	}
	return Fields{"term": request.(*ping).Term}
}

type answer struct {
	Did   []Fields
	State Fields
}

func startOf(id string, seed int) string {
	return fmt.Sprintf(`{"start":{"id":%q,"seed":%d,"disk":[]}}`, id, seed)
}

// drive passes the inputs to a pinger that does something during its start, and returns the answers.
func drive(t *testing.T, during func(*Node, *pinger), inputs ...string) []answer {
	return driveRaft(t, func(node *Node, _ *Start) Raft {
		raft := &pinger{}
		during(node, raft)
		return raft
	}, inputs...)
}

// driveRaft passes the inputs to the Raft that start returns, and returns the answers.
func driveRaft(t *testing.T, start func(*Node, *Start) Raft, inputs ...string) (answers []answer) {
	port := &Port{Tick: time.Second, Timeout: 2 * time.Second, Grace: time.Minute, Messages: []any{&ping{}}, Start: start}
	var out bytes.Buffer
	for _, node := range port.serve(t, strings.NewReader(strings.Join(inputs, "\n")), &out) {
		node.end()
	}
	for line := range strings.Lines(out.String()) {
		answers = append(answers, *decode[answer](json.RawMessage(line)))
	}
	return answers
}

func expect(t *testing.T, got any, want string) {
	t.Helper()
	if fmt.Sprint(got) != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCallDuringStart(t *testing.T) {
	answers := drive(t, func(node *Node, _ *pinger) { node.Send("n2", &ping{7}) }, startOf("n1", 1))
	expect(t, answers[0].Did[0]["is"], "map[term:7]")
}

func TestAppliedValueMayHaveContents(t *testing.T) {
	answers := drive(t, func(node *Node, _ *pinger) {
		node.AppliedWithContents(1, "x", "a=x")
		node.Did(Fields{"apply": Fields{"index": 2, "value": "y"}})
		node.AppliedWithContents(3, "z", "") // an empty state machine is compared, too
	}, startOf("n1", 1))
	expect(t, answers[0].Did,
		"[map[apply:map[contents:a=x index:1 value:x]] map[apply:map[index:2 value:y]] map[apply:map[contents: index:3 value:z]]]")
}

func TestFirstLogIsInTheAnswerToTheStart(t *testing.T) {
	answers := drive(t, func(_ *Node, raft *pinger) { raft.log = "entries" }, startOf("n1", 1), tick)
	expect(t, []Fields{answers[0].State, answers[1].State}, "[map[currentTerm:0 log:entries] map[currentTerm:0]]")
}

func TestElectionAtOnceIsAStepAfterTheStart(t *testing.T) {
	answers := drive(t, func(node *Node, raft *pinger) {
		go func() {
			for started := false; !started; runtime.Gosched() {
				node.mu.Lock()
				started = node.raft != nil
				node.mu.Unlock()
			}
			raft.term++
			node.Call("n2", &ping{raft.term})
		}()
	}, startOf("n1", 1))
	expect(t, []any{answers[0].Did[0]["state"], answers[0].Did[1]["is"], answers[0].State},
		"[map[currentTerm:0] map[term:1] map[currentTerm:1]]")
}

func TestGoroutinesThatNeverEnd(t *testing.T) {
	answers := drive(t, func(node *Node, raft *pinger) {
		go func() { select {} }()
		go func() {
			for range time.Tick(time.Second) {
				raft.term++
			}
		}()
		go func() {
			for {
				node.Call("n2", &ping{})
			}
		}()
	}, startOf("n1", 1), tick, startOf("n1", 1), tick, tick)
	expect(t, answers[4].State, "map[currentTerm:2]")
}

func TestLockHeldAcrossCall(t *testing.T) {
	answers := drive(t, func(node *Node, raft *pinger) {
		var mu sync.Mutex
		for range 2 {
			go func() {
				mu.Lock()
				defer mu.Unlock()
				raft.term++
				node.Call("n2", &ping{})
			}()
		}
	}, startOf("n1", 1), tick, tick)
	expect(t, []Fields{answers[1].State, answers[2].State}, "[map[currentTerm:1] map[currentTerm:2]]")
}

func TestStandardLockThatHoldsUpTheClockIsFound(t *testing.T) {
	expect(t, blockedByLock(), "")
	var mu std.Mutex
	mu.Lock()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		inBubble(t, func() { mu.Lock() })
	}()
	stack := ""
	for k := 0; k < 1000 && stack == ""; k++ {
		runtime.Gosched()
		stack = blockedByLock()
	}
	mu.Unlock()
	<-ended
	expect(t, strings.Contains(stack, t.Name()), "true")
}

func TestPrintsGoToStderr(t *testing.T) {
	stdout, stderr := os.Stdout, os.Stderr
	defer func() { os.Stdout, os.Stderr = stdout, stderr }()
	folder := t.TempDir()
	os.Stdout, _ = os.Create(filepath.Join(folder, "out"))
	os.Stderr, _ = os.Create(filepath.Join(folder, "err"))
	earlier := log.New(os.Stdout, "", 0)
	fmt.Fprint(takeStdout(), "answer")
	fmt.Print("print ")
	earlier.Print("log")
	for name, want := range map[string]string{"out": "answer", "err": "print log\n"} {
		text, _ := os.ReadFile(filepath.Join(folder, name))
		expect(t, string(text), want)
	}
}

func TestClocksDifferByServerAndSeed(t *testing.T) {
	var seconds []int64
	drive(t, func(*Node, *pinger) { seconds = append(seconds, time.Now().Unix()) },
		startOf("n1", 1), startOf("n2", 1), startOf("n1", 2), startOf("n1", 1))
	expect(t, []bool{seconds[0] == seconds[1], seconds[0] == seconds[2], seconds[0] == seconds[3]}, "[false false true]")
}

func TestResponseNamesTheTermOfItsRequest(t *testing.T) {
	request := `{"message":{"Call":"c","From":"n2","To":"n1","Request":{"Type":"ping","Value":{"Term":4}}}}`
	sent := drive(t, func(*Node, *pinger) {}, startOf("n1", 1), request)[1].Did[0]
	expect(t, []any{sent["is"], sent["requestTerm"]}, "[map[term:0] 4]")
}

// TestMain uses one processor, as Port.Main does.
func TestMain(m *testing.M) {
	runtime.GOMAXPROCS(1)
	m.Run()
}
