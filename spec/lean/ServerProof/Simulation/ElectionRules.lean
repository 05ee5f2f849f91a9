import ServerProof.Simulation.LeaderRules
/-! # Each `ElectionRule` of a tracked server is a few moves, or none -/
namespace Tla.Cluster
open App Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Setting] {w w' : World} {l l' : Log} {s s' a a' b n cutoff : Int} {i : ServerId}
  {X : Context} {k k' : Local}

attribute [local simp] Local.Leads in
theorem ElectionRule.takesMoves (rule : ElectionRule i (timeAt X.instant i) k k') :
    TakesMoves X i k k' := by
  begin_rule
  case stepDown =>
    have flushed := stable_flushed N L.disk
    have all (leads : k.Leads) : k.commit ≤ a := by
      have := (may leads).elim flushed (L.own leads).2
      omega
    take_move .becomeFollower i c _ (.inl rfl)
      ((I.commitKnown i (by side)).mono (Int.le_refl _) (by side))
    end_rule { L with
      own := by simp, commit := by simp, handedOut := by dsimp only; omega
      matched := fun h => (L.matched h).imp_left (⟨rfl, ·.2⟩) }
  case adopt =>
    take_move .adoptTerm i u (by side)
    end_rule { L with
      disk := .fenced N may.1 L.disk.2.1, own := by simp [may.2.1.1], commit := by simp [may.2.1.1]
      matched := by simp }
  case endPromise =>
    take_move .endPromise i (by localize; exact fun h => (may h).imp_right (L.known _))
    have := A.clock ▸ (I.clocks i).1
    have := B.lease.2.1
    end_rule { L with promise := by dsimp only; omega }
  case campaign =>
    take_move .stand i (by side) (by side)
    end_rule { L with
      disk := .fenced N may.1 L.disk.2.1, own := by simp, commit := by simp, matched := by simp
      known := L.learn (mem_add.2 (.inr (by side))) }
  case vote =>
    have : ⟨r.from, r⟩ ∈ w.votes := L.known _ sent
    take_move .vote i r (by side) (by side)
    end_rule { L with
      disk := free.elim (fun is => is ▸ L.disk) fun h => .fenced N h.2 L.disk.2.1
      known := L.learn (mem_add.2 (.inr rfl)) }
  case win =>
    have stands := A.role.trans may.2
    take_move .becomeLeader i ⟨stands, (A.quorum I quorum).mono fun j ⟨q, known, named⟩ => by
      have vote : ⟨j, k.term, i, q⟩ ∈ w.votes := L.known _ known
      obtain rfl : q = endOf k.log := named.elim (fun none =>
        ((I.pos.standsOnce _ vote (A.start.trans none)).2 A.term.symm stands).trans (A.last I)) id
      side, noConfig (.inr rfl)⟩
    end_rule L.appended N _ (by omega) (by simp [may.2]) (.inr (settled may.1)) (.inl may.1)
