package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceLimits;
import dev.checkedraft.trace.TraceReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks safe steps that only few Rafts take: each is accepted as a choice, and a similar step that is not safe is still
 * refused.
 */
class RareStepsTest {
    private static final String HEADER = "{'format':'checked-raft-trace','version':2,'servers':['a','b','c'],"
            + "'observes':['currentTerm','votedFor','role','commitIndex','log']INITIAL}";

    /** Server a, which is not a voter, is a candidate without a vote for itself, and has the vote of b. */
    private static final String NOT_A_VOTER = """
        {'event':'StartElection','node':'a','state':{'currentTerm':1,'role':'Candidate'}}
        {'event':'HandleRequestVote','node':'b','msg':{'from':'a','term':1},'sent':{'voteGranted':true},'state':{'currentTerm':1,'votedFor':'a'}}
        """;

    /** Server a leads term 1 by b's vote, and has a no-op and a value. */
    private static final String LEADS = """
        {'event':'StartElection','node':'a','state':{'currentTerm':1,'votedFor':'a','role':'Candidate'}}
        {'event':'HandleRequestVote','node':'b','msg':{'from':'a','term':1},'sent':{'voteGranted':true},'state':{'currentTerm':1,'votedFor':'a'}}
        {'event':'HandleRequestVoteResponse','node':'a','msg':{'from':'b','term':1},'state':{'role':'Leader','log':{'length':1,'lastTerm':1}}}
        {'event':'Propose','node':'a','value':'x','state':{'log':{'length':2,'lastTerm':1}}}
        """;

    /** Server b has both entries, and has acknowledged them. */
    private static final String REPLICATED = LEADS + """
        {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':2},'leaderCommit':0}}
        {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','term':1},'sent':{'success':true,'matchIndex':2},'state':{'log':{'length':2,'lastTerm':1}}}
        """;

    /** Server a has committed both entries, which b does not know yet. */
    private static final String COMMITTED_BY_A = REPLICATED + """
        {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','term':1},'state':{'commitIndex':2}}
        """;

    /**
     * A choice of some Raft.
     *
     * @param choice how the validator describes it
     * @param initial further fields of the header
     * @param before the events before it
     * @param safe the events with the choice, which are accepted
     * @param unsafe events in their place, the last of which is refused
     */
    private record Rare(String name, String choice, String initial, String before, String safe, String unsafe) {
        Rare(String name, String choice, String before, String safe, String unsafe) {
            this(name, choice, "", before, safe, unsafe);
        }
    }

    /** Server b has the first entry and has not acknowledged it yet, when c's election takes it to term 2. */
    private static final String UNANSWERED = LEADS + """
        {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':1},'leaderCommit':0}}
        {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':2},'leaderCommit':0}}
        {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','entries':{'length':1}},'sent':{'success':true,'matchIndex':0},'state':{'log':{'length':1,'lastTerm':1}}}
        {'event':'StartElection','node':'c','state':{'currentTerm':1,'votedFor':'c','role':'Candidate'}}
        {'event':'StartElection','node':'c','state':{'currentTerm':2}}
        {'event':'HandleRequestVote','node':'b','msg':{'from':'c','term':2},'sent':{'voteGranted':false},'state':{'currentTerm':2,'votedFor':null}}
        """;

    /** Server a has appended its removal from the voters a, b and c, and a value. Only b has acknowledged them. */
    private static final String REMOVED = REPLICATED + """
        {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','term':1},'state':{'commitIndex':2}}
        {'event':'ChangeVoters','node':'a','voters':[['b','c']],'state':{'log':{'length':3,'lastTerm':1}}}
        {'event':'Propose','node':'a','value':'y','state':{'log':{'length':4,'lastTerm':1}}}
        {'event':'Propose','node':'a','value':'z','state':{'log':{'length':5,'lastTerm':1}}}
        {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':2,'prevLogTerm':1,'entries':{'length':2},'leaderCommit':0}}
        {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','prevLogIndex':2},'sent':{'success':true,'matchIndex':4},'state':{'log':{'length':4,'lastTerm':1}}}
        """;

    /** Server a leads term 2 and has committed three entries, of which b has two of term 1. */
    private static final String COMMITTED_WITHOUT_B = REPLICATED + """
        {'event':'StartElection','node':'a','state':{'currentTerm':2,'role':'Candidate'}}
        {'event':'HandleRequestVote','node':'c','msg':{'from':'a','term':2},'sent':{'voteGranted':true},'state':{'currentTerm':2,'votedFor':'a'}}
        {'event':'HandleRequestVoteResponse','node':'a','msg':{'from':'c','term':2},'state':{'role':'Leader','log':{'length':3,'lastTerm':2}}}
        {'event':'SendAppendEntries','node':'a','msg':{'to':'c','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':3},'leaderCommit':0}}
        {'event':'HandleAppendEntries','node':'c','msg':{'from':'a','term':2},'sent':{'success':true,'matchIndex':3},'state':{'log':{'length':3,'lastTerm':2}}}
        {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'c','term':2},'state':{'commitIndex':3}}
        {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':1,'prevLogTerm':1,'entries':{'length':0},'leaderCommit':0}}
        {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','term':2},'sent':{'success':true,'matchIndex':1},'state':{'currentTerm':2,'votedFor':null}}
        {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':0},'leaderCommit':3}}
        """;

    private static final List<Rare> ALL = List.of(
            new Rare(
                    "commits what it has acknowledged, at a message that covers less",
                    "a follower commits entries that it has acknowledged before",
                    COMMITTED_WITHOUT_B,
                    """
                    {'event':'HandleAppendEntries','node':'b','msg':{'leaderCommit':3},'sent':{'success':true,'matchIndex':0},'state':{'commitIndex':1}}
                    """,
                    """
                    {'event':'HandleAppendEntries','node':'b','msg':{'leaderCommit':3},'sent':{'success':true,'matchIndex':0},'state':{'commitIndex':2}}
                    """),
            new Rare(
                    "commits by the former voters, and steps down",
                    "a leader that has removed itself commits by the former voters",
                    voters("'a','b','c'"),
                    REMOVED,
                    """
                    {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','matchIndex':4},'state':{'commitIndex':4,'role':'Follower'}}
                    """,
                    """
                    {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','matchIndex':4},'state':{'commitIndex':5,'role':'Follower'}}
                    """),
            new Rare(
                    "keeps the entry for which it counted itself after its removal",
                    "a leader that has removed itself commits by the former voters",
                    voters("'a','b','c'"),
                    REMOVED + """
                    {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','matchIndex':4}}
                    {'event':'AdvanceCommitIndex','node':'a','state':{'commitIndex':4}}
                    """,
                    """
                    {'event':'Restart','node':'a','state':{'role':'Follower','commitIndex':0,'log':{'length':4,'lastTerm':1}}}
                    """,
                    """
                    {'event':'Restart','node':'a','state':{'role':'Follower','commitIndex':0,'log':{'length':3,'lastTerm':1}}}
                    """),
            new Rare(
                    "is a candidate without its own vote, gives that to another, and wins",
                    "a server that is not a voter becomes a candidate without a vote for itself",
                    voters("'b'"),
                    NOT_A_VOTER + """
                    {'event':'StartElection','node':'c','state':{'currentTerm':1,'votedFor':'c','role':'Candidate'}}
                    {'event':'HandleRequestVote','node':'a','msg':{'from':'c','term':1},'sent':{'voteGranted':true},'state':{'votedFor':'c'}}
                    """,
                    """
                    {'event':'HandleRequestVoteResponse','node':'a','msg':{'from':'b','term':1},'state':{'role':'Leader','log':{'length':1,'lastTerm':1}}}
                    """,
                    """
                    {'event':'StepDown','node':'a','state':{'role':'Follower','votedFor':null}}
                    """),
            new Rare(
                    "does not count the vote that it did not give itself",
                    "a server that is not a voter becomes a candidate without a vote for itself",
                    voters("'b','c'"),
                    NOT_A_VOTER,
                    """
                    {'event':'HandleRequestVoteResponse','node':'a','msg':{'from':'b','term':1}}
                    """,
                    """
                    {'event':'HandleRequestVoteResponse','node':'a','msg':{'from':'b','term':1},'state':{'role':'Leader','log':{'length':1,'lastTerm':1}}}
                    """),
            new Rare(
                    "is the sole voter, and stores a no-op instead of its vote",
                    "a sole voter stores a no-op instead of its vote",
                    voters("'a'"),
                    "",
                    """
                    {'event':'StartElection','node':'a','state':{'currentTerm':1,'role':'Leader','commitIndex':1,'log':{'length':1,'lastTerm':1}}}
                    """,
                    """
                    {'event':'StartElection','node':'a','state':{'currentTerm':1,'role':'Leader'}}
                    """),
            new Rare(
                    "keeps the no-op that stands for its vote",
                    "a sole voter stores a no-op instead of its vote",
                    voters("'a'"),
                    """
                    {'event':'StartElection','node':'a','state':{'currentTerm':1,'role':'Leader','log':{'length':1,'lastTerm':1}}}
                    """,
                    """
                    {'event':'Restart','node':'a','state':{'role':'Follower'}}
                    """,
                    """
                    {'event':'Restart','node':'a','state':{'role':'Follower','log':{'length':0}}}
                    """),
            new Rare(
                    "acknowledges entries of an earlier term late",
                    "a response of an earlier term is sent late",
                    UNANSWERED,
                    """
                    {'event':'HandleAppendEntries','node':'b','msg':{'from':'a'},'sent':{'term':1,'success':true,'matchIndex':1}}
                    {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','term':1,'matchIndex':1},'state':{'commitIndex':1}}
                    """,
                    """
                    {'event':'HandleAppendEntries','node':'b','msg':{'from':'a'},'sent':{'term':1,'success':true,'matchIndex':2}}
                    """),
            new Rare(
                    "keeps what it acknowledged late",
                    "a response of an earlier term is sent late",
                    UNANSWERED + """
                    {'event':'HandleAppendEntries','node':'b','msg':{'from':'a'},'sent':{'term':1,'success':true,'matchIndex':1}}
                    """,
                    """
                    {'event':'Restart','node':'b'}
                    """,
                    """
                    {'event':'Restart','node':'b','state':{'log':{'length':0}}}
                    """),
            new Rare(
                    "answers a vote request of an earlier term late",
                    "a response of an earlier term is sent late",
                    UNANSWERED,
                    """
                    {'event':'HandleRequestVote','node':'b','msg':{'from':'c','term':1},'sent':{'term':1,'voteGranted':false}}
                    """,
                    """
                    {'event':'HandleRequestVote','node':'b','msg':{'from':'c','term':1},'sent':{'term':1,'voteGranted':true}}
                    """),
            new Rare(
                    "stores the first entries",
                    "a follower stores only the first entries of a message",
                    LEADS + """
                        {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':2},'leaderCommit':0}}
                        """,
                    """
                    {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','term':1},'sent':{'success':true,'matchIndex':1},'state':{'log':{'length':1,'lastTerm':1}}}
                    {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','term':1},'state':{'commitIndex':1}}
                    """,
                    """
                    {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','term':1},'sent':{'success':true,'matchIndex':2},'state':{'log':{'length':1,'lastTerm':1}}}
                    """),
            new Rare(
                    "learns the commit index from a refused vote",
                    "a server learns the commit index from a vote",
                    REPLICATED + """
                        {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','term':1},'state':{'commitIndex':2}}
                        {'event':'SendAppendEntries','node':'a','msg':{'to':'c','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':1},'leaderCommit':0}}
                        {'event':'HandleAppendEntries','node':'c','msg':{'from':'a','term':1},'sent':{'success':true,'matchIndex':1},'state':{'currentTerm':1,'log':{'length':1,'lastTerm':1}}}
                        {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':2,'prevLogTerm':1,'entries':[],'leaderCommit':1}}
                        {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','term':1,'prevLogIndex':2},'sent':{'success':true,'matchIndex':2},'state':{'commitIndex':1}}
                        {'event':'StartElection','node':'c','state':{'currentTerm':2,'votedFor':'c','role':'Candidate'}}
                        {'event':'HandleRequestVote','node':'b','msg':{'from':'c','term':2},'sent':{'voteGranted':false},'state':{'currentTerm':2,'votedFor':null}}
                        """,
                    """
                    {'event':'StartElection','node':'b','state':{'currentTerm':3,'votedFor':'b','role':'Candidate'}}
                    {'event':'HandleRequestVoteResponse','node':'c','msg':{'from':'b','term':2},'state':{'commitIndex':1}}
                    """,
                    """
                    {'event':'SendAppendEntries','node':'a','msg':{'to':'c','prevLogIndex':1,'prevLogTerm':1,'entries':{'length':1},'leaderCommit':0}}
                    {'event':'HandleRequestVote','node':'a','msg':{'from':'c','term':2},'sent':{'voteGranted':false},'state':{'currentTerm':2,'votedFor':null,'role':'Follower'}}
                    {'event':'HandleRequestVoteResponse','node':'c','msg':{'from':'b','term':2},'state':{'role':'Follower'}}
                    {'event':'Ignore','node':'c','state':{'commitIndex':2}}
                    """),
            new Rare(
                    "commits by a request for votes",
                    "a server learns the commit index from a vote",
                    REPLICATED + """
                        {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','term':1},'state':{'commitIndex':2}}
                        """,
                    """
                    {'event':'StartElection','node':'a','state':{'currentTerm':2,'votedFor':'a','role':'Candidate'}}
                    {'event':'HandleRequestVote','node':'b','msg':{'from':'a','term':2},'sent':{'voteGranted':true},'state':{'currentTerm':2,'commitIndex':2}}
                    """,
                    """
                    {'event':'StartElection','node':'c','state':{'currentTerm':1,'votedFor':'c','role':'Candidate'}}
                    {'event':'StartElection','node':'c','state':{'currentTerm':2}}
                    {'event':'HandleRequestVote','node':'b','msg':{'from':'c','term':2},'sent':{'voteGranted':false},'state':{'currentTerm':2,'votedFor':null,'commitIndex':2}}
                    """),
            new Rare(
                    "commits by the request for votes that deposes it",
                    "a server learns the commit index from a vote",
                    COMMITTED_BY_A + """
                        {'event':'StartElection','node':'b','state':{'currentTerm':2,'votedFor':'b','role':'Candidate'}}
                        {'event':'HandleRequestVote','node':'c','msg':{'from':'b','term':2},'sent':{'voteGranted':true},'state':{'currentTerm':2,'votedFor':'b'}}
                        {'event':'HandleRequestVoteResponse','node':'b','msg':{'from':'c','term':2},'state':{'role':'Leader','log':{'length':3,'lastTerm':2}}}
                        {'event':'StartElection','node':'a','state':{'currentTerm':2,'votedFor':'a','role':'Candidate'}}
                        {'event':'StartElection','node':'a','state':{'currentTerm':3}}
                        """,
                    """
                    {'event':'HandleRequestVote','node':'b','msg':{'from':'a','term':3},'sent':{'voteGranted':false},'state':{'currentTerm':3,'votedFor':null,'role':'Follower','commitIndex':2}}
                    """,
                    """
                    {'event':'HandleRequestVote','node':'b','msg':{'from':'a','term':3},'sent':{'voteGranted':false},'state':{'currentTerm':3,'votedFor':null,'role':'Follower','commitIndex':3}}
                    """),
            new Rare(
                    "commits by a message that the spec does not have",
                    "a server learns the commit index from a vote",
                    COMMITTED_BY_A,
                    """
                    {'event':'Ignore','node':'b','state':{'commitIndex':2}}
                    """,
                    """
                    {'event':'AdvanceCommitIndex','node':'b','state':{'commitIndex':2}}
                    """),
            new Rare(
                    "commits while it steps down",
                    "a server learns the commit index from a vote",
                    REPLICATED + """
                        {'event':'StartElection','node':'b','state':{'currentTerm':2,'votedFor':'b','role':'Candidate'}}
                        """,
                    """
                    {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','term':1},'state':{'commitIndex':2}}
                    {'event':'StepDown','node':'b','state':{'role':'Follower','commitIndex':2}}
                    """,
                    """
                    {'event':'StepDown','node':'b','state':{'role':'Follower','commitIndex':2}}
                    """),
            new Rare(
                    "steps down before it adopts a newer term",
                    "HandleAppendEntriesResponse: a newer term is not adopted",
                    REPLICATED + """
                        {'event':'StartElection','node':'b','state':{'currentTerm':2,'votedFor':'b','role':'Candidate'}}
                        {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':2,'prevLogTerm':1,'entries':[],'leaderCommit':0}}
                        {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','term':1,'prevLogIndex':2},'sent':{'term':2,'success':false,'matchIndex':2}}
                        """,
                    """
                    {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','term':2},'state':{'role':'Follower'}}
                    """,
                    """
                    {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','term':2},'state':{'role':'Follower','votedFor':null}}
                    """),
            new Rare(
                    "sends a heartbeat after stepping down",
                    "a message of an ended leadership is sent late",
                    LEADS + """
                        {'event':'StepDown','node':'a','state':{'role':'Follower'}}
                        """,
                    """
                    {'event':'SendHeartbeat','node':'a','msg':{'term':1,'to':'c','leaderCommit':0}}
                    {'event':'HandleHeartbeat','node':'c','msg':{'from':'a','term':1},'state':{'currentTerm':1}}
                    """,
                    """
                    {'event':'SendHeartbeat','node':'a','msg':{'term':1,'to':'c','leaderCommit':1}}
                    """),
            new Rare(
                    "sends the commit index with which it stepped down",
                    "a message of an ended leadership is sent late",
                    REPLICATED + """
                        {'event':'Propose','node':'a','value':'y','state':{'log':{'length':3,'lastTerm':1}}}
                        {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','term':1},'state':{'commitIndex':2,'role':'Follower'}}
                        """,
                    """
                    {'event':'SendAppendEntries','node':'a','msg':{'term':1,'to':'c','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':3},'leaderCommit':2}}
                    """,
                    """
                    {'event':'SendAppendEntries','node':'a','msg':{'term':1,'to':'c','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':3},'leaderCommit':3}}
                    """),
            new Rare(
                    "sends a heartbeat several elections later",
                    "a message of an ended leadership is sent late",
                    LEADS + """
                        {'event':'StepDown','node':'a','state':{'role':'Follower'}}
                        {'event':'StartElection','node':'a','state':{'currentTerm':2,'votedFor':'a','role':'Candidate'}}
                        {'event':'StartElection','node':'a','state':{'currentTerm':3,'votedFor':'a'}}
                        {'event':'StartElection','node':'a','state':{'currentTerm':4,'votedFor':'a'}}
                        {'event':'StartElection','node':'a','state':{'currentTerm':5,'votedFor':'a'}}
                        """,
                    """
                    {'event':'SendHeartbeat','node':'a','msg':{'term':1,'to':'c','leaderCommit':0}}
                    """,
                    """
                    {'event':'SendHeartbeat','node':'a','msg':{'term':2,'to':'c','leaderCommit':0}}
                    """),
            new Rare(
                    "sends entries in a newer term",
                    "a message of an ended leadership is sent late",
                    LEADS + """
                        {'event':'StartElection','node':'a','state':{'currentTerm':2,'role':'Candidate'}}
                        """,
                    """
                    {'event':'SendAppendEntries','node':'a','msg':{'term':1,'to':'b','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':2},'leaderCommit':0}}
                    {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','term':1},'sent':{'success':true,'matchIndex':2},'state':{'log':{'length':2,'lastTerm':1}}}
                    """,
                    """
                    {'event':'SendAppendEntries','node':'a','msg':{'term':2,'to':'b','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':2},'leaderCommit':0}}
                    """),
            new Rare(
                    "counts late acknowledgements",
                    "a former leader counts late acknowledgements",
                    LEADS + """
                        {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':1},'leaderCommit':0}}
                        {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','term':1},'sent':{'success':true,'matchIndex':1},'state':{'log':{'length':1,'lastTerm':1}}}
                        {'event':'StartElection','node':'a','state':{'currentTerm':2,'role':'Candidate'}}
                        """,
                    """
                    {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','term':1,'matchIndex':1},'state':{'commitIndex':1}}
                    """,
                    """
                    {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','term':1,'matchIndex':1},'state':{'commitIndex':2}}
                    """),
            new Rare(
                    "counts the entry that a refusal names",
                    "a leader counts an entry that a refusal names",
                    ",'initial':{'a':{'currentTerm':1,'log':{'length':3,'lastTerm':1}},'b':{'currentTerm':1,'log':{'length':2,'lastTerm':1}},"
                            + "'c':{'currentTerm':1,'log':{'length':2,'lastTerm':1}}}",
                    """
                    {'event':'StartElection','node':'a','state':{'currentTerm':2,'votedFor':'a','role':'Candidate'}}
                    {'event':'HandleRequestVote','node':'c','msg':{'from':'a','term':2},'sent':{'voteGranted':true},'state':{'currentTerm':2,'votedFor':'a'}}
                    {'event':'HandleRequestVoteResponse','node':'a','msg':{'from':'c','term':2},'state':{'role':'Leader','log':{'length':4,'lastTerm':2}}}
                    {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':3,'prevLogTerm':1,'entries':{'length':1},'leaderCommit':0}}
                    {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','term':2},'sent':{'success':false,'matchIndex':2},'state':{'currentTerm':2}}
                    """,
                    """
                    {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','term':2},'state':{'matchIndex':{'b':2}}}
                    """,
                    """
                    {'event':'HandleAppendEntriesResponse','node':'a','msg':{'from':'b','term':2},'state':{'matchIndex':{'b':3}}}
                    """),
            new Rare(
                    "forgets its vote for itself",
                    "a candidate steps down and forgets its vote for itself",
                    LEADS + """
                        {'event':'StartElection','node':'c','state':{'currentTerm':1,'votedFor':'c','role':'Candidate'}}
                        {'event':'SendAppendEntries','node':'a','msg':{'to':'c','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':2},'leaderCommit':0}}
                        {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':0,'prevLogTerm':0,'entries':{'length':2},'leaderCommit':0}}
                        """,
                    """
                    {'event':'HandleAppendEntries','node':'c','msg':{'from':'a','term':1},'sent':{'success':true,'matchIndex':2},'state':{'role':'Follower','votedFor':null,'log':{'length':2,'lastTerm':1}}}
                    """,
                    """
                    {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','term':1},'sent':{'success':true,'matchIndex':2},'state':{'votedFor':null,'log':{'length':2,'lastTerm':1}}}
                    """),
            new Rare(
                    "replaces its vote by one for itself",
                    "a follower replaces its vote by one for itself",
                    LEADS,
                    """
                    {'event':'Ignore','node':'b','state':{'votedFor':'b'}}
                    """,
                    """
                    {'event':'Ignore','node':'b','state':{'votedFor':'c'}}
                    """),
            new Rare(
                    "removes what its leader lacks",
                    "a follower removes entries that its leader lacks",
                    ",'initial':{'a':{'currentTerm':1,'log':{'length':2,'lastTerm':1}},'b':{'currentTerm':1,'log':{'length':3,'lastTerm':1}},"
                            + "'c':{'currentTerm':1,'log':{'length':2,'lastTerm':1}}}",
                    """
                    {'event':'StartElection','node':'a','state':{'currentTerm':2,'votedFor':'a','role':'Candidate'}}
                    {'event':'HandleRequestVote','node':'c','msg':{'from':'a','term':2},'sent':{'voteGranted':true},'state':{'currentTerm':2,'votedFor':'a'}}
                    {'event':'HandleRequestVoteResponse','node':'a','msg':{'from':'c','term':2},'state':{'role':'Leader','log':{'length':2,'lastTerm':1}}}
                    {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':2,'prevLogTerm':1,'entries':[],'leaderCommit':0}}
                    {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':1,'prevLogTerm':1,'entries':[],'leaderCommit':0}}
                    """,
                    """
                    {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','term':2,'prevLogIndex':2},'sent':{'success':true,'matchIndex':2},'state':{'currentTerm':2,'log':{'length':2,'lastTerm':1}}}
                    """,
                    """
                    {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','term':2,'prevLogIndex':1},'sent':{'success':true,'matchIndex':1},'state':{'currentTerm':2,'log':{'length':1,'lastTerm':1}}}
                    """),
            new Rare(
                    "begins with entries that are not on disk",
                    "Restart: entries that were not on the disk are lost",
                    ",'initial':{'a':{'currentTerm':4,'votedFor':'a','role':'Leader','commitIndex':3,'matchIndex':{'b':4,'c':3},'log':{'length':5,'lastTerm':4}},"
                            + "'b':{'currentTerm':4,'commitIndex':3,'log':{'length':5,'lastTerm':4}},"
                            + "'c':{'currentTerm':4,'commitIndex':3,'log':{'length':3,'lastTerm':4}}}",
                    "",
                    """
                    {'event':'Restart','node':'b','state':{'commitIndex':0,'log':{'length':4,'lastTerm':4}}}
                    """,
                    """
                    {'event':'Restart','node':'b','state':{'commitIndex':0,'log':{'length':3,'lastTerm':4}}}
                    """),
            new Rare(
                    "begins with entries of which the header says how many are on disk",
                    "Restart: entries that were not on the disk are lost",
                    ",'initial':{'b':{'currentTerm':4,'log':{'length':5,'lastTerm':4},'stored':4}}",
                    "",
                    """
                    {'event':'Restart','node':'b','state':{'log':{'length':4,'lastTerm':4}}}
                    """,
                    """
                    {'event':'Restart','node':'b','state':{'log':{'length':3,'lastTerm':4}}}
                    """));

    @TestFactory
    Stream<DynamicTest> acceptsSafeSteps() {
        return ALL.stream()
                .map(rare -> DynamicTest.dynamicTest(rare.name, () -> {
                    Verdict verdict = validate(rare, rare.safe);
                    assertInstanceOf(Verdict.Accepted.class, verdict, verdict::toString);
                    assertTrue(
                            verdict.evidence().choices().containsKey(rare.choice),
                            () -> verdict.evidence().choices().toString());
                }));
    }

    @TestFactory
    Stream<DynamicTest> refusesSimilarUnsafeSteps() {
        return ALL.stream()
                .map(rare -> DynamicTest.dynamicTest(rare.name, () -> {
                    long lines = 1 + (rare.before + rare.unsafe).lines().count();
                    assertEquals(lines, AnyRaftTest.divergesAt(validate(rare, rare.unsafe)));
                }));
    }

    /**
     * A follower that forgets its vote, because its term has a leader, could vote for a second leader of that term: its
     * leader may have sent nothing to the other voters yet.
     */
    @Test
    void refusesFollowerThatForgetsItsVote() throws IOException {
        String heard = REPLICATED + """
            {'event':'SendAppendEntries','node':'a','msg':{'to':'b','prevLogIndex':2,'prevLogTerm':1,'entries':[],'leaderCommit':0}}
            {'event':'HandleAppendEntries','node':'b','msg':{'from':'a','term':1,'prevLogIndex':2},'sent':{'success':true,'matchIndex':2},'state':{'votedFor':null}}
            """;
        assertEquals(
                1 + heard.lines().count(),
                AnyRaftTest.divergesAt(AnyRaftTest.validate(HEADER.replace("INITIAL", ""), heard, false)));
    }

    /** Such a voter would almost always count the vote, so it is reported before that does harm. */
    @Test
    void refusesVoterThatStoresNoVoteForItself() throws IOException {
        assertEquals(2, AnyRaftTest.divergesAt(AnyRaftTest.validate(header(voters("'a','b'")), NOT_A_VOTER, false)));
    }

    /**
     * A run of tikv/raft-rs. In line 93, a candidate learns the commit index from a voter that has since left its term.
     * The last line makes the validator try all steps from the start, so that several states explain the voter's events.
     */
    @Test
    void remembersEarlierStatesIfSeveralStatesExplainTheTrace() throws IOException {
        InputStream trace = RareStepsTest.class.getResourceAsStream("/commit-by-earlier-vote.ndjson");
        try (TraceReader reader = TraceReader.open(trace, "trace", TraceLimits.DEFAULT)) {
            assertInstanceOf(
                    Verdict.Accepted.class, TraceValidator.validate(reader, ValidatorOptions.DEFAULT.anyRaft()));
        }
    }

    /** The fields of a header in which only these servers vote. */
    private static String voters(String servers) {
        return ",'voters':[[" + servers + "]],'votersTakeEffect':'appended'";
    }

    private static String header(String fields) {
        return HEADER.replace("'version':2", fields.contains("'voters'") ? "'version':3" : "'version':2")
                .replace("INITIAL", fields);
    }

    private static Verdict validate(Rare rare, String events) throws IOException {
        return AnyRaftTest.validate(header(rare.initial), rare.before + events, false);
    }
}
