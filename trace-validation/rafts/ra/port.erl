%% Connects Ra 3.1, https://github.com/rabbitmq/ra, to `raft conform`: its unmodified ra_server, and a log in memory.
%%
%% The adapter needs Erlang/OTP 27 or later. Its entry point is port:main, and its modules must precede Ra's in the code
%% path. This module replaces ra_server_proc, sender replaces its snapshot senders, and the other three replace Ra's
%% modules of the same names. Learners are non_voter members. The adapter passes the initial ones in initial_members,
%% whereas Ra's users add them later.
%%
%% There are three files: the term and vote, the log, and snapshots. The seed determines when the log is fsynced. The
%% state machine is a hash of the applied values, which is part of each snapshot.
%%
%% A proposal is the command that ra:process_command/2 sends, and Ra's reply acknowledges it. Ra rejects no such command:
%% a follower redirects or holds it, whereas this adapter drops it. A read is a consistent query that returns the hash.
%%
%% RaftsInUseTest also replays the eight schedules without snapshots or reads against Ra 2.17.2, and gets the same
%% grades.
-module(port).
-export([main/0, disk/0, write/1, did/1, send/4, log/4, init/1, apply/3, contents/1]).
-include("ra.hrl").

main() ->
    ra_env:configure_logger(port),
    try loop(open_port({fd, 0, 1}, [binary, eof, {line, 1 bsl 20}]), [], #{})
    catch Class:Reason:Stack -> % Erlang would print this to stdout, where it would be taken for an answer
        io:format(standard_error, "~p:~0p in ~0p~n", [Class, Reason, [{M, F, Where} || {M, F, _, Where} <- Stack]]),
        halt(1)
    end.

loop(Port, Part, Servers) ->
    receive
        {Port, {data, {noeol, More}}} -> loop(Port, [Part, More], Servers);
        {Port, {data, {eol, More}}} ->
            In = json:decode(iolist_to_binary([Part, More])),
            Key = maps:get(<<"server">>, In, 0),
            {Out, S} = input(maps:without([<<"server">>, <<"more">>], In), maps:get(Key, Servers, none)),
            port_command(Port, [json:encode(Out), $\n]),
            loop(Port, [], Servers#{Key => S});
        {Port, eof} -> halt()
    end.

%% The actions for an input

did(Action) -> put(did, [Action | get(did)]).
disk() -> get(disk).

write({log, Es} = R) ->
    put(wal, get(wal) ++ [{I, T} || {I, T, _} <- Es]),
    did(#{write => pack(R), file => wal, is => #{log => log(Es)}});
write({recovered, Es} = R) -> % entries that were removed, and are back after a restart
    did(#{write => pack(R), is => #{log => log(Es)}}), did(#{sync => true});
write({snapshot, Whose, File} = R) ->
    {I, T} = ra_snapshot:index_term(File),
    Is = #{snapshot => #{index => I, term => T}},
    did(#{write => pack(R), file => snapshot, is => case Whose of own -> Is; installed -> Is#{log => #{from => I + 1, entries => []}} end});
write({meta, #{current_term := T, voted_for := V} = M}) ->
    did(#{write => pack({meta, M}), file => meta, is => #{currentTerm => T, votedFor => name(V)}});
write(R) -> did(#{write => pack(R), file => meta}).

pack(Term) -> base64:encode(term_to_binary(Term)).
unpack(Text) -> binary_to_term(base64:decode(Text)).
name(undefined) -> null;
name({N, _}) -> N.
id(Name) -> {binary_to_atom(Name), binary_to_atom(<<Name/binary, "@host">>)}.

log([{From, _, _} | _] = Es) -> #{from => From, entries => entries(Es)}.
entries(Es) -> [entry(C, #{term => T}) || {_, T, C} <- Es].
entry({'$usr', _, V, _}, E) -> E#{value => V};
entry({noop, _, _}, E) -> E#{value => <<>>};
entry({'$ra_cluster_change', _, Cluster, _}, E) -> E#{voters => [voters(Cluster)]}.
voters(Cluster) -> lists:sort([name(Id) || Id := Peer <- Cluster, votes(Peer)]).
votes(#{voter_status := #{membership := Membership}}) -> Membership =:= voter;
votes(_) -> true.

%% The state machine, which is a hash of the applied values, and Ra's log messages

init(_) -> 0.
apply(#{index := I}, Value, Before) ->
    Digest = erlang:crc32(Before, Value),
    did(#{apply => #{index => I, value => Value, contents => contents(Digest)}}),
    {Digest, ok}.
contents(Digest) -> integer_to_binary(Digest, 16).
log(_, _, _, _) -> ok.

%% Inputs

input(#{<<"start">> := #{<<"disk">> := Disk} = Start}, _) ->
    #{<<"id">> := Name, <<"servers">> := Names, <<"seed">> := Seed, <<"minElectionTimeout">> := Min, <<"maxElectionTimeout">> := Max,
      <<"heartbeatInterval">> := Beat, <<"maxEntries">> := Batch, <<"voters">> := [Voters]} = Start,
    Learners = lists:member(<<"learners">>, maps:get(<<"with">>, Start, [])),
    Records = [unpack(R) || R <- Disk],
    put(disk, Records), put(did, []), put(wal, []),
    Boot = 1 + length([b || boot <- Records]),
    write(boot), did(#{sync => true}),
    Ra = ra_server:recover(ra_server:init(#{id => id(Name), uid => Name, cluster_name => c, initial_members => first_members(Learners, Names, Voters),
                                            max_append_entries_rpc_batch_size => Batch,
                                            log_init_args => #{}, machine => {module, port, #{}},
                                            system_config => #{names => #{log_meta => meta}}})),
    S = #{ra => Ra, fsm => recovered, me => id(Name), others => [id(N) || N <- Names, N =/= Name], boot => Boot, heard => #{}, gone => none, now => 0,
          min => Min, max => Max, beat => Beat, timer => none, voters => [binary_to_atom(V) || V <- Voters], rand => rand:seed_s(exsss, {Seed, erlang:phash2(Name), Boot}),
          learners => Learners, senders => #{}, spawned => 0, retries => #{},
          chunk => if Seed rem 7 >= 5 -> 128; true -> 1000000 end, worker => if Seed rem 11 >= 8 -> 0.3; true -> 1.0 end,
          sync => case Seed rem 3 of 0 -> 0.7; 1 -> 0.2; 2 -> 0.05 end},
    answer(enter(follower, S));
input(#{<<"start">> := _}, _) ->
    {#{protocol => 3, reuse => true, many => true, replies => true, with => [members, learners, 'one-voter', transfer, reads, snapshots],
       votersTakeEffect => appended, links => ordered}, none};
input(In, S) ->
    put(did, []), put(wal, maps:get(wal, S)),
    Next = case In of
               #{<<"tick">> := _} -> snapshot_timers(tick(S));
               #{<<"electionTimeout">> := _} -> case has_timeout(S) of true -> step([{cast, election_timeout}], S); false -> S end;
               #{<<"changeVoters">> := #{<<"voters">> := [To | _]}} -> change([binary_to_atom(N) || N <- To], S);
               #{<<"transfer">> := #{<<"to">> := To}} -> as_leader({transfer_leadership, id(To)}, S);
               #{<<"read">> := #{<<"value">> := Name}} -> read(Name, S);
               #{<<"compact">> := _} -> compact(S);
               #{<<"arrived">> := _} -> S;
               #{<<"lost">> := M} -> {_, _, {chunk, Call}, _} = unpack(lists:last(M)), step(sender:failed(Call, S));
               #{<<"message">> := M} -> receive_(unpack(lists:last(M)), S);
               #{<<"propose">> := #{<<"value">> := V, <<"id">> := Id}} ->
                   as_leader({command, {'$usr', #{ts => 0, from => {proposal, Id}}, V, await_consensus}}, S)
           end,
    answer(write_snapshot(flush(Next))).

answer(S) -> {#{did => lists:reverse(get(did)), state => state(S)}, S#{wal => get(wal)}}.

%% A follower's commit_index is what its leader last announced: it may go back, or be beyond the log. What it has committed is last_applied.
%% A server that is not among the first voters adds itself to them. That has no effect until it is a candidate, and is reported from then on.
state(#{ra := #{current_term := T, voted_for := Vote, last_applied := C, cluster := Cluster, cluster_index_term := {CI, _}},
        fsm := Fsm, me := Me, others := Others, voters := Voters} = S) ->
    Role = case {leads(S), Fsm} of {true, _} -> 'Leader'; {_, candidate} -> 'Candidate'; _ -> 'Follower' end,
    Matches = #{name(P) => I || P := #{match_index := I} <- Cluster, P =/= Me, Role =:= 'Leader'},
    #{currentTerm => T, votedFor => name(Vote), role => Role, commitIndex => C, matchIndex => maps:merge(#{name(P) => 0 || P <- Others}, Matches),
      voters => [case {CI, Role} of {0, 'Follower'} -> Voters; _ -> voters(Cluster) end]}.

%% Ra's users name only the first voters, and add other members later. Here these are in the cluster from the start, as in a snapshot.
first_members(false, _, Voters) -> [id(N) || N <- Voters];
first_members(true, Names, Voters) ->
    maps:merge(#{id(N) => #{voter_status => #{membership => non_voter, uid => N}} || N <- Names}, #{id(N) => #{} || N <- Voters}).

%% What ra:add_member/2 sends. For a server that is a member already, it changes whether that votes.
join(Name, Membership) -> {'$ra_join', #{ts => 0}, #{id => id(Name), uid => Name, membership => Membership}, noreply}.

%% Ra changes one member at a time
change(To, #{fsm := leader, ra := #{cluster := Cluster}, learners := Learners} = S) ->
    Now = voters(Cluster),
    Command = case {To -- Now, Now -- To} of
                  {[N | _], _} when Learners -> join(atom_to_binary(N), voter);
                  {[], [N | _]} when Learners -> join(atom_to_binary(N), non_voter);
                  {[N | _], _} -> {'$ra_join', #{ts => 0}, id(atom_to_binary(N)), noreply};
                  {[], [N | _]} -> {'$ra_leave', #{ts => 0}, id(atom_to_binary(N)), noreply};
                  _ -> none
              end,
    case Command of none -> S; _ -> step([{cast, {command, Command}}], S) end;
change(_, S) -> S.

%% With an empty log, Ra starts an election only when asked to. Only the first voters are asked.
has_timeout(#{ra := Ra, me := Me, voters := Voters}) -> not ra_server:is_new(Ra) orelse lists:member(name(Me), Voters).

as_leader(Event, #{fsm := leader} = S) -> step([{cast, Event}], S);
as_leader(_, S) -> S.

%% A leader waits in another state while it transfers its leadership, and may come back from it.
leads(#{fsm := await_condition, ra := #{condition := #{timeout := #{transition_to := leader}}}}) -> true;
leads(#{fsm := Fsm}) -> Fsm =:= leader.

%% Reads. A heartbeat of Ra only has a number; the port adds the names of the reads that wait for it.

read(Name, #{fsm := leader} = S) -> report_read('StartRead', Name), step([{cast, {consistent_query, {read, Name}, {port, contents, []}}}], S);
read(_, S) -> S.

report_read(Event, Name) -> did(#{read => #{event => Event, value => Name}}).

waiting_reads(Last, #{ra := #{queries_waiting_heartbeats := Queue}}) ->
    [Name || {Number, {query, {read, Name}, _, _}} <- queue:to_list(Queue), Number =< Last].

%% Reads that still wait are redirected once a follower knows a leader (follower_leader_change in ra_server_proc).
redirect_reads(Fsm, Next, #{leader_id := Leader} = Ra)
  when Leader =/= undefined, Fsm =:= follower, Next =:= await_condition;
       Leader =/= undefined, Next =:= follower, Fsm =:= follower orelse Fsm =:= await_condition orelse Fsm =:= receive_snapshot ->
    element(1, ra_server:process_new_leader_queries(Ra));
redirect_reads(_, _, Ra) -> Ra.

%% A snapshot, as for the effect release_cursor of a state machine. Ra's worker writes it later, and then notifies the server.

compact(#{ra := #{last_applied := I, machine_state := Machine} = Ra0} = S) ->
    {Ra, []} = ra_server:update_release_cursor(I, Machine, #{}, Ra0),
    S#{ra => Ra}.

write_snapshot(#{ra := #{log := Log}, rand := Rand0, worker := Often} = S) ->
    File = ra_snapshot:pending(ra_log:snapshot_state(Log)),
    case rand:uniform_s(Rand0) of
        _ when File =:= undefined; is_map_key(stopped, S) -> S;
        {R, Rand} when R >= Often -> S#{rand => Rand};
        {_, Rand} ->
            did(#{state => state(S)}), write({snapshot, own, File}), did(#{sync => snapshot}), did(#{state => state(S)}),
            step([{info, {ra_log_event, snapshot_written}}], S#{rand => Rand})
    end.

%% Ra's write-ahead log syncs later, and then notifies the server of what was written

flush(S0) ->
    #{rand := Rand0, sync := Often} = S0,
    {R, Rand} = rand:uniform_s(Rand0),
    S = S0#{rand => Rand},
    case get(wal) of
        [_ | _] = Wal when R < Often ->
            put(wal, []), did(#{sync => wal}),
            flush(lists:foldl(fun (E, A) -> did(#{state => state(A)}), step([{info, {ra_log_event, E}}], A) end, S, written(Wal, [])));
        _ -> S
    end.

%% One event for each term, with the indexes from the highest down. Only ra_log looks at them.
written([], Done) -> lists:reverse(Done);
written([{I, T} | Rest], [{written, T, Indexes} | Done]) -> written(Rest, [{written, T, [I | [J || J <- Indexes, J < I]]} | Done]);
written([{I, T} | Rest], Done) -> written(Rest, [{written, T, [I]} | Done]).

%% What Ra's process does around ra_server: events, effects, and changes of its state

step({S, Events}) -> step(Events, S).

step([], S) -> S;
step(_, #{stopped := true} = S) -> S;
step([{From, Event} | Rest], #{ra := Ra0, fsm := Fsm} = S0) ->
    {Next, Ra1, Effects} = handle(Fsm, Event, Ra0),
    {Ra, Effects1} = number_token(redirect_reads(Fsm, Next, ra_server:persist_last_applied(Ra1)), lists:flatten(Effects)),
    {S1, Events} = lists:foldl(fun (E, A) -> effect(E, From, A) end, {S0#{ra => Ra}, []}, Effects1),
    S2 = case {Event, S1} of
             {election_timeout, #{timer := {election_timeout, _}}} -> S1#{timer => none};
             {#install_snapshot_rpc{}, #{fsm := receive_snapshot}} -> wait(receive_snapshot_timeout, S1);
             _ -> S1
         end,
    S = case Next of
            Fsm when Fsm =:= candidate; Fsm =:= pre_vote -> timer(S2);
            Fsm -> S2;
            stop -> did(#{stop => true}), S2#{stopped => true}; % a removed leader ends
            _ -> enter(Next, S2)
        end,
    Queue = lists:reverse(Events, Rest),
    Queue =/= [] andalso element(2, hd(Queue)) =/= Event andalso did(#{state => state(S)}), % an event may be passed on to the next state
    step(Queue, S).

handle(Fsm, {sender_down, Pid, Reason}, Ra) -> ra_server:handle_down(Fsm, snapshot_sender, Pid, Reason, Ra);
handle(Fsm, Event, Ra) -> Handler = list_to_existing_atom("handle_" ++ atom_to_list(Fsm)), ra_server:Handler(Event, Ra).

%% A pre-vote's token is a reference. Replace it, because the same inputs must give the same answers.
number_token(#{pre_vote_token := Ref, current_term := T} = Ra, Effects) when is_reference(Ref) ->
    N = {T, erlang:phash2({T, get(did)})},
    {Ra#{pre_vote_token => N},
     [case E of
          {next_event, cast, #pre_vote_result{} = R} -> {next_event, cast, R#pre_vote_result{token = N}};
          {send_vote_requests, Rs} -> {send_vote_requests, [{To, R#pre_vote_rpc{token = N}} || {To, R} <- Rs]};
          _ -> E
      end || E <- Effects]};
number_token(Ra, Effects) -> {Ra, Effects}.

effect({next_event, E}, From, {S, Events}) -> {S, [{From, E} | Events]};
effect({next_event, Type, E}, _, {S, Events}) -> {S, [{Type, E} | Events]};
effect({send_msg, To, M, cast}, _, {S, Events}) -> {send(To, cast, M, S), Events};
effect({send_rpc, To, #heartbeat_rpc{query_index = I} = M}, _, {S, Events}) -> {send(To, {reads, waiting_reads(I, S)}, M, S), Events};
effect({send_rpc, To, M}, _, {S, Events}) -> {send(To, cast, M, S), Events};
effect({cast, To, {_, #heartbeat_reply{}} = M}, {reads, Names}, {S, Events}) ->
    [report_read('ConfirmRead', Name) || Name <- Names],
    {send(To, cast, M, S), Events};
effect({cast, To, M}, _, {S, Events}) -> {send(To, cast, M, S), Events};
effect({send_vote_requests, Rs}, _, {S, Events}) -> {lists:foldl(fun ({To, M}, A) -> send(To, call, M, A) end, S, Rs), Events};
effect({reply, M}, {call, From}, {S, Events}) -> {send(From, answer, M, S), Events};
effect({reply, M}, {chunk, Call, Rpc}, {S, Events}) -> {send(Rpc#install_snapshot_rpc.leader_id, {reply, Call, Rpc}, M, S), Events};
effect({reply, {read, Name}, {ok, Contents, _}}, _, A) -> did(#{read => #{event => 'AnswerRead', value => Name, contents => Contents}}), A;
effect({reply, {proposal, Id}, {wrap_reply, _}}, _, {#{fsm := leader}, _} = A) -> % ra_server_proc drops this effect in other states
    did(#{reply => #{id => Id, outcome => committed}}), A;
effect({send_snapshot, To, {Snapshots, Me, Term}}, _, {S, Events}) -> {sender:start(To, Snapshots, Me, Term, S), Events};
effect({start_snapshot_retry_timer, To, Millis}, _, {#{retries := Retries, now := Now, max := Max} = S, Events}) ->
    {S#{retries => Retries#{To => Now + 2 * Max * Millis div 30000}}, Events};
effect({cancel_snapshot_retry_timer, To}, _, {#{retries := Retries} = S, Events}) -> {S#{retries => maps:remove(To, Retries)}, Events};
effect({record_leader_msg, _}, _, {#{fsm := follower} = S, Events}) -> {S#{timer => none}, Events};
effect(start_election_timeout, _, {S, Events}) -> {timer(S), Events};
effect(_, _, A) -> A.

enter(Fsm, #{fsm := Old, ra := Ra0} = S0) ->
    {Ra, _} = ra_server:handle_state_enter(Fsm, Old, Ra0),
    S = S0#{fsm => Fsm, ra => Ra, timer => none},
    case Fsm of
        leader -> beat(S);
        await_condition -> wait(await_condition_timeout, S);
        receive_snapshot -> wait(receive_snapshot_timeout, S);
        _ -> timer(S)
    end.

%% Both waits last 30 seconds by default.
wait(Event, #{now := Now, max := Max} = S) -> S#{timer => {Event, Now + 2 * Max}}.

timer(#{timer := none, rand := R0, now := Now, min := Min, max := Max} = S) ->
    {N, R} = rand:uniform_s(Max - Min + 1, R0),
    S#{timer => {election_timeout, Now + Min + N - 1}, rand => R};
timer(S) -> S.

%% The clock. Ra's leader has a tick; its followers use the library aten, which detects failures by pings.

tick(#{now := Then, beat := Beat, others := Others, min := Min, heard := Heard, ra := Ra, fsm := Fsm} = S0) ->
    Now = Then + 1,
    S1 = S0#{now => Now},
    S2 = case Now rem Beat of
             0 when Fsm =:= leader -> beat(S1);
             _ -> S1
         end,
    S3 = case Now rem Beat of
             0 -> lists:foldl(fun (To, A) -> send(To, cast, ping, A) end, S2, Others);
             _ -> S2
         end,
    Leader = ra_server:leader_id(Ra),
    Suspect = not leads(S3) andalso element(2, maps:get(Leader, Heard, {1, 0})) + Min < Now,
    case S3 of
        #{timer := {Event, At}} when At =< Now ->
            case Event =/= election_timeout orelse has_timeout(S3) of true -> step([{cast, Event}], S3#{timer => none}); false -> S3 end;
        #{fsm := follower} when Suspect -> timer(S3);
        #{fsm := await_condition} when Suspect -> enter(follower, S3);
        _ -> S3
    end.

%% A call of a sender may time out. Its leader tries again later, though not while it transfers its leadership.
snapshot_timers(#{retries := Retries, now := Now, fsm := Fsm} = S0) ->
    Due = lists:sort([To || To := At <- Retries, At =< Now, Fsm =/= await_condition]),
    {S, Down} = sender:tick(S0#{retries => maps:without(Due, Retries)}),
    Events = Down ++ [{cast, {snapshot_retry_timeout, To}} || Fsm =:= leader, To <- Due],
    Events =/= [] andalso did(#{state => state(S)}),
    step(Events, S).

beat(#{ra := Ra0} = S) ->
    {Ra, Rpcs} = ra_server:make_rpcs(Ra0),
    element(1, lists:foldl(fun (E, A) -> effect(E, cast, A) end, {S#{ra => Ra}, []}, lists:flatten(Rpcs ++ ra_server:tick(Ra)))).

%% Messages

send(To, Kind, M, #{me := Me, boot := Boot} = S) ->
    D = #{send => [word(M), pack({Me, Boot, Kind, M})], to => name(To)},
    Notified = case Kind of {chunk, _} -> D#{tell => true}; _ -> D end,
    did(case is(Kind, M) of none -> Notified; Is -> Notified#{is => Is} end),
    S.

receive_({From, Boot, Kind, M}, #{heard := Heard, now := Now} = S0) ->
    {Last, _} = maps:get(From, Heard, {Boot, 0}),
    S1 = S0#{heard => Heard#{From => {Boot, Now}}},
    S = case Last of Boot -> S1; _ -> down(From, S1) end,
    case {Kind, M} of
        {_, ping} -> heard(From, S);
        {{chunk, Call}, _} -> step([{{chunk, Call, M}, M}], S);
        {{reply, Call, _}, _} -> step(sender:replied(Call, M, S));
        {call, _} -> step([{{call, From}, M}], S);
        _ -> step([{Kind, M}], S)
    end.

word({_, M}) -> word(M);
word(M) when is_tuple(M) -> element(1, M);
word(M) -> M.

%% Erlang notifies a follower when the leader's process has ended, even if it was started again at once.
down(From, #{ra := #{current_term := T} = Ra} = S) ->
    case ra_server:leader_id(Ra) of From -> timer(S#{gone => {From, T}}); _ -> S end.

heard(From, #{fsm := follower, gone := Gone, ra := #{current_term := T} = Ra} = S) ->
    case ra_server:leader_id(Ra) of From when Gone =/= {From, T} -> S#{timer => none}; _ -> S end;
heard(_, S) -> S.

%% Each chunk stands for the whole snapshot, and only the reply to the last one acknowledges it. Ra refuses an older term with the same record.
is({chunk, _}, #install_snapshot_rpc{term = T, meta = #{index := I, term := LT}}) ->
    #{type => 'AppendEntries', term => T, prevLogIndex => 0, prevLogTerm => 0, entries => #{length => I, lastTerm => LT}, leaderCommit => I};
is({reply, _, #install_snapshot_rpc{term = Asked, chunk_state = {_, Chunk}}}, #install_snapshot_result{term = T, last_index = I}) ->
    #{type => 'AppendEntriesResponse', term => T, success => T =< Asked, matchIndex => case Chunk of last -> I; next -> 0 end};
is({reply, _, _}, #append_entries_reply{} = M) -> is({follower, M});
is(_, M) -> is(M).

is(#request_vote_rpc{term = T, last_log_index = I, last_log_term = LT}) -> #{type => 'RequestVote', term => T, lastLogIndex => I, lastLogTerm => LT};
is(#request_vote_result{term = T, vote_granted = G}) -> #{type => 'RequestVoteResponse', term => T, voteGranted => G};
is(#append_entries_rpc{term = T, leader_commit = C, prev_log_index = I, prev_log_term = PT, entries = Es}) ->
    #{type => 'AppendEntries', term => T, prevLogIndex => I, prevLogTerm => PT, entries => entries(Es), leaderCommit => C};
is({_, #append_entries_reply{term = T, success = S, last_index = I}}) ->
    #{type => 'AppendEntriesResponse', term => T, success => S, matchIndex => I};
is(_) -> none.
