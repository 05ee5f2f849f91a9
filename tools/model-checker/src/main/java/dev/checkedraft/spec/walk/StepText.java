package dev.checkedraft.spec.walk;

import dev.checkedraft.spec.evaluation.FailingPart;
import dev.checkedraft.spec.evaluation.Step;
import dev.checkedraft.spec.result.TlaValue;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Describes a step of Cluster.tla in one sentence, in standard Raft terms. */
final class StepText {
    /** A placeholder: {x.f} is the field f of the step's argument x, and {x?a:b} is a if x is TRUE, and otherwise b. */
    private static final Pattern HOLE = Pattern.compile("\\{([\\w.]+)(?:\\?([^:]*):([^}]*))?}");

    private static final Map<String, String> SENTENCES =
            """
            Stand            {i} starts an election{isReleased? for a leadership transfer:}
            Vote             {m.to} votes for {m.from} in term {m.term}{isReleased?, as part of a leadership transfer:}
            Vote/none        {m.to} answers {m.from}'s RequestVote of term {m.term}, and casts no new vote
            CountVote        {m.to} receives {m.from}'s {m.voteGranted?vote:vote rejection} of term {m.term}
            AppendVoters     {i} appends a membership change to {config}
            StepDown         {i} steps down
            SendEntries      {i} sends {j} {isSnapshot?a snapshot:AppendEntries} (previous index {prev}, length {count}, commit index {commit})
            Follow           {m.to} {installs?installs:receives} {m.from}'s {installs?snapshot:AppendEntries} of term {m.term}, with {m.entries} after index {m.prevLogIndex}, and commit index {m.leaderCommit}
            Respond          {r.from} {r.success?acknowledges:rejects} index {index} to {r.to}
            CountEntries     {m.to} receives {m.from}'s {m.success?acknowledgement:rejection} of index {m.matchIndex} in term {m.term}
            Save             {i} fsyncs its log up to index {index}
            Apply            {i} applies its log up to index {index}
            Compact          {i} takes a snapshot at index {index}
            Crash            {i} CRASHES, and restarts with what it has fsynced
            Crash/setting    {i} is set to use asynchronous log writes (a restart that loses nothing)
            LoseDisk         {i} LOSES ITS DISK, and waits to rejoin
            NoteBarrier      {i} notes a rejoin request of {j} (disk loss {number}); its lease promises end at time {until}
            Admit            {i} lets {b.for} rejoin (barrier: index {b.at.index} of term {b.at.term}, time {b.until})
            Rejoin           {m.to} rejoins by installing {m.from}'s snapshot of term {m.term}
            PassTime         {i}'s clock advances by {units}
            PassTime/setting {i} sets the length of its lease promises to {length}
            Ask              {i} sends {j} a heartbeat stamped {stamp}, asking for a lease promise of length {length}
            Confirm          {m.to} confirms {m.from}'s heartbeat of term {m.term}, round {m.round}
            Confirm/promise  {m.to} confirms {m.from}'s heartbeat of term {m.term}, round {m.round}, and promises not to vote for a while
            Confirmed        {m.to} receives {m.from}'s confirmation of term {m.term}, round {m.round}, with a lease promise of length {m.promise}
            BeginRound       {i} begins a ReadIndex round
            Release          {i} gives up its lease for a leadership transfer
            InvokeWrite      a client sends write #{id} of {value}
            AppendWrite      {i} appends write #{w.id}
            RefuseWrite      write #{id} is rejected
            AnswerWrite      {i} tells the client that write #{e.id} is done, at index {e.index}
            InvokeRead       a client sends read #{id}
            ReadByRound      {r.leader} gives read #{id} the read index {r.index}, from ReadIndex round {r.number}
            ReadByLease      {i} gives read #{id} a read index, relying on its lease
            AnswerRead       {i} answers read #{r.id} with its state at index {index}
            """.lines().map(line -> line.split(" +", 2)).collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));

    private StepText() {}

    /** The sentence for a step. If an edited spec has added the action or changed its arguments, just lists the arguments. */
    static String sentence(Step step) {
        Matcher hole = HOLE.matcher(SENTENCES.getOrDefault(step.action() + variant(step), "{.}"));
        StringBuilder text = new StringBuilder();
        while (hole.find()) {
            TlaValue value = new TlaValue.Struct(step.witnesses());
            for (String field : String.valueOf(hole.group(1)).split("\\.", -1)) {
                value = value instanceof TlaValue.Struct record
                        ? record.fields().get(field)
                        : null;
            }
            if (value == null) {
                return FailingPart.equations(step.witnesses());
            }
            Object shown = value instanceof TlaValue.Bool flag ? hole.group(flag.value() ? 2 : 3) : value;
            hole.appendReplacement(text, Matcher.quoteReplacement(String.valueOf(shown)));
        }
        return hole.appendTail(text).toString();
    }

    private static String variant(Step step) {
        return switch (step.action()) {
            case "Vote" -> step.changed().contains("votes") ? "" : "/none";
            case "Crash" -> step.changed().equals(Set.of("isOpened")) ? "/setting" : "";
            case "PassTime" -> step.changed().contains("clock") ? "" : "/setting";
            case "Confirm" -> step.changed().contains("promisedUntil") ? "/promise" : "";
            default -> "";
        };
    }
}
