import ServerProof.Invariant.Heap
/-! # Small changes that keep the kernel's invariant, and its consequences -/
namespace Java
open Jdk Tla Tla.Cluster App
variable [Setup] {e : Caller} {h : Heap} {k : Local} {K : Fact → Prop}

theorem FieldsInv.mono (S : FieldsInv e h k) (more : ∀ {f}, k.known f → K f) :
    FieldsInv e h { k with known := K } :=
  { S with
    heard := fun x last is => (S.heard x last is).imp
      (.imp_right (.imp fun _ => .imp fun _ => .imp_left more))
      (.imp_right (.imp fun _ => .imp fun _ => .imp_left more))
    rejoinId := fun x is => (S.rejoinId x is).imp_right fun h pos => (h pos).imp fun _ =>
      .imp fun _ => more
    admissions := fun x a is => more (S.admissions x a is)
    knownStates := fun x a is => more (S.knownStates x a is)
    released := more ∘ S.released
    confirmation := fun m is => (S.confirmation m is).mono more
    packets := fun b mem => (S.packets b mem).mono more
    undecided := fun q mem => (S.undecided q mem).imp fun _ => .imp_right fun h is =>
      (h is).imp_right more
    writes := fun q mem => (S.writes q mem).imp fun _ => .imp_right more
    queued := fun q mem => (S.queued q mem).imp fun _ => .imp_right more }

theorem KernelInv.mono (S : KernelInv e h k) (more : ∀ {f}, k.known f → K f) :
    KernelInv e h { k with known := K } :=
  ⟨⟨{ S.toCoreInv with counted := S.counted.mono more }, S.toFieldsInv.mono more, S.gated,
    S.handedOut⟩, S.caughtUp⟩

theorem KernelInv.learn (S : KernelInv e h k) (f) : KernelInv e h { k with known := k.learn f } :=
  S.mono .inl

theorem KernelInv.allow (S : KernelInv e h k) (P : Answer Str → Prop) :
    KernelInv e h { k with answers := fun a => k.answers a ∨ P a } :=
  { S with
    replies := fun r mem => (S.replies r mem).imp fun _ => .imp_left .inl
    writeReplies := fun r mem => (S.writeReplies r mem).imp fun _ => .inl }

theorem KernelInv.send (S : KernelInv e h k) {b} (genuine : Genuine k.known b) :
    KernelInv e { h with Outbox.packets := h.Outbox.packets ++ [b] } k :=
  { S with packets := forall_mem_snoc S.packets genuine }

theorem KernelInv.reply (S : KernelInv e h k) {r : Reply}
    (right : About e.requests h.Requests.lastId r.request fun x =>
    k.answers (r.answer x) ∨ (r.answer x).SaysNothing) :
    KernelInv e { h with Outbox.replies := h.Outbox.replies ++ [r] } k :=
  { S with replies := forall_mem_snoc S.replies right }

theorem KernelInv.erase (S : KernelInv e h k) (q) :
    KernelInv e { h with Requests.undecided := h.Requests.undecided.erase q } k :=
  { S with
    distinct := S.distinct.erase _
    undecided := fun x mem => S.undecided x (List.mem_of_mem_erase mem)
    fresh := fun x mem => S.fresh x (List.mem_of_mem_erase mem) }

/-- No other request is for the same write. -/
theorem KernelInv.decide (S : KernelInv e h k) {q n c} (mem : q ∈ h.Requests.undecided)
    (is : e.requests q.id = some ⟨n, c⟩) :
    KernelInv e { h with Requests.undecided := h.Requests.undecided.erase q }
      { k with undecided := fun x c => k.undecided x c ∧ x ≠ n } :=
  { S.erase q with
    fresh := fun x other kind => ((S.erase q).fresh x other kind).imp fun _ old =>
      ⟨old.1, old.2, fun same => List.rel_of_pairwise_cons
        (S.distinct.perm (List.perm_cons_erase mem) Ne.symm) other
          (S.unique _ _ _ _ is old.1 same.symm)⟩ }

theorem WeakInv.isOpen (S : WeakInv e h k) (isOpen : IsOpen h.Disk) : k.Open := by
  have := S.gated.2.1
  have := S.gate
  have := isOpen.1
  show _ ≤ _
  omega

theorem FieldsInv.member (S : FieldsInv e h k) (is : h.Node.rejoinId = none) :
    k.rejoining = false := by
  rw [S.rejoining, is]; rfl

theorem KernelInv.leader (S : KernelInv e h k) (leads : label h.Raft.role = "Leader") :
    k.rejoining = false :=
  Bool.eq_false_iff.2 fun is => by simpa [S.role, leads] using (S.wiped is).1

theorem KernelInv.fence (S : KernelInv e h k) : KernelInv e { h with
    Disk.fenceNumber := if h.Disk.isDirty then h.Disk.issuedNumber + 1 else h.Disk.issuedNumber } k :=
  { S with
    gated := ⟨S.gated.1, Int.le_trans S.gated.2.1 S.gated.2.2, Int.le_refl _⟩
    caughtUp := fun isOpen => S.caughtUp ⟨Int.le_trans S.gated.2.2 isOpen.1, isOpen.2⟩ }

theorem GateInv.dirty {d dirty fence} (gated : GateInv d dirty fence) :
    GateInv { d with isDirty := true } dirty fence := by
  unfold GateInv at *
  grind

theorem KernelInv.createFile (S : KernelInv e h k) (name) :
    KernelInv { e with files := name :: e.files } h k :=
  { S with
    knownFiles := fun x a is => .tail _ (S.knownFiles x a is)
    snapshotFile := fun x is => .tail _ (S.snapshotFile x is)
    restoreFile := fun r is => .tail _ (S.restoreFile r is)
    pendingFile := fun r is => .tail _ (S.pendingFile r is) }

omit [Setup] in
theorem HasFile.delete {files needed name} (has : HasFile files needed) (other : needed ≠ some name) :
    HasFile (files.filter (· ≠ name)) needed := fun x is =>
  List.mem_filter.2 ⟨has x is, decide_eq_true fun same => other (same ▸ is)⟩
