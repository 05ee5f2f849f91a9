%% Ra's log, in memory. It writes to the port's disk. The port syncs that later, and then sends the "written" events, as Ra's write-ahead log does.
-module(ra_log).
-compile([export_all, nowarn_export_all]).
-record(l, {e = #{0 => {0, undefined}}, last = 0, lw = {0, 0}, snapshots = ra_snapshot:init(undefined)}).

init(_) ->
    #l{last = Last} = L = recover(port:disk() ++ [boot], [], #l{}),
    case lists:foldl(fun reported_last/2, 0, port:disk()) of
        Last -> ok;
        Reported -> port:write({recovered, lists:reverse(element(1, fold(fun (E, Es) -> [E | Es] end, Reported + 1, Last, [], L)))})
    end,
    L#l{lw = last_index_term(L)}.

%% At each start, Ra reads its write-ahead log. It skips the entries that the snapshot covers, so that these do not remove later ones.
recover([{log, Es} | Rest], Wal, L) -> recover(Rest, Wal ++ Es, L);
recover([{snapshot, _, File} | Rest], Wal, L) -> recover(Rest, Wal, compact(L#l{snapshots = ra_snapshot:init(File)}));
recover([boot | Rest], Wal, L) -> recover(Rest, [], lists:foldl(fun (E, A) -> insert([E], A) end, L, [E || {I, _, _} = E <- Wal, I > covered(L)]));
recover([_ | Rest], Wal, L) -> recover(Rest, Wal, L);
recover([], _, L) -> L.

%% The last index of the log before the restart, without what the crash lost
reported_last({Kind, Es}, _) when Kind =:= log; Kind =:= recovered -> element(1, lists:last(Es));
reported_last({snapshot, installed, File}, _) -> element(1, ra_snapshot:index_term(File));
reported_last({snapshot, own, File}, Last) -> max(Last, element(1, ra_snapshot:index_term(File)));
reported_last(_, Last) -> Last.

insert([{F, _, _} | _] = Es, #l{e = E} = L) ->
    E1 = maps:filter(fun (I, _) -> I < F end, E),
    L#l{e = lists:foldl(fun ({I, T, C}, A) -> A#{I => {T, C}} end, E1, Es), last = F + length(Es) - 1}.

append({I, _, _} = E, #l{last = Last} = L) when I =:= Last + 1 -> {ok, L1} = write([E], L), L1.

write([], L) -> {ok, L};
write([{F, _, _} | _] = Es, #l{last = Last} = L) when F =< Last + 1 ->
    port:write({log, Es}),
    {ok, insert(Es, back(F - 1, L))}.

back(I, #l{lw = {W, _}} = L) when I < W -> L#l{lw = index_term(I, L)};
back(_, L) -> L.

set_last_index(I, #l{last = Last} = L) when I =:= Last -> {ok, L};
set_last_index(I, #l{last = Last} = L) when I < Last -> {ok, (back(I, L))#l{last = I}}; % in memory only, as Ra does it
set_last_index(_, L) -> {not_found, L}.

handle_event({written, T, [I | Lower]}, L) ->
    case fetch_term(I, L) of
        {T, _} -> {L#l{lw = {I, T}}, []};
        _ -> handle_event({written, T, Lower}, L)
    end;
handle_event(snapshot_written, #l{snapshots = Snapshots, lw = {W, _}} = L0) ->
    L = compact(L0#l{snapshots = ra_snapshot:complete_snapshot(Snapshots)}),
    {case W > covered(L) of true -> L; false -> L#l{lw = snapshot_index_term(L)} end, []};
handle_event(_, L) -> {L, []}.

fold(F, From, To, A, L) -> fold(F, From, To, A, L, error).
fold(From, To, F, A, L, Missing) when is_function(F) -> fold(F, From, To, A, L, Missing); % the order of Ra 2
fold(F, From, To, A, #l{e = E, last = Last} = L, _) ->
    First = max(From, covered(L) + 1),
    {lists:foldl(fun (I, B) -> {T, C} = maps:get(I, E), F({I, T, C}, B) end, A, lists:seq(First, max(First - 1, min(To, Last)))), L}.

fetch_term(I, #l{e = E, last = Last} = L) when I =< Last, is_map_key(I, E) -> {T, _} = maps:get(I, E), {T, L};
fetch_term(_, L) -> {undefined, L}.
exists({I, T}, L) -> {element(1, fetch_term(I, L)) =:= T, L}.
index_term(I, L) -> case fetch_term(I, L) of {undefined, _} -> {I, _} = snapshot_index_term(L); {T, _} -> {I, T} end.
last_index_term(#l{last = I} = L) -> index_term(I, L).
last_written(#l{lw = W}) -> W.
next_index(#l{last = I}) -> I + 1.
has_pending(_) -> false.
can_write(_) -> true.
begin_tx(L) -> L.
commit_tx(L) -> {ok, L}.
write_config(_, _) -> ok.
release_resources(_, _, L) -> L.
tick(_, L) -> L.
overview(_) -> #{}.

%% Snapshots

snapshot_state(#l{snapshots = Snapshots}) -> Snapshots.
set_snapshot_state(Snapshots, L) -> L#l{snapshots = Snapshots}.
snapshot_index_term(#l{snapshots = Snapshots}) -> ra_snapshot:current(Snapshots).
recover_snapshot(#l{snapshots = Snapshots}) -> ra_snapshot:decode(ra_snapshot:file(Snapshots)).

covered(L) -> case snapshot_index_term(L) of {I, _} -> I; undefined -> 0 end.
compact(#l{e = E, last = Last} = L) -> Covered = covered(L), L#l{e = #{I => V || I := V <- E, I > Covered}, last = max(Last, Covered)}.

%% Ra's snapshot has the members that it is given: the current ones, not those at its index.
update_release_cursor(I, Cluster, {Version, _}, Machine, #l{snapshots = Snapshots} = L) ->
    case fetch_term(I, L) of
        {T, _} when T =/= undefined, I > 0 ->
            Meta = #{index => I, term => T, cluster => #{P => maps:with([voter_status], V) || P := V <- Cluster}, machine_version => Version},
            {L#l{snapshots = ra_snapshot:begin_snapshot(Meta, Machine, Snapshots)}, []};
        _ -> {L, []}
    end.

%% Ra forgets all entries, even those after the snapshot, but leaves these on disk.
install_snapshot({I, _} = IndexTerm, _, [], L) -> {ok, L#l{e = #{}, last = I, lw = IndexTerm}, []}.
