import Proof.Actions
/-!
# Each action is a sequence of moves

This file ties a `World` to the variables of the specs. It has the conjuncts of `RaftInduction.tla`
on volatile state and on messages.
-/
namespace Tla
open World
set_option linter.unusedSectionVars false
variable [Constants] [Quorums] {w w' : World} {i j : ServerId} {m : Message} {n n' : Node}
  {new : Set Message}

/-! ## Messages -/

/-- A request for a vote describes the log of its sender, while that is a candidate in its term. -/
def AskMsg (w : World) (m : Message) : Prop :=
  m.term ≤ w.term m.from ∧ (w.stands m.from → w.term m.from = m.term →
    m.lastLogIndex = Len (w.log m.from) ∧ m.lastLogTerm = lastTerm (w.log m.from))

structure AppendMsg (w : World) (m : Message) : Prop where
  led : w.Led m.term
  slice : IsSlice (w.termLog m.term) m
  commit : w.Committed m.term (w.termLog m.term) m.leaderCommit

/-- What a message says is true. -/
def Genuine (w : World) (m : Message) : Prop :=
  (m.type = "RequestVote" ∧ AskMsg w m) ∨
  (m.type = "RequestVoteResponse" ∧ (m.voteGranted → w.ballot m.term m.from m.to)) ∨
  (m.type = "AppendEntries" ∧ AppendMsg w m) ∨
  (m.type = "AppendEntriesResponse" ∧ (m.success → w.acked m.term m.from m.matchIndex))

theorem AskMsg.grows (h : AskMsg w m) (g : w.Grows w') : AskMsg w' m := by
  grind [AskMsg, g.term m.from, @g.stands m.from]

theorem AppendMsg.grows (h : AppendMsg w m) (inv : w.Inv) (g : w.Grows w') : AppendMsg w' m :=
  have agree := g.termLog h.led .whole
  { led := g.led h.led
    slice := by grind [IsSlice, Agree, h.slice]
    commit := (g.committed inv h.commit).mono (agree.symm.mono h.commit.len) }

theorem Genuine.grows (h : Genuine w m) (inv : w.Inv) (g : w.Grows w') : Genuine w' m := by
  rcases h with ⟨type, ask⟩ | ⟨type, vote⟩ | ⟨type, append⟩ | ⟨type, ack⟩
  · exact .inl ⟨type, ask.grows g⟩
  · exact .inr <| .inl ⟨type, g.ballot ∘ vote⟩
  · exact .inr <| .inr <| .inl ⟨type, append.grows inv g⟩
  · exact .inr <| .inr <| .inr ⟨type, g.acked ∘ ack⟩

/-! ## The moves, as one server sees them -/

/-- Moves of server `i` lead to a world with property `p`. -/
def World.Can (w : World) (i : ServerId) (p : World → Prop) : Prop := ∃ w', w.Moves i w' ∧ p w'

theorem World.Inv.here {p} (inv : w.Inv) (h : p w) : w.Can i p := ⟨w, inv.stay, h⟩

theorem World.Can.andThen {p q} (h : w.Can i p) (next : ∀ w', w.Moves i w' → p w' → w'.Can i q) :
    w.Can i q :=
  let ⟨w', moves, h⟩ := h
  let ⟨w'', more, h⟩ := next w' moves h
  ⟨w'', moves.trans more, h⟩

theorem World.Can.imp {p q : World → Prop} (h : w.Can i p) (weaker : ∀ w', p w' → q w') :
    w.Can i q := Exists.imp (fun w' => And.imp_right (weaker w')) h

/-- The variables `n` describe server `i` as the world does. -/
structure Knows (w : World) (i : ServerId) (n : Node) : Prop where
  term : w.term i = n.term
  log : w.log i = n.log
  stands : w.stands i ↔ n.role = "Candidate"
  leads : w.leads i ↔ n.role = "Leader"
  ballotNow : ∀ {c}, w.ballot n.term i c → n.vote = some c
  votesCounted : n.role = "Candidate" → ∀ v ∈ n.granted, w.ballot n.term v i
  matchAcked : n.role = "Leader" → ∀ j, 0 < n.matched j → w.acked n.term j (n.matched j)
  commitNat : 0 ≤ n.commit
  /-- Leaders commit only chosen entries, and followers learn of them from leaders. -/
  commitCert : w.Committed n.term n.log n.commit

namespace Knows

theorem other (k : Knows w j n) (inv : w.Inv) (moves : w.Moves i w') (who : j ≠ i) : Knows w' j n :=
  let ⟨term, log, stands, leads, ballot⟩ := moves.others who
  { term := term.trans k.term
    log := log.trans k.log
    stands := stands.trans k.stands
    leads := leads.trans k.leads
    ballotNow := fun vote => k.ballotNow (ballot _ _ vote)
    votesCounted := fun role v counted => moves.grows.ballot (k.votesCounted role v counted)
    matchAcked := fun role j pos => moves.grows.acked (k.matchAcked role j pos)
    commitNat := k.commitNat
    commitCert := moves.grows.committed inv k.commitCert }

theorem fits (k : Knows w i n) (inv : w.Inv) : w.Fits n.log n.term :=
  k.log ▸ k.term ▸ inv.logTerms i

theorem elected (k : Knows w i n) (inv : w.Inv) (role : n.role = "Leader") : w.elected n.term i :=
  k.term ▸ inv.leaderLed (k.leads.2 role)

theorem termLog (k : Knows w i n) (inv : w.Inv) (role : n.role = "Leader") :
    w.termLog n.term = n.log := by rw [← k.term, ← k.log, inv.leaderLog (k.leads.2 role)]

theorem enter (k : Knows w i n) (inv : w.Inv) (n' : Node) (le : n.term ≤ n'.term)
    (vote : n'.term = n.term → n'.vote = n.vote)
    (role : n'.role = "Follower" ∨ (n'.role = "Candidate" ∧ n.term < n'.term ∧ n'.granted = .of []))
    (log : n'.log = n.log := by rfl) (commit : n'.commit = n.commit := by rfl) :
    w.Can i (Knows · i n') :=
  have := k.term
  ⟨_, inv.enter (t := n'.term) (stands := n'.role = "Candidate") (by omega) (by grind),
    { term := except_same
      log := k.log.trans log.symm
      stands := by simp [World.enter]
      leads := by simp only [World.enter]; grind
      ballotNow := fun ballot => by
        have := (inv.ballotTerm ballot).1
        have same : n'.term = n.term := by omega
        exact vote same ▸ k.ballotNow (same ▸ ballot)
      votesCounted := by grind
      matchAcked := by grind
      commitNat := commit ▸ k.commitNat
      commitCert := log ▸ commit ▸ k.commitCert.mono (.refl k.commitCert.len) (Int.le_refl _) le }⟩

theorem follow (k : Knows w i n) (inv : w.Inv) : w.Can i (Knows · i n.follow) :=
  k.enter inv _ (Int.le_refl _) (fun _ => rfl) (.inl rfl)

theorem adopt {t} (k : Knows w i n) (inv : w.Inv) (newer : n.term < t) :
    w.Can i (Knows · i (n.adopt t)) :=
  k.enter inv _ (Int.le_of_lt newer) (fun (_ : t = _) => by omega) (.inl rfl)

theorem vote {c} (k : Knows w i n) (inv : w.Inv) (le : n.term ≤ w.term c)
    (free : n.vote = none ∨ n.vote = some c)
    (newer : w.stands c → w.term c = n.term →
      UpToDate (lastTerm (w.log c)) (Len (w.log c)) n.log) :
    w.Can i fun w' => Knows w' i { n with vote := c } ∧ w'.ballot n.term i c := by
  have only (d) (ballot : w.ballot n.term i d) : d = c := by grind [k.ballotNow ballot]
  have moves := inv.vote (i := i) (c := c) (k.term ▸ le) (k.term ▸ only) (k.term ▸ k.log ▸ newer)
  refine ⟨_, moves, ?_, .inr ⟨k.term.symm, rfl, rfl⟩⟩
  exact { k with
    ballotNow := by simp only [World.vote]; grind
    votesCounted := fun role v counted => .inl (k.votesCounted role v counted) }

/-- A server enters the next term as a candidate, and votes for itself. -/
theorem stand (k : Knows w i n) (inv : w.Inv) : w.Can i (Knows · i (n.stand i)) := by
  have entered := k.enter inv { n.stand i with vote := none, granted := .of [] }
    (by simp; omega) (by simp; omega) (by simp; omega)
  refine entered.andThen fun _ moves k => ?_
  have voted := k.vote moves.inv (Int.le_of_eq k.term.symm) (.inl rfl) (by simp [UpToDate, k.log])
  exact voted.imp fun _ ⟨k, ballot⟩ => { k with votesCounted := by simpa using ballot }

theorem elect (k : Knows w i n) (inv : w.Inv) (role : n.role = "Candidate")
    (quorum : HasQuorum n.log n.granted) : w.Can i (Knows · i n.lead) :=
  have moves := inv.elect (k.stands.2 role) (k.term ▸ k.log ▸ quorum.mono (k.votesCounted role))
  ⟨_, moves, { k with
    stands := by simp [World.elect]
    leads := by simp [World.elect]
    votesCounted := by simp
    matchAcked := by simp
    commitCert := moves.grows.committed inv k.commitCert }⟩

theorem append {value} (k : Knows w i n) (inv : w.Inv) (role : n.role = "Leader")
    (may : (value ∈ Value ∨ value = NoOp) ∨ MayChange n.term n.log n.commit value) :
    w.Can i (Knows · i (n.append value)) := by
  have moves := inv.append (value := value) (commit := n.commit) (k.leads.2 role)
    (k.term ▸ k.log ▸ k.commitCert) (by rwa [k.term, k.log])
  exact ⟨_, moves, { k with
    log := by simp [World.append, k.log, k.term]
    commitCert := (moves.grows.committed inv k.commitCert).mono
      (Agree.refl k.commitCert.len).append.symm (Int.le_refl _) (Int.le_refl _) }⟩

/-- A leader acknowledges its own log. With the acknowledgements of others, the entry is chosen. -/
theorem commit {c} (k : Knows w i n) (inv : w.Inv) (role : n.role = "Leader")
    (may : MayCommit i n.term n.log n.matched n.commit c) :
    w.Can i (Knows · i { n with commit := c }) := by
  rcases may with rfl | ⟨more, short, own, quorum⟩
  · exact inv.here k
  have := k.commitNat
  have whole : Agree n.log (w.termLog n.term) (Len n.log) := (k.termLog inv role).symm ▸ .whole
  have agree := whole.mono short
  have acked (j) : j = i ∨ c ≤ n.matched j → (w.ack i c).acked n.term j c
    | .inl self => .inr ⟨k.term.symm, self, Int.le_refl _⟩
    | .inr le => .inl (inv.ackPrefix (k.matchAcked role j (by omega)) le)
  have chosen : (w.ack i c).Chosen n.term c :=
    ⟨_, agree.has ⟨by omega, short, own⟩, short, whole.right, (quorum.agree whole).mono acked⟩
  have moves := inv.ack (i := i) (n := c) (k.term ▸ ⟨i, k.elected inv role⟩)
    (by rwa [k.term, k.log])
  exact ⟨_, moves, { k with
    matchAcked := fun role j pos => .inl (k.matchAcked role j pos)
    commitNat := show 0 ≤ c by omega
    commitCert := .inr ⟨_, _, chosen, Int.le_refl _, Int.le_refl _, agree⟩ }⟩

theorem win (k : Knows w i n) (inv : w.Inv) (role : n.role = "Candidate") (wins : Wins i n n') :
    w.Can i (Knows · i n') := by
  obtain ⟨quorum, may, is⟩ := wins
  rw [is]
  exact (k.elect inv role quorum).andThen fun _ moves k =>
    (k.append moves.inv rfl (.inl (.inr rfl))).andThen fun _ moves k => k.commit moves.inv rfl may

/--
The consistency check finds an entry of the right term just before the slice. So afterwards the log
is that of the term, up to the end of the slice.
-/
theorem store {l} (k : Knows w i n) (inv : w.Inv) (msg : AppendMsg w m) (role : n.role = "Follower")
    (term : n.term = m.term) (check : Matches n.log m) (stored : Stored n.log m l) :
    w.Can i fun w' => Knows w' i { n with log := l } ∧
      Agree l (w'.termLog m.term) (m.prevLogIndex + Len m.entries) := by
  have matching {t p} : Has n.log t p → Has (w.termLog m.term) t p → _ :=
    Fits.logMatching (k.fits inv) (inv.termLogTerms _)
  obtain ⟨led, ⟨_, short, _, slice⟩, -⟩ := msg
  have before : Agree n.log (w.termLog m.term) m.prevLogIndex := by
    by_cases first : m.prevLogIndex = 0
    · exact .empty
    · exact matching (t := m.prevLogTerm) (by grind [Has, Matches]) (by grind [Has])
  rcases stored with ⟨present, rfl⟩ | ⟨missing, is⟩
  · refine inv.here ⟨k, ?_⟩
    by_cases empty : Len m.entries = 0
    · simpa [empty]
    · have := present (Len m.entries) (by grind) (by omega)
      exact matching (t := (m.entries (Len m.entries)).term) (by grind [Has]) (by grind [Has])
  have size : Len l = m.prevLogIndex + Len m.entries := by grind
  have new : Agree l (w.termLog m.term) (Len l) := by
    refine ⟨by omega, by omega, fun q _ _ => ?_⟩
    have := before.2.2 q
    have := slice (q - m.prevLogIndex)
    clear matching slice
    grind
  have differs : ¬ Agree n.log (w.termLog m.term) (Len l) := fun agree => missing fun q _ _ => by
    have := agree.left
    rw [slice q ‹_› ‹_›, agree.same (m.prevLogIndex + q) (by omega)]
    exact ⟨by omega, rfl⟩
  -- No committed entry is replaced, since the leader has them all.
  have old := inv.leaderHas k.commitCert led (by omega)
  have beyond : n.commit ≤ Len l := Classical.byContradiction fun _ => differs old.mono
  have now : w.term i = m.term := k.term.trans term
  have moves := inv.copy (i := i) (l := l) (by simp [k.stands, k.leads, role]) (now ▸ led)
    (now ▸ new) (now ▸ k.log ▸ differs)
  refine ⟨_, moves, ?_, size ▸ new⟩
  exact { k with
    log := except_same
    commitCert := k.commitCert.mono ((new.mono beyond).trans old.symm) (Int.le_refl _)
      (Int.le_refl _) }

/-- A follower has the log of its term up to `last`. It says so, and commits what its leader has. -/
theorem acknowledge {last} (k : Knows w i n) (inv : w.Inv) (msg : AppendMsg w m)
    (term : n.term = m.term) (agree : Agree n.log (w.termLog m.term) last) :
    w.Can i fun w' => Knows w' i { n with commit := max n.commit (min m.leaderCommit last) } ∧
      w'.acked m.term i last := by
  have now : w.term i = m.term := k.term.trans term
  have moves := inv.ack (i := i) (n := last) (now ▸ msg.led) (by rwa [now, k.log])
  have committed : w.Committed n.term n.log (max n.commit (min m.leaderCommit last)) := by
    rw [Int.max_def]
    split
    · exact msg.commit.mono agree.mono
    · exact k.commitCert
  refine ⟨_, moves, ?_, .inr ⟨now.symm, rfl, Int.le_refl _⟩⟩
  exact { k with
    matchAcked := fun role j pos => .inl (k.matchAcked role j pos)
    commitNat := Int.le_trans k.commitNat (Int.le_max_left ..)
    commitCert := moves.grows.committed inv committed }

end Knows

/-! ## The actions -/

/-- Server `i` gets to the state `n'` by moves, and what it sends is true then. -/
def Reaches (w : World) (i : ServerId) (n' : Node) (new : Set Message) : Prop :=
  w.Can i fun w' => Knows w' i n' ∧ ∀ m ∈ new, Genuine w' m

theorem Reaches.of (inv : w.Inv) (sent : ∀ m ∈ new, Genuine w m) (h : w.Can i (Knows · i n')) :
    Reaches w i n' new :=
  h.andThen fun _ moves k => moves.inv.here ⟨k, fun m new => (sent m new).grows inv moves.grows⟩

theorem Reaches.quietly (h : w.Can i (Knows · i n')) : Reaches w i n' (.of []) :=
  h.imp fun _ k => ⟨k, by simp⟩

variable (inv : w.Inv) (k : Knows w i n)
include inv k

theorem Yields.reaches (h : Yields n n' new) : Reaches w i n' new := by
  obtain ⟨state, refusals⟩ := h
  refine .of inv (by grind [IsRefusal, Genuine]) ?_
  rcases state with rfl | rfl | ⟨newer, is⟩
  · exact inv.here k
  · exact k.follow inv
  · exact is ▸ k.adopt inv newer

theorem StartsElection.reaches (h : StartsElection i n n' new) : Reaches w i n' new := by
  obtain ⟨-, state, asks⟩ := h
  refine (k.stand inv).andThen fun w moves k => Reaches.of moves.inv (fun m sent => ?_) ?_
  · obtain ⟨type, says⟩ := asks m sent
    exact .inl ⟨type, by simp [AskMsg, says, k.term, k.log]⟩
  · rcases state with rfl | wins
    · exact moves.inv.here k
    · exact k.win moves.inv rfl wins

theorem GrantsVote.reaches (h : GrantsVote i m n n' new) (msg : AskMsg w m) :
    Reaches w i n' new := by
  obtain ⟨state, upToDate, replies⟩ := h
  -- The vote itself, of a server that is in the term of the request.
  have votes {w : World} {n : Node} (inv : w.Inv) (k : Knows w i n) (msg : AskMsg w m)
      (term : n.term = m.term) (free : n.vote = none ∨ n.vote = m.from)
      (upToDate : UpToDate m.lastLogTerm m.lastLogIndex n.log) :
      Reaches w i { n with vote := m.from } new :=
    (k.vote inv (term ▸ msg.1) free (by grind [AskMsg])).imp fun _ ⟨k, ballot⟩ =>
      ⟨k, fun reply sent => by simp [Genuine, replies reply sent, ← term, ballot]⟩
  rcases state with ⟨newer, rfl⟩ | ⟨same, free, rfl⟩
  · exact (k.adopt inv newer).andThen fun _ moves k =>
      votes moves.inv k (msg.grows moves.grows) rfl (.inl rfl) upToDate
  · exact votes inv k msg same free upToDate

theorem CountsVote.reaches (h : CountsVote i m n n' new)
    (msg : m.voteGranted → w.ballot m.term m.from i) : Reaches w i n' new := by
  obtain ⟨role, term, rfl, state⟩ := h
  have counted : Knows w i (n.count m) := { k with
    votesCounted := by
      have := k.votesCounted role
      simp only [Node.count]
      grind }
  rcases state with is | wins
  · exact .quietly (inv.here (is ▸ { counted with }))
  · exact .quietly (counted.win inv role wins)

theorem Appends.reaches {value} (h : Appends i value n n' new)
    (may : value ∈ Value ∨ MayChange n.term n.log n.commit value) : Reaches w i n' new := by
  obtain ⟨role, ⟨commits, is⟩, rfl⟩ := h
  rw [is]
  exact .quietly <| (k.append inv role (may.imp_left .inl)).andThen fun _ moves k =>
    k.commit moves.inv role commits

theorem Replicates.reaches (h : Replicates n n' new) : Reaches w i n' new := by
  obtain ⟨role, rfl, slices⟩ := h
  refine inv.here ⟨k, fun m sent => ?_⟩
  obtain ⟨type, term, slice, known⟩ := slices m sent
  have own : w.termLog m.term = n'.log := term ▸ k.termLog inv role
  exact .inr <| .inr <| .inl ⟨type,
    { led := ⟨i, term ▸ k.elected inv role⟩
      slice := own ▸ slice
      commit := by rw [own, term]; exact k.commitCert.shorter known }⟩

theorem StoresEntries.reaches (h : StoresEntries i m n n' new) (msg : AppendMsg w m) :
    Reaches w i n' new := by
  obtain ⟨current, check, stored, is, replies⟩ := h
  rw [is]
  have follower := k.enter inv
    { n.follow with term := m.term, vote := if n.term < m.term then none else n.vote }
    current (by simp +contextual) (.inl rfl)
  refine follower.andThen fun _ first k => ?_
  have msg := msg.grows inv first.grows
  refine (k.store first.inv msg rfl rfl check stored).andThen fun _ second ⟨k, agree⟩ => ?_
  have msg := msg.grows first.inv second.grows
  exact (k.acknowledge second.inv msg rfl agree).imp fun _ ⟨k, acked⟩ =>
    ⟨k, fun reply sent => by simp [Genuine, replies reply sent, acked]⟩

theorem CountsAck.reaches (h : CountsAck i m n n' new)
    (msg : m.success → w.acked m.term m.from m.matchIndex) : Reaches w i n' new := by
  obtain ⟨role, term, success, rfl, may, state⟩ := h
  have recorded : Knows w i (n.record m) := { k with
    matchAcked := fun _ j => by
      have := k.matchAcked role j
      clear state
      simp only [Node.record]
      grind }
  have committed := recorded.commit inv role may
  rcases state with is | is <;> rw [is]
  · exact .quietly committed
  · exact .quietly (committed.andThen fun _ moves k => k.follow moves.inv)

theorem Restarts.reaches (h : Restarts n n' new) : Reaches w i n' new := by
  obtain ⟨rfl, rfl⟩ := h
  exact .quietly <| (k.follow inv).imp fun _ k =>
    { k with commitNat := Int.le_refl _, commitCert := .inl (Int.le_refl _) }

theorem Action.reaches {restart sent} (h : Action restart sent i n n' new)
    (genuine : ∀ m ∈ sent, Genuine w m) : Reaches w i n' new := by
  cases h with
  | yields h => exact h.reaches inv k
  | startsElection h => exact h.reaches inv k
  | appends may h => exact h.reaches inv k may
  | replicates h => exact h.reaches inv k
  | restarts _ h => exact h.reaches inv k
  | grantsVote arrives h | countsVote arrives h | storesEntries arrives h | countsAck arrives h =>
    obtain ⟨member, rfl, type⟩ := arrives
    exact h.reaches inv k (by simpa [Genuine, type] using genuine _ member)
