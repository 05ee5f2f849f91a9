/-!
# Replays runs of the JVM with the theorem's own `Cluster.step`

Each argument is a file from `RandomRun`: the initial voters, and then one event per line with what
the JVM observed after it.
-/

deriving instance FromJson, ToJson for Packet
deriving instance FromJson for Call, Event
deriving instance ToJson for Output, DurableState

def observe (before after : Cluster) (id : Str) (event : Event) : Json :=
  let server := after.servers id
  let node := ("node", toJson (server.node.map observeNode))
  .mkObj <| match event with
    | .restart _ => [node]
    | .call call => [node, ("outcome", toJson ((before.servers id).node.map (outcome call.run)))]
    | .flush => [
      ("disk", toJson server.disk),
      ("sent", toJson after.network),
      ("applied", toJson after.applied)]

def replay (lines : Array String) : Except String Unit := do
  let initial : Voters ← fromJson? (← Json.parse lines[0]!)
  let mut cluster : Cluster := {}
  for k in [1:lines.size] do
    let line ← Json.parse lines[k]!
    let id ← line.getObjValAs? Str "id"
    let event ← line.getObjValAs? Event "event"
    -- Forged packets arrive too, so that the core's input checks are compared.
    let network := if let .call (.receive packet) := event then [packet] else []
    let before := { cluster with network, applied := [] }
    cluster := before.step initial id event
    compareLine k line (observe before cluster id event)

def main := replayFiles replay
