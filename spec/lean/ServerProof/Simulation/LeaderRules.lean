import ServerProof.Simulation.Tactics
/-! # Each `LeaderRule` of a tracked server is a few moves, or none -/
namespace Tla.Cluster
open App Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Setting] {w w' : World} {l l' : Log} {s s' a a' b n cutoff : Int} {i : ServerId}
  {X : Context} {k k' : Local}

/-- A leader has appended an entry. -/
theorem Tracked.appended (L : Tracked w i s a k) (N : SaveOrder k) (v)
    (bounds : 0 ≤ a ∧ a ≤ s ∧ 0 ≤ k.commit ∧ k.commit ≤ Len k.log) (role : k.role ≠ "Follower")
    (commit : k.Leads ∨ k.commit ≤ a)
    (safe : k.Fenced ∨ k.Leads ∧ k.dirty = true ∧ IsVoter i (Append k.log ⟨k.term, v⟩)) :
    Tracked w i s a { k with role := "Leader", log := Append k.log ⟨k.term, v⟩ } :=
  have ⟨_, _, _⟩ := L.disk
  { L with
    disk := L.disk.extend N (by grind [SaveOrder]) agree_append
    own := fun _ => by
      have own := L.own
      have := @termAt_append _ _ k.log (t := k.term) (v := v)
      have := N.durable_le_disk
      have := N.disk_le_latest
      simp only [Local.stable] at *
      grind
    commit := fun _ => by
      dsimp only
      rw [termAt_append (by omega), if_pos (by omega)]
      exact commit.elim L.commit .inl
    matched := fun h => (role (L.matched h).1.1).elim }

attribute [local simp] Local.Leads in
theorem LeaderRule.takesMoves (rule : LeaderRule i (timeAt X.instant i) k k') :
    TakesMoves X i k k' := by
  begin_rule
  case write =>
    have plain := noConfig (.inl (Setting.encode_mem c))
    obtain ⟨owner, write⟩ := B.undecided id c fresh
    refine Can.move (.write i (encode c) ⟨0, 0⟩ _ _ ⟨A.role.trans may.1, (plain · |>.elim)⟩
      (plain · |>.elim) (.inr ⟨id, write, A.pending id c fresh, rfl, rfl⟩)) ?_
      (pending := by dsimp only; grind)
    refine Can.endTracked L (by same_variables) fun L => ?_
    have L' := L.appended N _ (by omega) (by simp [may.1]) (.inl may.1) (.inr may)
    rw [← may.1] at L'
    exact { L' with known := L.learn ⟨encode c, mem_add.2 (.inr (by side))⟩ }
  case change =>
    obtain ⟨fenced, leads, after, own⟩ := may
    have := settled fenced
    have has := (A.path I).has t (k := k.commit) (by omega) (by omega)
    have ⟨index, voters⟩ := I.config i
    rw [A.log] at index voters
    take_move .write i (.of config) _ _ _
      ⟨A.role.trans leads, fun _ =>
        ⟨I.appliedInTerm (i := i) (k := k.commit) (A.last I ▸ has) (by side),
        rfl, index ▸ after, voters ▸ close, close_self (.inr valid)⟩⟩
      (by side) (.inl ⟨⟨config, valid, rfl⟩, rfl, rfl⟩)
    refine Can.endTracked L (by same_variables) fun L => ?_
    have L' := L.appended N (.of config) (by omega) (by simp [leads]) (.inl leads) (.inl fenced)
    rwa [← leads] at L'
  case commit =>
    obtain ⟨leads, _, _, own⟩ := may
    take_move .advanceCommit i (fun _ => 0) c (by side) (by
      simp) (.inr <| (A.quorum I quorum).mono fun j =>
      .imp_right fun h =>
        let ⟨n, known, le⟩ := h.resolve_left (by omega)
        A.term ▸ Acked.mono (L.known _ known (by omega)) le)
    end_rule { L with commit := fun _ => .inr own, handedOut := by dsimp only; omega }
  case barrier =>
    take_move .noteBarrier i ⟨j, n, k.now + k.duration, k.term, Len k.log + 1⟩
      ⟨by side, L.known _ sent, by side⟩ (by
        rintro c member rfl term
        have leads : w.LeadsIn c.from c.term := ⟨A.role.trans may, term.symm⟩
        exact Int.add_le_add (A.clock ▸ ((I.confirms c member).2.2 leads).2)
          (B.lease.1 ▸ S.asks c member leads))
    end_rule { L with known := L.learn (mem_add.2 (.inr rfl)) }
  case grant =>
    have noted : b ∈ w.barriers := L.known _ noted
    have term : b.at.term = w.currentTerm i := by side
    have := I.appliedInTerm (k := b.at.index)
      (I.pos.leaderHas (A.role.trans may.1) (I.pos.barrierStarted b noted).2 term) (by side)
    rw [← term] at this
    take_move .admitServer i b ⟨noted, this, by side⟩
    end_rule { L with known := L.learn (mem_add.2 (.inr rfl)) }
