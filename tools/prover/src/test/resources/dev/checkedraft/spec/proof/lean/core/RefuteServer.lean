import ServerProof.Script
/-! # Evaluates runs of the trusted cluster, and prints how they contradict `ServerClaim` -/
namespace Java.Witness
open Jdk

/-- The leader's first request is the write of x. A client gets its answer. -/
def writeX (id : Str) (replication : Script) : Script := List.flatten [
  events id [.invoke (.write x), .policy (.Writes_append 1 0)], save id, replication,
  policy id [.Writes_completeCommitted], work id 30, events id [.respond 0]]

/-- Each run begins after a is elected. -/
def runs : List (List Script) := [
  -- c has applied nothing, and tries to serve a lease read.
  [writeX a (replicate a 0 2), readIndex a,
    events a [.invoke .read], policy a [.Reads_tryLease 3], events c [.serve 2]],
  -- a gives up on a write that no other server has.
  [writeX a (policy a [.Writes_abandonUpTo 0 .TIMEOUT none])],
  -- b acknowledges, crashes before its write is durable, and elects c.
  [writeX a (policy a [.Leading_sendEntries b 0 2 0 0] ++ receive b ++
      policy b [.Following_acknowledge] ++ receive a),
    start b, events b [.wait], policy c [.Votes_campaign none [b], .Votes_campaign none [b]], elect c,
    replicate c 0 1, events c [.invoke .admin], readIndex c, work c 30, events c [.respond 0]],
  -- The lease of a expires, c is elected and writes, and a tries a lease read.
  [policy a [.Leading_sendEntries c 0 1 0 0], receive c, replicate a 0 1,
    events a [.invoke .admin], readIndex a, events a [.wait],
    policy c [.Votes_campaign none [b]], elect c, writeX c (replicate c 1 3),
    events a [.invoke .read], policy a [.Reads_tryLease 3], work a 30, events a [.respond 1]],
  -- a tries to delete its snapshot while the write that replaces it is in flight.
  [writeX a (replicate a 0 2), events a [.createFile x, .addSnapshot 2 x, .compact 2 x], save a,
    events a [.compact 2 none, .takeWrite false, .deleteSnapshot x]],
  -- a steps down, and compacts its log.
  [writeX a (replicate a 0 2), policy a [.Leading_stepDown],
    events a [.createFile x, .addSnapshot 2 x, .compact 2 x], save a],
  -- a compacts its log twice.
  [writeX a (replicate a 0 2), events a [.compact 1 none, .compact 2 none, .takeWrite false]]]

/--
In a linearization, a write's result ends with its command, and each result extends those that were
returned before its operation began.
-/
def historyViolations (trace : App.Trace Str) : List String := Id.run do
  let mut found := []
  for operation in trace.filterMap (·.getLeft?) do
    for response in trace.filterMap (·.getRight?.filter (·.id = operation.id)) do
      let some result := response.result | continue
      if operation.command.any (result.getLast? != some ·) then
        found := "a done write is not applied" :: found
      let earlier := (trace.take operation.id.toNat).filterMap (·.getRight?.bind (·.result))
      unless earlier.all (·.isPrefixOf result) do
        found := "a read is stale" :: found
  return found

set_option synthInstance.maxSize 1000 in
instance (write : DiskWrite) : Decidable write.Readable := by unfold DiskWrite.Readable; infer_instance

def violations (t : Transition) : List String :=
  let server := t.after.servers t.id
  let restarted := (t.after.step t.id (.start config leases {})).servers t.id
  let expect (claim : Bool) (violation : String) := if claim then [] else [violation]
  historyViolations t.after.trace ++
    expect (server.disk.snapshot.name.all (· ∈ server.files)) "a disk's snapshot is deleted" ++
    expect (server.writing.all (·.Readable)) "a write is unreadable" ++
    expect (!t.after.MayRestart t.id config leases {} || restarted.kernel.isSome) "a server cannot restart"

#eval IO.println <| List.eraseDups <| runs.flatMap fun run =>
  let elected := [start a, start b, start c, policy a [.Votes_campaign none [b]], elect a]
  (play {} (elected ++ run).flatten).flatMap violations
