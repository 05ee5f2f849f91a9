import ClusterProof.Positions.Consequences
import ClusterProof.Positions.Knowledge
/-!
# Histories only grow

No step removes a position, vote, election, acknowledgement or commit. So the facts of
`Knowledge.lean` stay true, and a message may arrive arbitrarily late.
-/
namespace Tla.Cluster.Positions
variable [Constants] {s s' : Positions} {u u' k k' : Int} {p q e : Pos} {i j : ServerId}
  {l l' : Log}

/-- What no step takes back. -/
structure Grows (s s' : Positions) : Prop where
  tree : s.tree.Grows s'.tree
  votes : ∀ {v}, v ∈ s.votes → v ∈ s'.votes
  elected : ∀ {r}, s.elected r → s'.elected r
  acks : ∀ {j p}, s.acks j p → s'.acks j p
  committed : ∀ {p}, s.committed p → s'.committed p

theorem Grows.refl : Grows s s := ⟨.refl, id, id, id, id⟩

theorem Grows.dropped (g : Grows s s') {p} (h : Dropped s.elected p) : Dropped s'.elected p :=
  h.imp fun _ => .imp_left g.elected

theorem Grows.stale (g : Grows s s') {r} (h : Stale s.committed r) : Stale s'.committed r :=
  h.imp fun _ => .imp_left g.committed

theorem Grows.led (g : Grows s s') {u i} (h : Led s.elected u i) : Led s'.elected u i :=
  h.imp fun _ => g.elected

theorem Step.grows (I : s.Inv) (h : Step s s') : Grows s s' := by
  cases h
  case becomeLeader i h => exact ⟨(I.winFits h).grows I.tree, id, .inl, id, id⟩
  case write i v g h => exact ⟨(I.writeFits h).grows I.tree, id, id, id, id⟩
  case stand | vote => exact ⟨.refl, .inl, id, id, id⟩
  case ack | rejoin => exact ⟨.refl, id, id, .inl, id⟩
  case commit => exact ⟨.refl, id, id, id, .inl⟩
  all_goals exact ⟨.refl, id, id, id, id⟩

theorem Grows.done (g : Grows s s') (h : Done s.tree s.committed u p) :
    Done s'.tree s'.committed u p :=
  h.imp fun _ => .imp g.committed (.imp_right g.tree.has)

theorem Grows.knows (g : Grows s s') (h : Knows s.tree s.committed u q k) :
    Knows s'.tree s'.committed u q k :=
  ⟨h.1, h.2.imp fun _ => .imp g.tree.has (.imp_right g.done)⟩

theorem Grows.reaches (g : Grows s s') (h : Reaches s.committed u k) : Reaches s'.committed u k :=
  h.imp fun _ => .imp_left g.committed

theorem Grows.inTerm (g : Grows s s') (h : InTerm s.tree u p) : InTerm s'.tree u p :=
  h.imp fun _ => .imp_right g.tree.has

theorem Grows.acked (g : Grows s s') (h : Acked s.tree s.acks j u k) :
    Acked s'.tree s'.acks j u k :=
  let ⟨⟨q, w, rest⟩, all⟩ := h
  ⟨⟨q, g.tree.written w, rest⟩, fun p ⟨a, b⟩ =>
    g.acks (all p ⟨g.tree.old w a (by omega) (by omega), b⟩)⟩

theorem Grows.isChosen (g : Grows s s') (I : s.Inv) (h : IsChosen s.tree s.committed l) :
    IsChosen s'.tree s'.committed l :=
  let ⟨q, u, a, b⟩ := h
  ⟨q, u, a.grow I.tree g.tree, g.done b⟩

theorem Grows.truthful (g : Grows s s') (I : s.Inv) {m} (h : Truthful s m) : Truthful s' m where
  request is := g.votes (h.request is)
  vote is yes := (h.vote is yes).imp fun _ => g.votes
  append is := let ⟨a, b, c, e, l, d⟩ := h.append is
    ⟨a, b, g.reaches c, e, l, d.path.grow I.tree g.tree, g.inTerm d.inTerm, d.prev, d.entries⟩
  ack is yes := g.acked (h.ack is yes)

theorem Grows.deposers (g : Grows s s') (I : s.Inv) {S} (h : Deposers s u S) : Deposers s' u S :=
  let ⟨r, e, a, b, c, d⟩ := h
  ⟨r, g.elected e, a, b, (g.tree.voters (I.elected e).1).symm ▸ c, fun j h => g.votes (d j h)⟩

theorem Grows.deposed (g : Grows s s') (h : Deposed s.elected u) : Deposed s'.elected u :=
  h.imp fun _ => .imp_left g.elected
