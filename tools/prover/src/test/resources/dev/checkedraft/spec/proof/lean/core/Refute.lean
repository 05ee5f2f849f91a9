import Trusted.Core.Claim
/-!
# Searches random schedules for a counterexample to the claim

A broken proof shows only that the proof needs a rule. A `Refutation` shows that the claim itself is
false of an edited core, so that no repair of the proof could succeed.
-/
open Java Jdk

structure Refutation where
  property : String
  proof : ¬ Claim

def names : List Str := [[97], [98], [99]]
def initial : Voters := ⟨[names]⟩

structure Run where
  cluster : Cluster
  scheduled : ∃ schedule, cluster = .after initial schedule

theorem Run.reachable (run : Run) : run.cluster.Reachable :=
  let ⟨schedule, is⟩ := run.scheduled
  ⟨[names], initial, {}, schedule, rfl, is⟩

def Run.step (run : Run) (id : Str) (event : Event) : Run where
  cluster := run.cluster.step initial id event
  scheduled :=
    let ⟨schedule, is⟩ := run.scheduled
    ⟨schedule ++ [(id, event)], by simp [is, Cluster.after]⟩

instance {delivered dataIndex} {output : Output} :
    Decidable (output.InOrder delivered dataIndex) := by
  unfold Output.InOrder
  split <;> (try split) <;> infer_instance

def checkAgreement (run : Run) : Except Refutation Unit := do
  let applied := run.cluster.applied
  if wrong : ∃ a ∈ applied, ∃ b ∈ applied, a.1 = b.1 ∧ a.2 ≠ b.2 then
    .error ⟨"Agreement", fun claim =>
      let ⟨a, inA, b, inB, same, differ⟩ := wrong
      differ (claim.1 _ run.reachable a.1 a.2 b.2 inA (same ▸ inB))⟩

def checkDelivery (run : Run) (id : Str) (call : Call) : Except Refutation Unit :=
  match up : (run.cluster.servers id).node with
  | none => .ok ()
  | some node =>
    match ran : call.run node with
    | .error _ _ => .ok ()
    | .ok output _ => do
      if wrong : call.allowed run.cluster.network id ∧
          ¬ output.InOrder (run.cluster.servers id).delivered call.dataIndex then
        .error ⟨"InOrderDelivery", fun claim =>
          wrong.2 (claim.2.1 _ run.reachable _ _ _ _ _ up wrong.1 ran)⟩

abbrev Search := StateT StdGen (Except Refutation)

def below (bound : Nat) : Search Nat := modifyGet (randNat · 0 (bound - 1))

def recipient : Packet → Str
  | .message m => ((Message_to m).run' {}).getD []
  | .snapshot m => m.to

def randomEvent (c : Cluster) : Search (Str × Event) := do
  let (id, peer) := (names[← below 3]!, names[← below 3]!)
  let server := c.servers id
  let choice ← below 40
  if server.node.isNone || choice = 0 then
    return (id, .restart ⟨id, names, 10, 20, 3, 16, 0, initial⟩)
  match choice with
  | 1 | 2 => return (id, .call .startElection)
  | 3 => return (id, .call .stepDown)
  | 4 | 5 | 6 | 7 => return (id, .call (.propose [← below 1000]))
  | 8 | 9 => return (id, .call (.compact (server.delivered + 1 - (← below 3))))
  | 10 | 11 | 12 => return (id, .call (.sendSnapshot peer (server.delivered - (← below 2))))
  | _ =>
    match c.network.reverse[← below (if choice < 18 then 40 else 4)]? with
    | some packet => return (recipient packet, .call (.receive packet))
    | none => return (id, .call .sendHeartbeats)

def search : Search Unit := do
  let mut run : Run := ⟨{}, [], rfl⟩
  for _ in [:300] do
    let (id, event) ← randomEvent run.cluster
    if let .call call := event then checkDelivery run id call
    run := (run.step id event).step id .flush
  checkAgreement run

def main : IO Unit := do
  for seed in [:200] do
    if let .error refutation := search (mkStdGen seed) then
      return ← IO.println s!"{refutation.property} is false, seed {seed}"
  IO.println "no counterexample"
