// Command checked connects the package `raft` of a TinyKV solution, unmodified, to `raft conform`.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"io"
	"log"
	"os"

	kvlog "github.com/pingcap-incubator/tinykv/log"
	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
)

var project = flag.String("project", "2A", "the last project that you have finished: 2A, 2B, 2C or 3A")

// features has the options of `raft conform` that each project adds.
var features = map[string][]string{"2A": {}, "2B": {}, "2C": {"snapshots"}, "3A": {"snapshots", "transfer"}}

// notes has what a reader of a report must know about the course.
var notes = object{
	"basics": "Finish 2A first, including RawNode. Until then, add --level replication.",
	"repeat": "The course's own tests never repeat a message, so they may pass. The paper's network does.",
	"delay":  "The course's own tests never delay a message, so they may pass. The paper's network does.",
}

// usesStore tells whether peers start as in the raftstore, or as in the tests of 2A: with Config.peers and an empty log.
func usesStore() bool { return *project != "2A" }

type object map[string]interface{}

type start struct {
	ID      string
	Servers []string
	Seed    int64
	Disk    []record
}

type input struct {
	Server                         int
	More                           bool
	Start                          *start
	Tick, ElectionTimeout, Compact *struct{}
	Message                        *pb.Message
	Propose                        *struct{ Value, ID string }
	Transfer                       *struct{ To string }
}

func main() {
	flag.Parse()
	if features[*project] == nil {
		log.Fatalf("-project %s: expected 2A, 2B, 2C or 3A", *project)
	}
	stdout := *os.Stdout
	*os.Stdout = *os.Stderr // what the Raft prints must not get into the answers
	buffer := bufio.NewWriter(&stdout)
	kvlog.SetLevelByString("fatal")
	in, out := json.NewDecoder(bufio.NewReader(os.Stdin)), json.NewEncoder(buffer)
	peers := map[int]*peer{}
	for {
		var i input
		err := in.Decode(&i)
		if err == io.EOF {
			return
		}
		check(err)
		if i.Start != nil && i.Start.Disk == nil {
			check(out.Encode(object{"protocol": 3, "many": true, "replies": true, "with": features[*project], "notes": notes}))
		} else {
			if i.Start != nil {
				peers[i.Server] = newPeer(i.Start)
			}
			check(out.Encode(peers[i.Server].answer(i)))
		}
		if !i.More {
			check(buffer.Flush())
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
