import CoreProof.Shared.Logs
import CoreProof.Logic.Execute
/-! # The methods of `Log.java` read and change the log that its fields represent -/
namespace Java
open Jdk Tla
variable [Constants] [Encoding] {E : Heap → Prop} {h : Heap} {log : Log} {self : Unit}

/-- The heap represents the log. As a macro, it stays the same term when other fields change. -/
macro "HasLog% " h:term:max log:term:max : term =>
  `(Represents $log ($h).Log.snapshot ($h).Log.entries ($h).Log.configuration)

/-! ## Private methods, which run while the invariant is broken -/

theorem Log_lastConfiguration.safe {Q after upTo otherwise}
    (post : ∀ config : Configuration,
      (∀ log, Segment log h.Log.snapshot.index h.Log.entries →
        InForce log otherwise.index after otherwise.voters → 0 ≤ after ∧ after ≤ upTo →
        InForce log config.index upTo config.voters) →
      Q config h) :
    Safe (Log_lastConfiguration self after upTo otherwise) E Q h := by
  execute
  -- There is no membership entry above the loop's index.
  refine wp_loop (fun (_, index) => index ≤ upTo ∧
      ∀ log, Segment log h.Log.snapshot.index h.Log.entries →
        ∀ i, index < i → i ≤ upTo → NoVoters (log i).value)
    ⟨Int.le_refl _, by intros; omega⟩ ?_
  rintro ⟨_, index⟩ ⟨le, plain⟩
  execute
  · refine post _ fun log segment inForce _ => ?_
    have := inForce.le
    exact inForce.move (by omega) fun i _ => plain log segment i (by omega)
  · refine post _ fun log segment _ _ => ?_
    refine (InForce.here (i := index) ?_).move ⟨Int.le_refl _, le⟩ (plain log segment)
    exact (segment.at index (index - h.Log.snapshot.index - 1)).hasVoters ‹_›
  · refine ⟨rfl, by omega, fun log segment i _ _ => ?_⟩
    by_cases index < i
    · exact plain log segment i ‹_› ‹_›
    · exact (segment.at i (index - h.Log.snapshot.index - 1)).noVoters ‹_›

theorem Log_configurationAt.safe {Q index}
    (post : ∀ config : Configuration,
      (∀ log last, SnapshotOf log h.Log.snapshot → Segment log h.Log.snapshot.index h.Log.entries →
        InForce log h.Log.configuration.index last h.Log.configuration.voters →
        h.Log.snapshot.index ≤ index ∧ index ≤ last →
        InForce log config.index index config.voters) →
      Q config h) :
    Safe (Log_configurationAt self index) E Q h := by
  execute
  · exact post _ fun _ _ _ _ inForce _ => inForce.move
  next found =>
    exact post _ fun log _ snapshot segment _ range =>
      found log segment snapshot.voters ⟨snapshot.index.1, range.1⟩

theorem Log_appendAll.safe {Q more}
    (post : ∀ config,
      (∀ log last, Stores log h.Log.snapshot (h.Log.entries ++ more) →
        InForce log h.Log.configuration.index last h.Log.configuration.voters →
        last + size more = Len log → Represents log h.Log.snapshot (h.Log.entries ++ more) config) →
      Q () { h with Log.entries := h.Log.entries ++ more, Log.configuration := config }) :
    Safe (Log_appendAll self more) E Q h := by
  execute
  next found =>
    refine post _ fun log last stores inForce _ => ⟨stores, ?_⟩
    have := stores.bounds
    have := inForce.le
    have := size_append (l := h.Log.entries) (l' := more)
    have := size_nonneg more
    have := size_nonneg h.Log.entries
    exact stores.len ▸ found log stores.segment inForce.move (by omega)

/-- This precedes `Log_lastIndex.safe`, because it calls `lastIndex` in the middle of a change. -/
theorem Log_append.safe {Q} {entry : Entry} (rep : HasLog% h log) (encodable : Encodable entry)
    (post : ∀ log' entries config,
      Spliced log (Len log) [entry] log' → Represents log' h.Log.snapshot entries config →
      Q () { h with Log.entries := entries, Log.configuration := config }) :
    Safe (Log_append self entry) E Q h := by
  have := rep.bounds
  have := rep.voters.le
  obtain ⟨log', spliced⟩ := exists_spliced log (Len log) [entry] (by omega)
    fun k _ (_ : k < 1) => by rwa [show k = 0 by omega]
  have len : Len log' = Len log + 1 := spliced.len
  execute <;> refine post log' _ _ spliced ⟨rep.extend spliced, ?_⟩
  · rw [← (rep.extend spliced).len, len]
    exact .here (i := Len log + 1) (spliced.lastEntry.hasVoters ‹_›)
  · refine (rep.voters.agree spliced.agree).move (by omega) fun i _ _ => ?_
    exact (show Len log + 1 = i by omega) ▸ spliced.lastEntry.noVoters ‹_›

/-! ## Queries -/

theorem Log_lastIndex.safe {Q} (rep : HasLog% h log) (post : Q (Len log) h) :
    Safe (Log_lastIndex self) E Q h := by
  execute
  exact rep.len ▸ post

theorem Log_termAt.safe {Q index} (rep : HasLog% h log)
    (post : ∀ term, index ≤ Len log →
      (index < h.Log.snapshot.index ∧ term = 0) ∨
        (h.Log.snapshot.index ≤ index ∧ term = termOf log index) →
      Q term h) :
    Safe (Log_termAt self index) E Q h := by
  have := rep.bounds
  execute <;> refine post _ (by omega) ?_
  · exact .inr ⟨by omega, rep.segment.termAt _ _⟩
  · subst index
    exact .inr ⟨by omega, rep.snapshot.term⟩
  · omega

theorem Log_lastTerm.safe {Q} (rep : HasLog% h log) (post : Q (termOf log (Len log)) h) :
    Safe (Log_lastTerm self) E Q h := by
  have := rep.bounds
  execute
  next term _ _ => rwa [show term = termOf log (Len log) by omega]

theorem Log_hasTerm.safe {Q index term} (rep : HasLog% h log)
    (yes : HasTerm log h.Log.snapshot.index index term → Q true h)
    (no : ¬ HasTerm log h.Log.snapshot.index index term → Q false h) :
    Safe (Log_hasTerm self index term) E Q h := by
  have post (b : Bool) (_ : b ↔ HasTerm log h.Log.snapshot.index index term) : Q b h := by
    cases b <;> simp_all
  execute <;> apply post <;> simp [HasTerm] <;> omega

theorem Log_slice.safe {Q first last} (rep : HasLog% h log)
    (post : ∀ entries, Segment log (first - 1) entries →
      h.Log.snapshot.index < first ∧ first - 1 + size entries = max (first - 1) last ∧
        first - 1 + size entries ≤ Len log →
      Q entries h) :
    Safe (Log_slice self first last) E Q h := by
  have := rep.bounds
  execute
  · exact post _ (.one (rep.segment.at _ _)) (by rw [size_one]; omega)
  · exact post _ .nil (by rw [size_nil]; omega)
  · exact post _ rep.segment.part (by rw [size_part] <;> omega)

theorem Log_snapshotAt.safe {Q index} (rep : HasLog% h log)
    (post : ∀ term voters, (h.Log.snapshot.index ≤ index → SnapshotOf log ⟨index, term, voters⟩) →
      Q ⟨index, term, voters⟩ h) :
    Safe (Log_snapshotAt self index) E Q h := by
  have := rep.bounds
  execute
  refine post _ _ fun _ => ?_
  rename ∀ log last, SnapshotOf log _ → _ => found
  have inForce := found log _ rep.snapshot rep.segment rep.voters (by omega)
  constructor <;> dsimp only
  · omega
  · omega
  · exact inForce.move ⟨inForce.le, Int.le_refl _⟩

/-- This check only reads the log. -/
theorem InputChecks_checkAcknowledgement.safe {Q m} (rep : HasLog% h log) (invalid : E h)
    (post : Q () h) : Safe (InputChecks_checkAcknowledgement self m) E Q h := by
  execute <;> assumption

/-! ## Truncation and compaction -/

theorem Log_replaceFrom.safe {Q first more} (rep : HasLog% h log)
    (encodable : ∀ k, 0 ≤ k → k < size more → Encodable (nth more k))
    (post : ∀ log' entries config, 0 < first →
      Spliced log (first - 1) more log' → Represents log' h.Log.snapshot entries config →
      Q () { h with Log.entries := entries, Log.configuration := config }) :
    Safe (Log_replaceFrom self first more) E Q h := by
  have := rep.bounds
  execute
  · exact encodable 0 (by omega) (by omega)
  next spliced rep' =>
    -- The fast path appends a single entry.
    refine post _ _ _ (by omega) ?_ rep'
    obtain ⟨e, rfl⟩ := List.length_eq_one_iff.1 (Int.ofNat_inj.1 ‹size more = 1›)
    rwa [show first - 1 = Len log by omega]
  all_goals
    rename_i truncated _ appended
    obtain ⟨log', spliced⟩ := exists_spliced log (first - 1) more (by omega) encodable
    have empty : part h.Log.entries (size h.Log.entries) (size h.Log.entries) = [] := by simp [part]
    rw [empty, List.append_nil] at truncated appended ⊢
    have inForce := truncated log _ rep.snapshot rep.segment.part rep.voters (by omega)
    exact post log' _ _ (by omega) spliced
      (appended log' _ (rep.splice spliced) (inForce.agree spliced.agree) spliced.len.symm)

/-- Compaction keeps the log. A snapshot whose last entry the log lacks replaces it. -/
theorem Log_beginAfter.safe {Q s} (rep : HasLog% h log)
    (post : ∀ entries config,
      (∀ log', SnapshotOf log' s →
        log' = log ∨ (¬ HasTerm log h.Log.snapshot.index s.index s.term ∧ Len log' = s.index) →
        Represents log' s entries config) →
      Q () { h with Log := ⟨entries, s, config⟩ }) :
    Safe (Log_beginAfter self s) E Q h := by
  execute
  all_goals
    rename_i appended
    refine post _ _ ?_
    rintro log' snapshot (rfl | ⟨_, len⟩) <;> have range := snapshot.index
  · rename Segment _ _ _ => rest
    exact appended _ _ ⟨snapshot, by simp; omega, by simpa using rest⟩ snapshot.voters (by omega)
  · contradiction
  · exact absurd (.inr ⟨range.2, snapshot.term.symm⟩) ‹¬ HasTerm ..›
  · exact appended _ _ ⟨snapshot, by simpa, .nil⟩ snapshot.voters (by simp [len])
