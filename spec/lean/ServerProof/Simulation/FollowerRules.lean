import ServerProof.Simulation.Tactics
/-! # Each `FollowerRule` of a tracked server is a few moves, or none -/
namespace Tla.Cluster
open App Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Setting] {w w' : World} {l l' : Log} {s s' a a' b n cutoff : Int} {i : ServerId}
  {X : Context} {k k' : Local}

/-- A follower that lacks an entry of the leader's log `l` may take its prefix `l'`. -/
theorem SameVars.replace (A : SameVars w i s a k) (I : Inv w) (L : Tracked w i s a k) {q}
    (path : Path w.tree q l)
    (term : q.term = k.term) (follows : k.role = "Follower") (part : Agree l l' (Len l'))
    (lacks : ¬ HasAt k.log n (termAt l n)) (range : 0 ≤ n ∧ n ≤ Len l') :
    k.handedOut < n ∧ ¬ w.tree.has (endOf k.log) ⟨termAt l (Len l'), Len l'⟩ ∧ (0 < k.matched →
      ∃ e, InTerm w.tree k.term e ∧ e.index = k.matched ∧ w.tree.has (endOf l') e) := by
  have t := I.pos.tree
  have := part.left
  have has := path.has t (len_nonneg l') part.left
  have lacks (h : w.tree.has (endOf k.log) ⟨termAt l n, n⟩) := lacks ((A.path I).pos t h).2
  have new (h) := lacks (t.trans h (t.linear has (path.has t range.1 (by omega)) range.2))
  refine ⟨Int.not_le.1 fun le => lacks (A.fits I L path term follows (by omega) (.inl le)), new,
    fun pos => (L.matched pos).2.imp fun e ⟨inTerm, index, old⟩ => ⟨inTerm, index, ?_⟩⟩
  rw [endOf, ← (path.prefix t has rfl fun x a b => (part.same x a b).symm).last t]
  exact (inTerm.total ⟨q, term, has⟩ t).resolve_left (new <| t.trans old ·)

attribute [local simp] Local.Leads in
theorem FollowerRule.takesMoves (rule : FollowerRule i (timeAt X.instant i) k k') :
    TakesMoves X i k k' := by
  begin_rule
  case store =>
    obtain ⟨⟨q, path, term⟩, -⟩ := L.known _ sent
    obtain ⟨pos, _, le, dirty, truncates⟩ := may
    have part : Agree l l' (Len l') := ⟨le, Int.le_refl _, fun x low high =>
      if early : x ≤ n then (path.agree (A.path I) t (path.has t pos (by omega))
        (A.fits I L path term follows.1 (by omega) fits) x low early).trans (old.same x low early)
      else (new x (by omega) high).symm⟩
    clear new
    obtain ⟨_, differs, matched⟩ := A.replace I L path term follows.1 part lacks (by omega)
    have has := path.has t (len_nonneg l') le
    take_move I.follow i _ l' (if n < Len k.log then Len l' else k.stable) a k.commit ⟨q, term, has⟩
      (path.prefix t has rfl fun x a b => (part.same x a b).symm) (t.refl (t.le has).2.1) (by side)
      (.inr ⟨rfl, A.last I ▸ differs⟩) (by side) (.inl A.applied.symm) (.inl A.commit.symm)
    refine .done fun e => ⟨if n < Len k.log then Len l' else k.stable, a, Int.le_refl _,
      by same_variables, ?_⟩
    exact { L.ext e with
      disk := by
        split
        · exact .fenced N (truncates ‹_›) (Int.le_refl _)
        · exact L.disk.extend N dirty ((show n = Len k.log by have := old.left; omega) ▸ old)
      own := by simp [follows.1], commit := by simp [follows.1]
      matched := fun h => ⟨follows, matched h⟩ }
  case install =>
    obtain ⟨⟨q, path, term⟩, -⟩ := L.known _ sent
    obtain ⟨pos, chosen, reaches⟩ : 1 ≤ Len l' ∧ Len l' ≤ Len w.chosen ∧ _ := L.known _ done
    have has := path.has t (len_nonneg l') part.left
    have path' := path.prefix t has rfl fun x a b => (part.same x a b).symm
    have own := t.refl path'.written
    have inTerm : InTerm w.tree u _ := ⟨q, term, has⟩
    have knows := I.pos.reached (k' := Len l') reaches inTerm (by dsimp only; omega)
    refine Can.bind (P := fun w' => (a ≤ Len l' ∧ k.handedOut ≤ Len l') ∧
      SameVars w' i (Len l') (Len l') { k with rejoining := false, term := u, vote := v, log := l' } ∧
      (0 < k.matched → ∃ e, InTerm w'.tree u e ∧ e.index = k.matched ∧ w'.tree.has (endOf l') e)) ?_ ?_
    · obtain ⟨active, rfl, rfl⟩ | ⟨rejoins, rfl, b, admitted, _, _, late⟩ := member
      · obtain ⟨_, differs, matched⟩ := A.replace I L path term may.2 part lacks (by omega)
        have := (I.pos.knownStays (A.knows I) inTerm differs).le t
        take_move I.follow i _ l' (Len l') (Len l') k.commit inTerm path' own (by side)
          (.inr ⟨rfl, A.last I ▸ differs⟩) (.inl rfl) (.inr ⟨knows, chosen⟩) (.inl A.commit.symm)
        exact .done ⟨⟨this.2, by omega⟩, by same_variables, matched⟩
      · replace admitted : b ∈ w.admits := L.known _ admitted
        obtain ⟨noted, committed, -⟩ := I.admits b admitted
        have wiped : (endOf k.log).index = 0 := A.last I ▸ I.wiped i (A.rejoining.trans rejoins)
        dsimp only at wiped
        have after := t.ordered <| t.longerHas (I.pos.doneTotal (knows.done t own (Int.le_refl _))
          ⟨_, committed, Int.le_refl _, t.refl (I.pos.committed _ committed)⟩) late
        take_move .rejoin i b u _ l' (Len l') k.commit
          ⟨noted, ‹_›, by side, by side, committed, path'.written, after, inTerm.le t⟩ admitted
          ⟨path', knows, knows.mono (Int.le_refl _) (by omega), Int.le_refl _, Int.le_refl _, chosen⟩
        exact .done ⟨by omega, by same_variables, fun h => by
          cases rejoins.symm.trans (L.matched h).1.2⟩
    rintro w' - e ⟨le, A, matched⟩
    have L := L.raise e le.1
    have good : ValidState w' _ := L.known _ state
    clear member
    exact .done fun _ => ⟨_, _, le.1, { A with applied := A.applied }, { L with
      disk := .fenced N may.1 (Int.le_refl _), own := by simp [may.2], commit := by simp [may.2]
      handedOut := by dsimp only; omega
      empty := nofun
      snapshots := ⟨⟨Int.le_refl _, ⟨good.2.1, by dsimp only; omega⟩, by rintro _ ⟨⟩; exact good⟩,
        L.snapshots.2⟩
      pendingRestore := by rintro _ ⟨⟩; exact ⟨good, by dsimp only; omega⟩
      matched := fun h => ⟨⟨may.2, rfl⟩, matched h⟩ }⟩
  case accept =>
    obtain ⟨⟨q, path, term⟩, reaches⟩ := L.known _ sent
    have inTerm : InTerm w.tree k.term _ := ⟨q, term, path.has t may.1 may.2⟩
    have has := A.fits I L path term follows.1 may fits
    take_move I.follow i _ k.log k.stable a (max k.commit (min c n)) inTerm (A.path I) has (by side)
      (.inl (A.last I).symm) (by side) (.inl A.applied.symm)
      (if _ : min c n ≤ k.commit then .inl (by side)
        else .inr (I.pos.reached reaches inTerm (by dsimp only; omega)))
    end_rule { L with
      commit := by simp [follows.1], handedOut := by dsimp only; omega
      matched := by
        dsimp only
        rw [Int.max_def]
        split
        · exact fun _ => ⟨follows, _, inTerm, rfl, has⟩
        · exact L.matched }
  case ack =>
    by_cases pos : 0 < n
    case neg => no_move { L with known := L.learn (f := .ack ..) (pos · |>.elim) }
    obtain ⟨follows, e, inTerm, _, has⟩ := L.matched (by omega)
    have stable : k.stable = k.durableIndex := if_pos may.1
    take_move .ack i n (by side) fun p ⟨written, term, _⟩ => A.last I ▸ t.ordered (t.trans has
      (t.longerHas (inTerm.total ⟨p, term.trans A.term, t.refl written⟩ t) (by omega)))
    obtain ⟨q, own, reaches⟩ := inTerm
    have := t.le reaches
    end_rule { L with
      known := L.learn (f := .ack ..) fun _ =>
        ⟨⟨q, this.1, own, by omega⟩, fun _ h => .inr ⟨rfl, A.term ▸ h⟩⟩ }
