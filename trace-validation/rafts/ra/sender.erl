%% The processes that send snapshots, as send_snapshots in ra_server_proc. Each calls a follower with one chunk after the other, and passes only
%% the last reply to its server. It goes on if that server no longer leads.
-module(sender).
-export([start/5, replied/3, failed/2, tick/1]).
-include("ra.hrl").

start(To, Snapshots, Leader, Term, #{ra := Ra, senders := Senders, spawned := N, chunk := Size} = S) ->
    Attempts = case ra_server:peer_status(To, Ra) of normal -> 0; {snapshot_backoff, Count} -> Count end,
    Pid = c:pid(0, N, 0),
    File = ra_snapshot:file(Snapshots),
    {Meta, _} = ra_snapshot:decode(File),
    Rpc = #install_snapshot_rpc{term = Term, leader_id = Leader, meta = Meta, chunk_state = {0, init}},
    call(Pid, S#{ra => ra_server:update_peer(To, #{status => {sending_snapshot, Pid, Attempts}}, Ra), spawned => N + 1,
                 senders => Senders#{Pid => #{to => To, rpc => Rpc, chunks => chunks(File, Size)}}}).

chunks(File, Size) ->
    case File of
        <<Chunk:Size/binary, Rest/binary>> when Rest =/= <<>> -> [Chunk | chunks(Rest, Size)];
        _ -> [File]
    end.

call(Pid, #{senders := Senders, boot := Boot, now := Now, max := Max} = S) ->
    #{Pid := #{to := To, rpc := #install_snapshot_rpc{chunk_state = {N, _}} = Last, chunks := [Chunk | Rest]} = Sender} = Senders,
    Rpc = Last#install_snapshot_rpc{chunk_state = {N + 1, case Rest of [] -> last; _ -> next end}, data = Chunk},
    Until = Now + 8 * Max, % four times as long as a follower waits, as by default
    port:send(To, {chunk, {Boot, Pid}}, Rpc, S#{senders => Senders#{Pid => Sender#{rpc => Rpc, chunks => Rest, until => Until}}}).

%% The following functions return the port's state, and the events for the server.

replied({Boot, Pid}, Reply, #{boot := Boot, senders := Senders} = S) when is_map_key(Pid, Senders) ->
    case Senders of
        #{Pid := #{to := To, chunks := []}} -> finish(Pid, normal, [{cast, {To, Reply}}], S);
        _ -> {call(Pid, S), []}
    end;
replied(_, _, S) -> {S, []}.

%% A call fails at once if its message is lost, because Erlang loses messages only with their connection.
failed({Boot, Pid}, #{boot := Boot, senders := Senders} = S) when is_map_key(Pid, Senders) -> finish(Pid, noconnection, [], S);
failed(_, S) -> {S, []}.

tick(#{senders := Senders, now := Now} = S) ->
    case lists:sort([Pid || Pid := #{until := Until} <- Senders, Until =< Now]) of
        [Pid | _] -> finish(Pid, timeout, [], S);
        [] -> {S, []}
    end.

finish(Pid, Reason, Events, #{senders := Senders} = S) -> {S#{senders => maps:remove(Pid, Senders)}, Events ++ [{info, {sender_down, Pid, Reason}}]}.
