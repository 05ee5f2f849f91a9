// Package eraftpb has those names of the course's package that the adapter and the test's Raft use.
package eraftpb

type MessageType int

const (
	MessageType_MsgPropose MessageType = iota
	MessageType_MsgRequestVote
	MessageType_MsgRequestVoteResponse
	MessageType_MsgAppend
	MessageType_MsgAppendResponse
	MessageType_MsgHeartbeat
	MessageType_MsgHeartbeatResponse
	MessageType_MsgSnapshot
	MessageType_MsgTimeoutNow
)

type (
	HardState struct{ Term, Vote, Commit uint64 }
	ConfState struct{ Nodes []uint64 }
	Snapshot  struct {
		Data     []byte
		Metadata *SnapshotMetadata
	}
)

type SnapshotMetadata struct {
	Index, Term uint64
	ConfState   *ConfState
}

type Entry struct {
	Index, Term uint64
	Data        []byte
}

type Message struct {
	MsgType                                MessageType
	From, To, Term, Index, LogTerm, Commit uint64
	Entries                                []*Entry
	Snapshot                               *Snapshot
	Reject                                 bool
}
