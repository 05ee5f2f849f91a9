import Trusted.Server.Cluster
import ServerProof.Rules.System
import CoreProof.Shared.Logs
import CoreProof.Shared.Majorities
/-! # Java's servers, entries and voters as values of the cluster proof -/
namespace Java
open Jdk Tla Tla.Cluster
-- The Raft proof, from which `CoreProof.Shared` takes its logs, has the same names.
export Tla.Cluster (Log IsConfig Quorum)
variable [Setup] {voters : Voters}

/-- A server is its position in `names`. One more ID stands for all other names. -/
def position (name : Str) : Fin (Setup.names.length + 1) :=
  ⟨Setup.names.idxOf name, Nat.lt_succ_of_le List.idxOf_le_length⟩

def positions (voters : Voters) : Set (Set (Fin (Setup.names.length + 1))) :=
  .of (voters.sets.map fun set => .of (set.map position))

noncomputable instance : Constants where
  ServerId := Fin (Setup.names.length + 1)
  Other := Option Str
  value := .all fun v => ∃ text, v = .inr (some text)
  noOp := .inr none
  Initial := positions Setup.initial
  Configurations := .all fun c => ∃ voters : Voters, voters.Among Setup.names ∧ c = positions voters
  finite := ⟨List.finRange _, List.mem_finRange, List.nodup_finRange _⟩

def idOf (name : Str) : ServerId := position name
def nameOf (i : ServerId) : Str := Setup.names.getD (Fin.val i) []
def configOf (voters : Voters) :
    Tla.Configuration := .of (voters.sets.map fun set => .of (set.map idOf))

theorem nameOf_idOf {x} (known : x ∈ Setup.names) : nameOf (idOf x) = x := by
  simp [nameOf, idOf, position, List.idxOf_lt_length_of_mem known]

theorem idOf_inj {a b} (known : a ∈ Setup.names) (same : idOf a = idOf b) : a = b := by
  have index : Setup.names.idxOf a = Setup.names.idxOf b := congrArg Fin.val same
  rw [← nameOf_idOf known, same,
    nameOf_idOf (List.idxOf_lt_length_iff.1 (index ▸ List.idxOf_lt_length_of_mem known))]

theorem assumed : Assumed where
  voters config known := by
    obtain ⟨voters, among, rfl⟩ : ∃ voters :
        Voters, voters.Among Setup.names ∧ config = configOf voters :=
      known.elim (⟨_, Setup.valid, ·⟩) id
    have nonempty {α β} {l : List α} {f : α → β} (is : Set.of (l.map f) = .of []) : l = [] :=
      List.eq_nil_iff_forall_not_mem.2 fun x mem =>
        nomatch (is ▸ (List.mem_map_of_mem mem : f x ∈ Set.of (l.map f)) : f x ∈ Set.of [])
    refine ⟨among.1 ∘ nonempty, fun mem => ?_⟩
    obtain ⟨set, mem, is⟩ := List.mem_map.1 mem
    exact (among.2 set mem).1 (nonempty is)
  noValue _ _ := by rintro (⟨_, ⟨⟩⟩ | ⟨⟨⟩⟩)
  majority n _ _ := show n < 2 * n by omega

noncomputable instance : Setting where
  assumed := assumed
  encode c := .inr (some c)
  decode | .inr c => c | .inl _ => none
  decode_encode _ := rfl
  encode_mem c := ⟨c, rfl⟩
  decode_none v h := by obtain ⟨_, _, rfl⟩ | rfl := Classical.not_not.1 h <;> rfl
  noOp := by rintro ⟨_, ⟨⟩⟩
  clocks := ⟨fun t i => Setup.clocks.read t (nameOf i), fun s t _ => Setup.clocks.monotone s t _⟩

/-! ## Quorums -/

theorem cardinality_of {set : List Str} (nodup : set.Nodup) (known : ∀ x ∈ set, x ∈ Setup.names)
    (a : Set ServerId) (p : ServerId → Bool) (is : ∀ j, j ∈ a ↔ p j ∧ j ∈ set.map idOf) :
    Cardinality a = set.countP (p ∘ idOf) := by
  have distinct : (set.map idOf).Nodup :=
    List.pairwise_map.2 (nodup.imp_of_mem fun mem _ ne same => ne (idOf_inj (known _ mem) same))
  rw [Cardinality, ← List.countP_map, List.countP_eq_length_filter, List.countP_eq_length_filter]
  refine congrArg _ ((List.perm_ext_iff_of_nodup (Finite.nodup.filter _) (distinct.filter _)).2
    fun j => ?_).length_eq
  rw [List.mem_filter, List.mem_filter, decide_eq_true_eq, is]
  exact ⟨(·.2.symm), fun h => ⟨Finite.complete j, h.symm⟩⟩

theorem majority_iff (among : voters.Among Setup.names) (servers : Set ServerId) :
    (∀ set ∈ configOf voters, 2 * Cardinality (servers ∩ set) > Cardinality set) ↔
    voters.Majority (idOf · ∈ servers) := by
  refine List.forall_mem_map.trans (forall₂_congr fun set mem => ?_)
  obtain ⟨-, nodup, known⟩ := among.2 set mem
  rw [cardinality_of nodup known (servers ∩ _) (· ∈ servers) (by simp),
    cardinality_of nodup known (.of _) (fun _ => true) (by simp)]
  simp only [Function.comp_def, List.countP_true]
  omega

theorem Voters.Majority.quorum {p S} (majority : voters.Majority p) (among : voters.Among Setup.names)
    (all : ∀ x, p x → S (idOf x)) : Quorum (configOf voters) S :=
  ⟨.all S, (majority_iff among _).2 (majority.mono fun x h => decide_eq_true (all x h)), fun _ => id⟩

theorem close_of {other : Voters} (a : voters.Among Setup.names) (b : other.Among Setup.names)
    (overlap : voters.Valid → other.Valid → voters.Overlap other) :
    Close (configOf voters) (configOf other) := by
  rintro S T ⟨x, qx, inX⟩ ⟨y, qy, inY⟩
  obtain ⟨j, p, q⟩ := overlap ⟨a.1, fun s h => (a.2 s h).2.1⟩ ⟨b.1, fun s h => (b.2 s h).2.1⟩ _ _
    ((majority_iff a x).1 qx) ((majority_iff b y).1 qy)
  exact ⟨_, inX _ (of_decide_eq_true p), inY _ (of_decide_eq_true q)⟩

/-! ## Entries -/

noncomputable def Entry.specValue (e : Entry) : ValueId :=
  match e.voters with
  | some voters => .of (configOf voters)
  | none => .inr e.command

noncomputable instance : Encoding where
  toSpec e := ⟨e.term, e.specValue⟩
  Encodable e := ∀ voters, e.voters = some voters → voters.Among Setup.names ∧ e.value = []
  HasVoters v voters := voters.Among Setup.names ∧ v = .of (configOf voters)
  NoVoters v := ¬ IsConfig v
  initial := .of Initial
  term := rfl
  hasVoters encodable is := ⟨(encodable _ is).1, by rw [Entry.specValue, is]⟩
  noVoters is := by
    rw [Entry.specValue, is]
    rintro ⟨_, _, ⟨⟩⟩

variable {x : LogEntry} {e : Entry} {log : Log} {first : Int}

theorem toSpec_eq : toSpec e = ⟨e.term, e.specValue⟩ := rfl
theorem termAt_eq {n} : termAt log n = termOf log n := rfl

theorem Encodes.command (h : Encodes x e) : decode x.value = e.command := by
  rw [h.1, toSpec_eq, Entry.specValue]
  split
  · exact (if_pos (h.2 _ ‹_›).2).symm
  · rfl

theorem Encodes.noOp (h : Encodes x e) : decode x.value = none ↔ e.value = [] := by
  simp [h.command, Entry.command]

/-! ## The voters of a log -/

/-- The voters at the end of a server's log are the spec's last configuration. -/
theorem InForce.config (inForce : InForce log first (Len log) voters) : voters.Among Setup.names ∧
    RaftMembership!LastConfig log ≤ first ∧ RaftMembership!Config log = configOf voters := by
  obtain ⟨origin, nonneg, before, _, is, plain⟩ := inForce
  obtain ⟨last, greatest⟩ := core_lastConfig log
  have same : RaftMembership!LastConfig log = origin := by
    have : _ → _ → ¬ IsConfig _ := plain (RaftMembership!LastConfig log)
    have := greatest origin
    have : IsConfig _ := ⟨_, ⟨voters, is.1, rfl⟩, is.2.symm⟩
    clear plain greatest is
    grind
  subst same
  exact ⟨is.1, before, congrArg AsConfiguration is.2⟩

theorem InForce.quorum {p S} (inForce : InForce log first (Len log) voters)
    (majority : voters.Majority p) (all : ∀ x, p x → S (idOf x)) :
    Quorum (RaftMembership!Config log) S :=
  inForce.config.2.2 ▸ majority.quorum inForce.config.1 all

theorem InForce.isVoter {x} (inForce : InForce log first (Len log) voters) :
    IsVoter (idOf x) log ↔ ∃ set ∈ voters.sets, x ∈ set := by
  obtain ⟨among, -, is⟩ := inForce.config
  rw [IsVoter, is]
  constructor
  · rintro ⟨_, listed, member⟩
    obtain ⟨set, mem, rfl⟩ := List.mem_map.1 listed
    obtain ⟨y, voter, same⟩ := List.mem_map.1 member
    exact ⟨set, mem, idOf_inj ((among.2 set mem).2.2 y voter) same ▸ voter⟩
  · exact fun ⟨_, mem, voter⟩ => ⟨_, List.mem_map_of_mem mem, List.mem_map_of_mem voter⟩
