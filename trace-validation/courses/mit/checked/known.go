package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"time"
)

// level is how much the adapter tells `conform` about the Raft.
type level int

const (
	nothing level = iota
	votes
	messages
	everything
)

func (l level) String() string {
	return []string{"nothing of messages and disks, so few rules are checked", "only votes", "messages, but no state", "messages and state"}[l]
}

// knowledge is what the probe has found out. `conform` passes it to all processes, as the settings of each start.
type knowledge struct {
	Level             level
	Obstacle          string // why the level is not higher
	Tick              time.Duration
	Snapshots         bool // whether they are tested
	FirstTerm         int  // some Rafts begin with -1 or 1
	Shift             int  // 1 if it counts entries from 0
	Dummies           int  // the entries that a new log begins with
	Layouts           []layout
	Leader, Candidate string // the values of its role
	HasMatchIndex     bool
}

var known = knowledge{Level: everything, HasMatchIndex: true}

func (k knowledge) encoded() string {
	text, err := json.Marshal(k)
	check(err)
	return string(text)
}

func (k knowledge) explanation() string {
	text := "The adapter describes " + k.Level.String() + "."
	if k.Obstacle != "" {
		text += " Reason: " + k.Obstacle + "."
	}
	if *snapshots && !k.Snapshots {
		text += " Snapshots are not tested: that needs the method Snapshot(index, snapshot), which the lab has since 2021."
	}
	return text
}

// attempt runs what a level needs, and gives up that level if this panics. During a test, `conform` then begins again, so that
// no finding rests on a guess that the Raft has refuted.
func attempt(needs level, act func()) {
	defer func() {
		if why := recover(); why != nil && known.Level >= needs {
			known.Level, known.Obstacle = needs-1, fmt.Sprint(why)
			port.Correct(firstAnswer())
		}
	}()
	if known.Level >= needs {
		act()
	}
}

func require(holds bool, otherwise string, values ...any) {
	if !holds {
		panic(fmt.Sprintf(otherwise, values...))
	}
}

// settle takes over the settings of a start, or has the Raft probed if there are none.
func settle(settings string) fields {
	if settings == "" {
		probeInProcess()
	} else {
		check(json.Unmarshal([]byte(settings), &known))
	}
	port.Tick, port.Grace = known.Tick, 25*known.Tick
	return firstAnswer()
}

// probePatience is less than `conform` waits for the first answer.
const probePatience = 25 * time.Second

// probeInProcess keeps the probe's prints, goroutines and crashes out of the test. The last line of its output counts.
func probeInProcess() {
	self, err := os.Executable()
	check(err)
	limit, cancel := context.WithTimeout(context.Background(), probePatience)
	defer cancel()
	command := exec.CommandContext(limit, self, append(os.Args[1:], "-explain=false", "-probe")...)
	var said bytes.Buffer
	command.Stderr = &said
	output, err := command.Output()
	why := lastWords(said.String())
	if limit.Err() != nil {
		why = "a loop of your Raft never waits, so the simulated clock cannot advance: add a time.Sleep to it"
	}
	results := strings.Split(strings.TrimSpace(string(output)), "\n")
	if json.Unmarshal([]byte(results[len(results)-1]), &known) != nil {
		os.Stderr.Write(said.Bytes()[max(0, said.Len()-4000):])
		if !strings.HasSuffix(strings.TrimSpace(said.String()), why) {
			log.Print(why)
		}
		os.Exit(1)
	} else if err != nil {
		known.Obstacle = "in a run without faults, your Raft has ended: " + why
	}
}

// lastWords returns the line that tells why a process has ended.
func lastWords(output string) string {
	if line := regexp.MustCompile(`(?m)^(panic|fatal error): .*`).FindString(output); line != "" {
		return line
	}
	output = strings.TrimSpace(output)
	return output[strings.LastIndex(output, "\n")+1:]
}
