%% Ra's snapshots, on the port's disk. As in ra_log_snapshot, a snapshot is a file with a checksum, which is sent in chunks.
-module(ra_snapshot).
-compile([export_all, nowarn_export_all]).

%% current and pending are files; accepting is {{Index, Term}, the number of the next chunk, the chunks so far}
-record(s, {current, pending, accepting}).

init(File) -> #s{current = File}.

encode(Meta, Machine) -> Data = term_to_binary({Meta, Machine}, [deterministic]), <<(erlang:crc32(Data)):32, Data/binary>>.
decode(undefined) -> undefined;
decode(<<Checksum:32, Data/binary>>) -> Checksum = erlang:crc32(Data), binary_to_term(Data).

index_term(undefined) -> undefined;
index_term(File) -> {#{index := I, term := T}, _} = decode(File), {I, T}.

file(#s{current = File}) -> File.
current(#s{current = File}) -> index_term(File).
recovery_checkpoint(_) -> undefined.

%% A server's own snapshot is written in the background, one at a time

pending(#s{pending = File}) -> File.
begin_snapshot(Meta, Machine, #s{pending = undefined} = S) -> S#s{pending = encode(Meta, Machine)};
begin_snapshot(_, _, S) -> S.
complete_snapshot(#s{pending = File} = S) -> S#s{current = File, pending = undefined}.

%% A leader's snapshot. What does not match here does not match in Ra either, and ends the server.

begin_accept(#{index := I, term := T}, S) -> {ok, S#s{accepting = {{I, T}, 1, <<>>}}}.
accepting(#s{accepting = {IndexTerm, _, _}}) -> IndexTerm.
abort_accept(S) -> S#s{accepting = undefined}.

accept_chunk(Chunk, N, #s{accepting = {IndexTerm, N, Part}} = S) -> S#s{accepting = {IndexTerm, N + 1, <<Part/binary, Chunk/binary>>}};
accept_chunk(_, N, #s{accepting = {_, Next, _}} = S) when N < Next -> S.

complete_accept(Chunk, N, _, #s{accepting = {_, N, Part}}) ->
    File = <<Part/binary, Chunk/binary>>,
    {_, Machine} = decode(File),
    port:write({snapshot, installed, File}),
    port:did(#{sync => snapshot}),
    {#s{current = File}, Machine, [], []}.
