import ServerProof.Invariant.Tactics
/-! # `Requests.java`: each request is decided once -/
namespace Java
open Jdk Tla Tla.Cluster
variable {E : Heap → Prop} {h : Heap} {self : Unit}

theorem Requests_take.safe {Q id}
    (post : ∀ q ∈ h.Requests.undecided, q.id = id →
      Q q { h with Requests.undecided := h.Requests.undecided.erase q }) :
    Safe (Requests_take self id) E Q h := by
  execute
  skip_loop
  execute
  · exact post _ (nth_mem ‹_›) ‹_›
  · exact ⟨rfl, trivial⟩

variable [Setup] {e : Caller} {k first : Local} {time : Int}

/-- A new request gets a new number. -/
theorem KernelInv.invoke (S : KernelInv e h k) (kind value) (x : Option (Invocation Str))
    (new : ∀ x', x = some x' → ∀ r y, e.requests r = some y → y.id < x'.id)
    (read : ∀ x', x = some x' → kind ≠ Kind.ADMIN ∧
      (kind ≠ .WRITE → x'.command = none ∧ k.known (.read x'.id)))
    (write : kind = .WRITE → ∃ n, x = some ⟨n, some value⟩ ∧ k.undecided n value) :
    KernelInv { e with requests := fun r => if r = h.Requests.lastId + 1 then x else e.requests r }
      { h with
      Requests.lastId := h.Requests.lastId + 1
      Requests.undecided := h.Requests.undecided ++ [⟨h.Requests.lastId + 1, kind, value⟩] } k :=
  have old {r} (le : r ≤ h.Requests.lastId) : r ≠ h.Requests.lastId + 1 := by omega
  have keep {r P} (about : About e.requests h.Requests.lastId r P) :
      About (fun r => if r = h.Requests.lastId + 1 then x else e.requests r)
        (h.Requests.lastId + 1) r P :=
    ⟨Int.le_add_one about.1, fun y is => about.2 y ((if_neg (old about.1)).symm.trans is)⟩
  { S with
    replies := fun r mem => keep (S.replies r mem)
    writeReplies := fun r mem => keep (S.writeReplies r mem)
    writes := fun r mem => keep (S.writes r mem)
    queued := fun r mem => keep (S.queued r mem)
    rounds := fun b batch r mem => keep (S.rounds b batch r mem)
    undecided := forall_mem_snoc (fun r mem => keep (S.undecided r mem))
      ⟨Int.le_refl _, fun y is => read y ((if_pos rfl).symm.trans is)⟩
    fresh := forall_mem_snoc
      (fun q mem is => (S.fresh q mem is).imp fun _ =>
        .imp_left (if_neg (old (S.undecided q mem).1)).trans)
      fun is => (write is).imp fun _ => .imp_left (if_pos rfl).trans
    distinct := List.pairwise_append.2 ⟨S.distinct, by simp,
      fun q mem => List.forall_mem_singleton.2 (old (S.undecided q mem).1)⟩
    unused := fun r (above : h.Requests.lastId + 1 < r) =>
      (if_neg (by omega)).trans (S.unused r (by omega))
    unique := by have := S.unique; clear keep old read write; dsimp only; grind }

/-! ## Public methods -/

variable (S : KernelInv e h k) (run : Rules (idOf e.me) time first k)
include S run

/-- A refused write was undecided, so it is in no log, and can never be appended. -/
theorem Requests_refuse.keeps {n reason leader} :
    Keeps% e time first (Requests_refuse self n reason leader) h := by
  begin_method
  rename Request => q
  have about := S.undecided q ‹_›
  by_cases write : q.kind = .WRITE
  · obtain ⟨x, is, fresh⟩ := S.fresh q ‹_› write
    exact ⟨_, run.refuse x _ 0 fresh, ((S.decide ‹_› is).allow _).reply
      ⟨about.1, fun _ same => by cases is.symm.trans same; exact .inl (.inr rfl)⟩⟩
  · exact ⟨_, run, (S.erase q).reply (about.imp fun _ is => .inr (.inr ⟨rfl, (is.2 write).1⟩))⟩

theorem Requests_abandon.keeps {n reason leader} :
    Keeps% e time first (Requests_abandon self n reason leader) h := by
  begin_method
  rename Request => q
  exact ⟨_, run, (S.erase q).reply ((S.undecided q ‹_›).imp fun _ _ => .inr (.inl rfl))⟩

/-- The policy may complete only requests that are not part of the history. -/
theorem Requests_completeAdmin.keeps {n leader} :
    Keeps% e time first (Requests_completeAdmin self n leader) h := by
  begin_method
  rename Request => q
  subst n
  exact ⟨_, run, (S.erase q).reply ((S.undecided q ‹_›).imp fun _ is => (is.1 ‹_›).elim)⟩
