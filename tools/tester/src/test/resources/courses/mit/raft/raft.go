// Package raft is a small Raft with the interface of the lab of MIT 6.5840. It has the habits of real solutions: it prints, never
// ends its goroutines, and fills in the term of a reply before it adopts the request's. Its state is saved as JSON.
package raft

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"sync"
	"time"

	"6.5840/labrpc"
)

type ApplyMsg struct {
	CommandValid, SnapshotValid               bool
	Command                                   any
	Snapshot                                  []byte
	CommandIndex, SnapshotIndex, SnapshotTerm int
}

type Entry struct {
	Term    int
	Command any
}

// Durable is the saved state. Log[0] stands for the entry at Offset, the last one in the snapshot.
type Durable struct {
	CurrentTerm, VotedFor, Offset int
	Log                           []Entry
}

type Raft struct {
	Durable
	mu                    sync.Mutex
	peers                 []*labrpc.ClientEnd
	persister             *Persister
	outbox                chan ApplyMsg // for applyCh, which must not be sent on with the lock held
	snapshot              []byte
	role                  string
	me, commitIndex       int
	lastApplied           int
	nextIndex, matchIndex []int
	deadline              time.Time
}

type VoteArgs struct{ Term, From, LastLogIndex, LastLogTerm int }

type AppendArgs struct {
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                       []Entry
}

type SnapshotArgs struct {
	Term, LastIncludedIndex, LastIncludedTerm int
	Data                                      []byte
}

type Reply struct {
	Term    int
	Success bool
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, outbox: make(chan ApplyMsg, 500), role: "follower", snapshot: persister.ReadSnapshot()}
	rf.VotedFor, rf.Log = -1, []Entry{{}}
	if state := persister.ReadRaftState(); len(state) > 0 && json.Unmarshal(state, &rf.Durable) != nil {
		panic("unreadable state")
	}
	rf.commitIndex, rf.lastApplied = rf.Offset, rf.Offset
	fmt.Println("server", me, "starts")
	rf.postponeElection()
	go func() {
		for range time.Tick(50 * time.Millisecond) {
			rf.tick()
		}
	}()
	go func() {
		for m := range rf.outbox {
			applyCh <- m
		}
	}()
	return rf
}

func (rf *Raft) persist() {
	state, _ := json.Marshal(rf.Durable)
	rf.persister.Save(state, rf.snapshot)
}

func (rf *Raft) last() int            { return rf.Offset + len(rf.Log) - 1 }
func (rf *Raft) termAt(index int) int { return rf.Log[index-rf.Offset].Term }

func (rf *Raft) postponeElection() {
	rf.deadline = time.Now().Add(time.Duration(300+rand.Intn(300)) * time.Millisecond)
}

// isCurrent adopts a newer term, and tells whether the term is the current one.
func (rf *Raft) isCurrent(term int) bool {
	if term > rf.CurrentTerm {
		rf.CurrentTerm, rf.VotedFor, rf.role = term, -1, "follower"
		rf.persist()
	}
	return term == rf.CurrentTerm
}

// call passes the reply to handle, with the lock held, unless the term has ended.
func (rf *Raft) call(peer int, method string, args any, handle func(success bool)) {
	term := rf.CurrentTerm
	go func() {
		var reply Reply
		if rf.peers[peer].Call("Raft."+method, args, &reply) {
			rf.mu.Lock()
			defer rf.mu.Unlock()
			if rf.isCurrent(max(term, reply.Term)) && term == rf.CurrentTerm {
				handle(reply.Success)
			}
		}
	}()
}

func (rf *Raft) tick() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role == "leader" {
		for peer := range rf.peers {
			if peer != rf.me {
				rf.replicate(peer)
			}
		}
	} else if time.Now().After(rf.deadline) {
		rf.campaign()
	}
}

func (rf *Raft) campaign() {
	rf.CurrentTerm, rf.VotedFor, rf.role = rf.CurrentTerm+1, rf.me, "candidate"
	rf.persist()
	rf.postponeElection()
	votes := 0
	count := func(granted bool) {
		if granted && rf.role == "candidate" {
			if votes++; votes > len(rf.peers)/2 {
				rf.role, rf.nextIndex, rf.matchIndex = "leader", nil, make([]int, len(rf.peers))
				for range rf.peers {
					rf.nextIndex = append(rf.nextIndex, rf.last()+1)
				}
			}
		}
	}
	count(true)
	for peer := range rf.peers {
		if peer != rf.me {
			rf.call(peer, "RequestVote", &VoteArgs{rf.CurrentTerm, rf.me, rf.last(), rf.termAt(rf.last())}, count)
		}
	}
}

func (rf *Raft) RequestVote(args *VoteArgs, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	reply.Term = rf.CurrentTerm
	lastTerm := rf.termAt(rf.last())
	upToDate := args.LastLogTerm > lastTerm || args.LastLogTerm == lastTerm && args.LastLogIndex >= rf.last()
	if rf.isCurrent(args.Term) && upToDate && (rf.VotedFor == -1 || rf.VotedFor == args.From) {
		rf.VotedFor, reply.Success = args.From, true
		rf.persist()
		rf.postponeElection()
	}
}

func (rf *Raft) replicate(peer int) {
	prev, last := rf.nextIndex[peer]-1, rf.last()
	handle := func(success bool) {
		if success {
			rf.matchIndex[peer] = max(rf.matchIndex[peer], last)
			rf.countMatches()
		}
		rf.nextIndex[peer] = rf.matchIndex[peer] + 1
	}
	if prev < rf.Offset {
		last = rf.Offset
		rf.call(peer, "InstallSnapshot", &SnapshotArgs{rf.CurrentTerm, last, rf.termAt(last), rf.snapshot}, handle)
	} else {
		entries := append([]Entry(nil), rf.Log[prev+1-rf.Offset:]...)
		rf.call(peer, "AppendEntries", &AppendArgs{rf.CurrentTerm, prev, rf.termAt(prev), rf.commitIndex, entries}, handle)
	}
}

func (rf *Raft) countMatches() {
	for index := rf.last(); index > rf.commitIndex && rf.termAt(index) == rf.CurrentTerm; index-- {
		holders := 1
		for _, match := range rf.matchIndex {
			if match >= index {
				holders++
			}
		}
		if holders > len(rf.peers)/2 {
			rf.commit(index)
		}
	}
}

func (rf *Raft) commit(index int) {
	for rf.commitIndex = max(rf.commitIndex, index); rf.lastApplied < rf.commitIndex; {
		rf.lastApplied++
		rf.outbox <- ApplyMsg{CommandValid: true, CommandIndex: rf.lastApplied, Command: rf.Log[rf.lastApplied-rf.Offset].Command}
	}
}

func (rf *Raft) follows(term int, reply *Reply) bool {
	reply.Term = rf.CurrentTerm
	if !rf.isCurrent(term) {
		return false
	}
	rf.role = "follower"
	rf.postponeElection()
	return true
}

func (rf *Raft) AppendEntries(args *AppendArgs, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	index := args.PrevLogIndex
	if !rf.follows(args.Term, reply) || index > rf.last() || index >= rf.Offset && rf.termAt(index) != args.PrevLogTerm {
		return
	}
	for _, entry := range args.Entries {
		if index++; index > rf.last() || index > rf.Offset && rf.termAt(index) != entry.Term {
			rf.Log = append(rf.Log[:index-rf.Offset], entry)
		}
	}
	rf.persist()
	rf.commit(min(args.LeaderCommit, index))
	reply.Success = true
}

func (rf *Raft) InstallSnapshot(args *SnapshotArgs, reply *Reply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	index := args.LastIncludedIndex
	if reply.Success = rf.follows(args.Term, reply); !reply.Success || index <= rf.commitIndex {
		return
	} else if index <= rf.last() && rf.termAt(index) == args.LastIncludedTerm {
		rf.commit(index)
		return
	}
	rf.Log, rf.Offset, rf.snapshot = []Entry{{Term: args.LastIncludedTerm}}, index, args.Data
	rf.commitIndex, rf.lastApplied = index, index
	rf.persist()
	rf.outbox <- ApplyMsg{SnapshotValid: true, Snapshot: args.Data, SnapshotIndex: index, SnapshotTerm: args.LastIncludedTerm}
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.CurrentTerm, rf.role == "leader"
}

func (rf *Raft) Start(command any) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role == "leader" {
		rf.Log = append(rf.Log, Entry{rf.CurrentTerm, command})
		rf.persist()
		rf.countMatches()
	}
	return rf.last(), rf.CurrentTerm, rf.role == "leader"
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.Offset {
		rf.Log, rf.Offset, rf.snapshot = rf.Log[index-rf.Offset:], index, snapshot
		rf.persist()
	}
}
