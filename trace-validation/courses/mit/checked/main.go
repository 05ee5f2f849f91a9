//go:debug randseednop=0

// Command checked connects a solution of the Raft lab of MIT 6.5840 to `raft conform`.
package main

import (
	"flag"
	"fmt"
	"log"
	"os"
	"time"

	"6.5840/checked/conform"
	"6.5840/labrpc"
	"6.5840/raft"
)

var (
	snapshots = flag.Bool("snapshots", false, "also test Snapshot and InstallSnapshot")
	separate  = flag.Bool("separate", false, "a new process for each start of a server, if your Raft keeps state in global variables")
	explain   = flag.Bool("explain", false, "print what the adapter can tell conform about your Raft, and exit")
	isProbe   = flag.Bool("probe", false, "for the adapter's own use")
)

// makers has the function Make, which is called by reflection, because the types in its signature differ between course years.
// If there are several, each start in the probe has its own, since a stopped Raft may still change its global variables.
var makers = []any{raft.Make}

// hasGlobals is called by a file that build.go adds, with the function Make of a further copy of the Raft's package.
func hasGlobals(maker any) { makers, *separate = append(makers, maker), true }

var port conform.Port

type fields = conform.Fields

func main() {
	flag.Parse()
	log.SetFlags(0) // the time is simulated
	if *explain {
		settle("")
		fmt.Fprintln(&labrpc.Stdout, known.explanation())
		return
	}
	*os.Stdout = labrpc.Stdout // Main takes it again
	port = conform.Port{
		Timeout:  time.Hour, // each call has a shorter one of its own
		Messages: []any{&envelope{}},
		Settle:   settle,
		Start:    start,
	}
	if *isProbe {
		port.Prepare = probe
	}
	port.Main()
}

// firstAnswer has what the adapter supports, and what a reader of the report must know about it and the lab.
func firstAnswer() fields {
	with := []string{"not-alone"}
	if known.Snapshots {
		with = append(with, "snapshots")
	}
	notes := fields{
		"basics": "Finish these parts of the lab first. Until persist works, add --level replication.",
		"repeat": "The lab's own tests never repeat a message, so they may pass. The paper's network does.",
		"delay":  "The lab's own tests delay a request by at most 27 ms, so they may pass. The paper's network has no such limit.",
		"even":   "The lab's own tests never have an even number of servers, so they may pass.",
	}
	if known.Level < everything || known.Snapshots != *snapshots {
		notes["always"] = known.explanation()
	}
	return fields{"reuse": !*separate, "many": !*separate, "with": with, "settings": known.encoded(), "notes": notes}
}
