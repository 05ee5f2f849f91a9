import ServerProof.Simulation.Tactics
/-! # Each `ReadRule` of a tracked server is a few moves, or none -/
namespace Tla.Cluster
open App Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Setting] {w w' : World} {l l' : Log} {s s' a a' b n cutoff : Int} {i : ServerId}
  {X : Context} {k k' : Local}

theorem ReadRule.takesMoves (rule : ReadRule i (timeAt X.instant i) k k') :
    TakesMoves X i k k' := by
  begin_rule
  case clock =>
    have := L.promise
    have := B.lease.2.1
    have := A.clock ▸ (I.clocks i).1
    refine Can.move (.passTime i now p (by side)) ?_ (time := by side)
    end_rule { L with
      disk := may.2.2.2.2.elim (fun is => is ▸ L.disk) fun h => .fenced N h L.disk.2.1
      promise := by dsimp only; omega }
  case ask =>
    have ⟨_, _, _⟩ := B.lease
    refine Can.move (.ask ⟨i, j, k.term, k.round, k.now, k.duration⟩ (by side)) ?_
      (asks := by dsimp only; grind)
    end_rule { L with known := L.learn (mem_add.2 (.inr rfl)) }
  case confirm =>
    have sent : c ∈ w.confirms := L.known _ sent
    have := (I.confirms c sent).2.1
    have := A.longest ▸ (I.clocks i).2.1
    have := L.promise
    take_move .confirm i c n ⟨sent, by side⟩
    end_rule { L with
      promise := by dsimp only; omega
      known := L.learn ⟨sent, by omega, _, _, mem_add.2 (.inr rfl),
        fun _ => ⟨X.instant, by side, S.time _⟩⟩ }
  case beginRound =>
    have := A.latest I L released.2.1 may
    take_move .beginRound i (min k.commit k.durableCommit) (by side)
    end_rule { L with
      rounds := fun u number n id h => h.elim (L.rounds u number n id) fun ⟨_, _, _, known⟩ =>
        ⟨_, mem_add.2 (.inr rfl), L.known _ known, rfl, by side, by side, by dsimp only; omega,
          I.reads id (L.known _ known)⟩ }
  case release =>
    take_move .release i (by side)
    end_rule { L with known := L.learn (mem_add.2 (.inr A.term.symm)) }
