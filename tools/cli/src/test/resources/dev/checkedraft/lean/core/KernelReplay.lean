/-!
# Replays runs of the JVM on the translated safety kernel

Each argument is a file from `RandomKernelRun`: the keys of all maps, and then one call per line
with what the JVM observed after it. The test appends `main`, with the table of methods.
-/

/-- A reference to an object, or the result of a void method. -/
instance : ToJson Unit := ⟨fun _ => .null⟩
instance : FromJson Unit := ⟨fun _ => pure ()⟩

deriving instance FromJson, ToJson for Confirm, ConfirmResponse, BodyLastEntry, BodyVote,
  BodyVoteResponse, BodyAppend, BodyAppendResponse, BodyInstall, BodyUseSnapshot, BodyHasSnapshot,
  BodyRejoin, BodyAdmit, BodyPreVote, BodyPreVoteResponse, BodyTimeoutNow, BodyConfirm,
  BodyConfirmResponse, Body, Reason, StoredSnapshot, Change, DiskWrite
deriving instance ToJson for Outcome, Reply, Restore, Effects, Admission, Heard, Known, Kind,
  Request, Appended, Round, Batch, Admissions_Fields, Disk_Fields, Following_Fields, Guard_Fields,
  Journal_Fields, Leading_Fields, LeaseClock_Fields, Node_Fields, Outbox_Fields, Reads_Fields,
  Requests_Fields, SnapshotStore_Fields, Votes_Fields, Writes_Fields

def observeKernel (keys : List Str) (h : Heap) : Json :=
  let withMap {α : Type} [ToJson α] (fields : Json) (name : String) (map : Str → Option α) :=
    fields.setObjVal! name (toJson (keys.map map))
  .mkObj [
    ("core", observeNode h),
    ("Admissions", withMap (toJson h.Admissions) "begun" (h.mapsAdmission.cells h.Admissions.begun)),
    ("Disk", toJson h.Disk),
    ("Following", toJson h.Following),
    ("Guard", withMap (toJson h.Guard) "heard" (h.mapsHeard.cells h.Guard.heard)),
    ("Journal", toJson h.Journal),
    ("Leading", toJson h.Leading),
    ("LeaseClock", toJson h.LeaseClock),
    ("Node", toJson h.Node),
    ("Outbox", toJson h.Outbox),
    ("Reads", toJson h.Reads),
    ("Requests", toJson h.Requests),
    ("SnapshotStore",
      withMap (toJson h.SnapshotStore) "known" (h.mapsKnown.cells h.SnapshotStore.known)),
    ("Votes", toJson h.Votes),
    ("Writes", toJson h.Writes)]

/-- Decodes a method's arguments, and returns the call. -/
abbrev Method := List Json → Except String (Java.M Json)

class Callable (α : Type) where
  call : α → Method
instance {α : Type} [ToJson α] : Callable (Java.M α) := ⟨fun body _ => pure (toJson <$> body)⟩
instance : Callable PolicyCall := ⟨fun call => Callable.call call.run⟩
instance {α β : Type} [FromJson α] [Callable β] : Callable (α → β) where
  call f
    | [] => .error "too few arguments"
    | first :: rest => do Callable.call (f (← fromJson? first)) rest

@[noinline] def apiMethod {α : Type} [Callable α] (method : α) : Method := Callable.call method

/-- Runs the theorem's `PolicyCall`. That ignores the result, which comes from the method itself. -/
@[noinline] def policyMethod {α β : Type} [Callable α] [Callable β] (method : α) (call : β) : Method :=
  fun arguments => do
    let direct ← Callable.call method arguments
    let modeled ← Callable.call call arguments
    pure do
      let result ← Jdk.read (outcome direct)
      let _ ← modeled
      pure result

def replay (methods : List (String × Method)) (lines : Array String) : Except String Unit := do
  let keys : List Str ← fromJson? (← Json.parse lines[0]!)
  let mut heaps : List (Str × Heap) := []
  for k in [1:lines.size] do
    let line ← Json.parse lines[k]!
    let id ← line.getObjValAs? Str "id"
    let name ← line.getObjValAs? String "method"
    let isStart := name == "Kernel_new"
    let some method := if isStart then some (apiMethod Kernel_new) else methods.lookup name
      | .error s!"no method {name}"
    let call ← method (← line.getObjValAs? (List Json) "arguments")
    let heap : Heap := if isStart then {} else (heaps.lookup id).getD {}
    let before := { heap with clock := some (← line.getObjValAs? Int "now") }
    let after := match call before with
      | .ok _ h => some h
      | .error _ h => if isStart then none else some h
    heaps := (id, after.getD {}) :: heaps.filter (·.1 != id)
    compareLine k line <|
      .mkObj [("outcome", outcome call before), ("state", toJson (after.map (observeKernel keys)))]
