import Trusted.Core.Bounds
/-! # What Lean proves about the Java core -/
namespace Java
open Jdk

/-- No two entries that are ever applied at one index differ. -/
def Agreement : Prop :=
  ∀ c : Cluster, c.Reachable → ∀ index a b, (index, a) ∈ c.applied → (index, b) ∈ c.applied → a = b

/-- The index of the snapshot data that the caller has received, saves or sends with a call. -/
def Call.dataIndex : Call → Option Int
  | .receive (.snapshot m) => m.snapshot.index
  | .compact index | .snapshotFor _ index | .sendSnapshot _ index => index
  | _ => none

/--
The output suits a state machine at index `delivered`. Entries continue at the next index, or
directly after a snapshot that moves the state machine forward. A snapshot to save or send covers
only delivered entries. Every snapshot has the index of the caller's data.
-/
def Output.InOrder (delivered : Int) (dataIndex : Option Int) : Output → Prop
  | .ready r =>
    match r.snapshot with
    | none => r.committedFrom = delivered + 1
    | some s => dataIndex = s.index ∧ delivered < s.index ∧ r.committedFrom = s.index + 1
  | .compacted s => dataIndex = s.index ∧ s.index ≤ delivered
  | .send (some (.snapshot m)) => dataIndex = m.snapshot.index ∧ m.snapshot.index ≤ delivered
  | .send _ => True

/-- Between restarts, a node delivers entries in order, once each, and skips only by a snapshot. -/
def InOrderDelivery : Prop :=
  ∀ c : Cluster, c.Reachable → ∀ id node (call : Call) output node',
    (c.servers id).node = some node → call.allowed c.network id → call.run node = .ok output node' →
    output.InOrder (c.servers id).delivered call.dataIndex

/-- A proposal appends exactly one entry with its value. A rejected proposal changes nothing. -/
def AppendsOnce : Prop :=
  ∀ value, ∀ call ∈ [Call.propose value, Call.append value], ∀ h h',
    (∀ output, call.run h = .ok output h' →
      h'.Log.entries = h.Log.entries ++ [{ term := h.Raft.currentTerm, value, voters := none }]) ∧
    (call.run h = .error .invalidInput h' → h' = h)

/-- A caller may skip the write if `mustPersist` is false. -/
def MaySkipWrite : Prop :=
  ∀ r h h' disk, Ready_mustPersist r h = .ok false h' → (Output.ready r).persist disk = disk

/-- No run leaves the part of Java that the translation models. -/
def NeverStuck : Prop := ∀ c : Cluster, c.Reachable → c.stuck = false

/-- `Cluster.step` treats an overflow as a crash, unlike the JVM. None occurs within the bounds. -/
def NoOverflow : Prop :=
  (∀ (call : Call) h h', h.inRange → call.inRange → call.run h ≠ .error .overflow h') ∧
  ∀ config (disk : DurableState) h', disk.inRange → restart config disk {} ≠ .error .overflow h'

def Event.callKind : Event → Option Nat
  | .call input => input.ctorIdx
  | _ => none

/--
A core that always throws would satisfy all of the above. So in some run within the bounds, three
voters commit in two terms, remove a voter and commit a value. Two servers apply each of these
entries, and one of them continues from a snapshot. The run makes every kind of call.
-/
def NotVacuous : Prop := ∃ schedule : Schedule,
  let (a, b, c) : Str × Str × Str := ([97], [98], [99])
  let initial : Voters := ⟨[[a, b, c]]⟩
  let last := Cluster.after initial schedule
  (Voters_new initial.sets).run' {} = initial ∧
  Cluster.runsInRange initial {} schedule ∧
  (∀ call : Call, call.ctorIdx ∈ schedule.filterMap (·.2.callKind)) ∧
  last.applied.count (1, { term := 1, value := [], voters := none }) = 2 ∧
  last.applied.count (3, { term := 2, value := [], voters := some ⟨[[b, c]]⟩ }) = 2 ∧
  last.applied.count (4, { term := 2, value := [121], voters := none }) = 2 ∧
  (last.servers c).disk.base = 2 ∧ (last.servers c).delivered = 4

def Claim : Prop :=
  Agreement ∧ InOrderDelivery ∧ AppendsOnce ∧ MaySkipWrite ∧ NeverStuck ∧ NoOverflow ∧ NotVacuous
