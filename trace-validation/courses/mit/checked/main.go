//go:debug randseednop=0

// Command checked connects a solution of the Raft lab of MIT 6.5840 to `raft conform`.
package main

import (
	"flag"
	"fmt"
	"os"
	"reflect"
	"time"

	"6.5840/checked/conform"
	"6.5840/raft" // since 2025: 6.5840/raft1
)

var (
	snapshots = flag.Bool("snapshots", false, "also test Snapshot and InstallSnapshot")
	separate  = flag.Bool("separate", false, "a new process for each start of a server, if your Raft keeps state in global variables")
	explain   = flag.Bool("explain", false, "print what the adapter can tell conform about your Raft, and exit")
)

// makeRaft is called by reflection, because the types in its signature differ between course years.
var makeRaft = reflect.ValueOf(raft.Make)

var port conform.Port

type fields = conform.Fields

func main() {
	flag.Parse()
	with := []string{"not-alone"}
	if *snapshots {
		with = append(with, "snapshots")
	}
	port = conform.Port{
		Supports: fields{"reuse": !*separate, "many": !*separate, "with": with},
		Timeout:  time.Hour, // each call has a shorter one of its own
		Messages: []any{&envelope{}},
		Prepare:  prepare,
		Start:    start,
	}
	port.Main()
}

func prepare() {
	probe()
	if *explain {
		fmt.Println("The adapter describes", known.level.String()+".", known.obstacle)
		os.Exit(0)
	}
}
