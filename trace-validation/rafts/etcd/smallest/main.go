// Command smallest is the smallest adapter for etcd's unmodified Raft. It passes on messages, writes, applied values and
// rejections, and describes none of them.
package main

import (
	"encoding/json"
	"fmt"
	"os"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

type object map[string]interface{}

func main() {
	var node *raft.RawNode
	var store disk
	for in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout); ; {
		var i struct {
			Start           *start
			ElectionTimeout *struct{}
			Message         *pb.Message
			Propose         *struct{ Value, ID string }
		}
		did := []object{}
		switch {
		case in.Decode(&i) != nil:
			return
		case i.Start != nil && i.Start.Disk == nil:
			out.Encode(object{"protocol": 3, "reuse": true, "replies": true})
			continue
		case i.Start != nil:
			node, store = open(i.Start)
		case i.ElectionTimeout != nil:
			node.Campaign()
		case i.Message != nil:
			node.Step(*i.Message)
		case i.Propose != nil:
			if node.Propose([]byte(i.Propose.Value)) == raft.ErrProposalDropped { // the library's only reply
				did = append(did, object{"reply": object{"id": i.Propose.ID, "outcome": "rejected"}})
			}
		default:
			node.Tick()
		}
		for node.HasReady() {
			ready := node.Ready()
			if r := (record{ready.HardState, ready.Entries}); store.write(r) {
				did = append(did, object{"write": r}, object{"sync": ready.MustSync})
			}
			for _, m := range ready.Messages {
				did = append(did, object{"send": m, "to": fmt.Sprint("n", m.To)})
			}
			for _, entry := range ready.CommittedEntries {
				did = append(did, object{"apply": object{"index": entry.Index, "value": string(entry.Data)}})
			}
			node.Advance(ready)
		}
		out.Encode(object{"did": did})
	}
}
