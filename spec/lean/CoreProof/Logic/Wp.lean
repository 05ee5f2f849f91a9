import Trusted.Core.Jdk
/-!
# Weakest preconditions, with a rule for each kind of statement

A method's lemma holds for any postcondition `Q`, and takes what the method guarantees as a premise:

    theorem Class_method.safe (post : ∀ result, guarantee result → Q result { h with ... }) :
        Safe Class_method E Q h

Read it as: from heap `h`, the method returns such a result, and changes only the listed fields.
-/
namespace Jdk

/-- The two passes over the code. -/
inductive Pass where
  | safety
  | overflow

/-- Whether a pass accepts a failure. `invalid` must hold after `InvalidInputException`. -/
abbrev Pass.Allows (invalid : Prop) (pass : Pass) (why : Failure) : Prop :=
  match why, pass with
  | .invalidInput, _ => invalid
  | .stuck, .safety | .overflow, .overflow => False
  | _, _ => True

def wp (pass : Pass) {σ α : Type} (m : M σ α) (E : σ → Prop) (Q : α → σ → Prop) (h : σ) : Prop :=
  match m h with
  | .ok result h' => Q result h'
  | .error why h' => pass.Allows (E h') why

/-- `Safe m E Q h`: `m` is not stuck. `Q` holds if it returns, and `E` if it rejects its input. -/
scoped notation "Safe" => wp Pass.safety

/-- `Bounded m Q h`: `m` does not overflow. `Q` holds if it returns. -/
scoped notation "Bounded " m:max Q:max h:max => wp Pass.overflow m (fun _ => True) Q h

variable {pass : Pass} {σ : Type} {E : σ → Prop} {h : σ} {α : Type} {Q : α → σ → Prop} {β : Type}

theorem wp.returned {m : M σ α} {result h'} (spec : wp pass m E Q h) (ran : m h = .ok result h') :
    Q result h' := by
  rwa [wp, ran] at spec

theorem wp.failed {m : M σ α} {why h'} (spec : wp pass m E Q h) (ran : m h = .error why h') :
    pass.Allows (E h') why := by
  rwa [wp, ran] at spec

theorem wp.mono {m : M σ α} {E' Q'} (spec : wp pass m E' Q' h) (post : ∀ a h, Q' a h → Q a h)
    (invalid : ∀ h, E' h → E h := by exact fun _ => id) : wp pass m E Q h := by
  unfold wp at *
  generalize m h = outcome at spec
  rcases outcome with _ | ⟨why, _⟩
  · exact post _ _ spec
  · cases why <;> cases pass <;> first | exact invalid _ spec | exact spec

/-! ## Statements -/

theorem wp_pure (a : α) (post : Q a h) : wp pass (pure a) E Q h := post

theorem wp_read (f : σ → α) (post : Q (f h) h) : wp pass (read f) E Q h := post

theorem wp_write {Q : Unit → σ → Prop} (f : σ → σ) (post : Q () (f h)) : wp pass (write f) E Q h :=
  post

theorem wp_throw (why) (allowed : pass.Allows (E h) why) : wp pass (throw why) E Q h := allowed

theorem wp_bind (m : M σ β) (f : β → M σ α)
    (first : wp pass m E (fun b h => wp pass (f b) E Q h) h) : wp pass (m >>= f) E Q h := by
  unfold wp at *
  simp only [bind, EStateM.bind]
  generalize m h = outcome at first
  cases outcome <;> exact first

/-- `yes` and `no` are the condition and its negation, simplified. -/
theorem wp_ite (c : Prop) (_ : Decidable c) (a b : M σ α) (yes no : Prop)
    (isYes : c = yes) (isNo : (¬c) = no)
    (left : yes → wp pass a E Q h) (right : no → wp pass b E Q h) : wp pass (ite c a b) E Q h := by
  subst isYes isNo
  split <;> simp [*]

theorem wp_check (p : Prop) (_ : Decidable p) (a : α) (post : p → Q a h) :
    wp pass (check p a) E Q h := by
  unfold check
  split
  · exact post ‹_›
  · trivial

/-! ## Loops. `vars` are the local variables that the loop assigns. -/

/-- An iteration leaves the loop with `Q`, or continues with `I`. -/
abbrev Iteration (Q I : α → σ → Prop) (step : ForInStep α) (h : σ) : Prop :=
  match step with
  | .done vars => Q vars h
  | .yield vars => I vars h

/-- A `while` loop with invariant `I`. -/
theorem wp_while {vars : α} {body : Unit → α → M σ (ForInStep α)} (I : α → σ → Prop)
    (init : I vars h) (step : ∀ vars h, I vars h → wp pass (body () vars) E (Iteration Q I) h) :
    wp pass (forIn Loop.mk vars body) E Q h := by
  show wp pass (loop _ (2 ^ 64) vars) E Q h
  generalize 2 ^ 64 = fuel
  induction fuel generalizing vars h with
  | zero => trivial
  | succ _ rest =>
    refine wp_bind _ _ ((step vars h init).mono ?_)
    rintro (vars | vars) _ after
    · exact after
    · exact rest after

/-- A counting loop with invariant `I`, which changes the heap only when it exits. -/
theorem wp_loop {vars : α} {body : Unit → α → M σ (ForInStep α)} (I : α → Prop) (init : I vars)
    (step : ∀ vars, I vars →
      wp pass (body () vars) E (Iteration Q fun vars h' => h' = h ∧ I vars) h) :
    wp pass (forIn Loop.mk vars body) E Q h :=
  wp_while (fun vars h' => h' = h ∧ I vars) ⟨rfl, init⟩ fun vars _ ⟨same, holds⟩ =>
    same.symm ▸ step vars holds

variable {list : List β} {vars : α} {body : β → α → M σ (ForInStep α)}

/-- A loop over a list, whose invariant `I` depends on the items that are done. -/
theorem wp_each (I : List β → α → σ → Prop) (init : I [] vars h)
    (step : ∀ done x vars h, x ∈ list ∧ done.length < list.length → I done vars h →
      wp pass (body x vars) E (Iteration Q (I (done ++ [x]))) h)
    (exit : ∀ vars h, I list vars h → Q vars h) : wp pass (forIn list vars body) E Q h := by
  induction list generalizing I vars h with
  | nil => exact exit _ _ init
  | cons x list rest =>
    rw [List.forIn_cons]
    refine wp_bind _ _ ((step [] x vars h (by simp) init).mono ?_)
    rintro (vars | vars) _ after
    · exact after
    · refine rest (fun done => I (x :: done)) after (fun done y vars h next => ?_) exit
      exact step (x :: done) y vars h (by simp [next])

/-- A loop over a list that only reads the heap. This forgets what it computes. -/
theorem wp_each_reading
    (step : ∀ x ∈ list, ∀ vars, wp pass (body x vars) E (Iteration Q fun _ h' => h = h') h)
    (exit : ∀ vars, Q vars h) : wp pass (forIn list vars body) E Q h :=
  wp_each (fun _ _ h' => h = h') rfl (fun _ x vars _ next same => same ▸ step x next.1 vars)
    fun vars _ same => same ▸ exit vars

/-- A loop over a list that writes one field, which `set` replaces, and keeps `I` true of it. -/
theorem wp_each_writing {γ : Type} (set : γ → σ) (I : γ → Prop)
    (init : ∃ field, h = set field ∧ I field)
    (step : ∀ x ∈ list, ∀ vars field, I field → wp pass (body x vars) E
      (Iteration Q fun _ h' => ∃ field, h' = set field ∧ I field) (set field))
    (exit : ∀ vars field, I field → Q vars (set field)) : wp pass (forIn list vars body) E Q h :=
  wp_each (fun _ _ h' => ∃ field, h' = set field ∧ I field) init
    (fun _ x vars _ next ⟨field, same, holds⟩ => same ▸ step x next.1 vars field holds)
    fun vars _ ⟨field, same, holds⟩ => same ▸ exit vars field holds

/-! ## Operations that only one of the passes must justify -/

theorem nonNull.safe {o : Option α} (known : ¬ o = none) (post : ∀ a, o = some a → Q a h) :
    Safe (nonNull o) E Q h := by
  cases o
  · contradiction
  · exact post _ rfl

theorem nonNull.bounded {o : Option α} (post : ∀ a, o = some a → Q a h) :
    Bounded (nonNull o) Q h := by
  cases o
  · trivial
  · exact post _ rfl

variable {Q : Int → σ → Prop} {n : Int}

theorem long.safe (post : Q n h) : Safe (long n) E Q h := by
  unfold long
  split <;> trivial

theorem int.safe (post : Q n h) : Safe (int n) E Q h := by
  unfold int
  split <;> trivial

theorem toIntExact.safe (post : Q n h) : Safe (toIntExact n) E Q h := wp_check _ _ _ fun _ => post

theorem long.bounded (_ : -2 ^ 63 ≤ n ∧ n < 2 ^ 63) (post : Q n h) : Bounded (long n) Q h := by
  rw [long, if_pos (by simp only [wrapLong, Int.bmod_def]; omega)]
  exact post

theorem int.bounded (_ : -2 ^ 31 ≤ n ∧ n < 2 ^ 31) (post : Q n h) : Bounded (int n) Q h := by
  rw [int, if_pos (by simp only [wrapInt, Int.bmod_def]; omega)]
  exact post

theorem toIntExact.bounded (post : n < 2 ^ 31 → Q n h) : Bounded (toIntExact n) Q h :=
  wp_check _ _ _ fun fits => post (by simp only [wrapInt, Int.bmod_def] at fits; omega)

attribute [irreducible] wp
