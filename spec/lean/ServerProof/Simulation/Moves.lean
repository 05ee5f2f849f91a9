import ServerProof.Simulation.Facts
/-! # Sequences of `ClusterProof`'s moves that one server takes -/
namespace Tla.Cluster
open App Positions World
set_option linter.unusedSectionVars false
variable [Constants] [Setting] {w w' : World} {i : ServerId}

/-- What the world does not record: the true time, the lease settings, and who got each write. -/
structure Context where
  instant : Nat
  duration : ServerId → Int
  owner : Int → ServerId

/-- The world satisfies `ClusterProof`'s invariant, and fits its context. -/
structure Sound (X : Context) (w : World) : Prop where
  inv : Inv w
  time : ∀ j, w.earlier j + w.clock j ≤ timeAt X.instant j
  asks : ∀ c ∈ w.confirms, w.LeadsIn c.from c.term → c.promise ≤ X.duration c.from

/-- The variables of one server. -/
abbrev view (w : World) (j : ServerId) :=
  (w.currentTerm j, w.votedFor j, w.role j, w.log j, w.commitIndex j, w.saved j, w.applied j,
    w.isRejoining j, w.start j, w.promisedTerm j, w.promisedUntil j, w.round j, w.releasedTerm j,
    w.longest j, w.clock j, w.earlier j)

abbrev clients (w : World) := (w.invoked, w.writes, w.reads, w.answers)

/-- What the moves of server `i` leave unchanged. -/
structure Frame (X : Context) (i : ServerId) (w w' : World) : Prop where
  others : ∀ j, j ≠ i → view w' j = view w j
  clients : clients w' = clients w
  pending : ∀ n, X.owner n ≠ i → n ∈ w.pending → n ∈ w'.pending

/-- Moves of server `i` lead to a world with property `P`. -/
structure Can (X : Context) (i : ServerId) (w : World) (P : World → Prop) : Prop where
  run : Sound X w → ∃ w', Sound X w' ∧ Extended w w' ∧ Frame X i w w' ∧ P w'

variable {X : Context} {P Q : World → Prop}

theorem Can.done (h : P w) : Can X i w P :=
  ⟨fun S => ⟨w, S, .refl, ⟨fun _ _ => rfl, rfl, fun _ _ => id⟩, h⟩⟩

theorem Can.sound (h : Sound X w → Can X i w P) : Can X i w P := ⟨fun S => (h S).run S⟩

theorem Can.bind (first : Can X i w P)
    (next : ∀ w', Sound X w' → Extended w w' → P w' → Can X i w' Q) :
    Can X i w Q := by
  refine ⟨fun S => ?_⟩
  obtain ⟨w', S', e, f, p⟩ := first.run S
  obtain ⟨w'', S'', e', f', q⟩ := (next w' S' e p).run S'
  exact ⟨w'', S'', e.trans e', ⟨fun j h => (f'.others j h).trans (f.others j h),
    f'.clients.trans f.clients, fun n h => f'.pending n h ∘ f.pending n h⟩, q⟩

theorem Can.ext (h : Can X i w fun w' => Extended w w' → P w') : Can X i w P :=
  h.bind fun _ _ e p => .done (p e)

theorem Can.move (h : Move w w') (rest : Can X i w' P)
    (others : ∀ j, j ≠ i → view w' j = view w j := by
      intro j other; first | with_reducible rfl | simp only [view, except_other other])
    (same : clients w' = clients w := by rfl)
    (pending : ∀ n, X.owner n ≠ i → n ∈ w.pending → n ∈ w'.pending := by exact fun _ _ h => h)
    (time : w.earlier i + w.clock i ≤ timeAt X.instant i →
      w'.earlier i + w'.clock i ≤ timeAt X.instant i := by exact fun h => h)
    (asks : ∀ c ∈ w'.confirms, c ∈ w.confirms ∨ c.promise ≤ X.duration c.from := by
      exact fun _ => Or.inl) : Can X i w P := by
  refine Can.bind (P := (· = w')) ⟨fun S => ⟨w', ⟨h.inv S.inv, fun j => ?_, fun c member leads => ?_⟩,
    h.ext S.inv, ⟨others, same, pending⟩, rfl⟩⟩ fun _ _ _ is => is ▸ rest
  · by_cases own : j = i
    · exact own ▸ time (S.time i)
    · have := others j own
      simp only [Prod.mk.injEq] at this
      simpa only [this] using S.time j
  · exact (asks c member).elim
      (fun old => S.asks c old (Reads.stillLeads S.inv h (S.inv.confirms c old).1 leads).1) id

/-- Takes one move. -/
macro "take_move " step:term : tactic => `(tactic| (refine Can.move ($step) ?_; try dsimp only))
