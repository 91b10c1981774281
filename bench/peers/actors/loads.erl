#!/usr/bin/env escript
%% SPDX-FileCopyrightText: The Troupe authors
%% SPDX-License-Identifier: Apache-2.0

%% The loads of loads.c in Erlang, with the same numbers and output. A process that gets a long queue keeps it off its
%% heap, which spares the garbage collector.

-mode(compile).

-define(LONG_QUEUE, [{message_queue_data, off_heap}]).
-define(RING_WORKERS, 100).
-define(RING_HOPS, 100000).
-define(COUNTING_MESSAGES, 1000000).
-define(FORK_WORKERS, 60).
-define(FORK_MESSAGES, 10000).
-define(BIG_WORKERS, 120).
-define(BIG_PINGS, 2000).
-define(CHAMENEOS_WORKERS, 100).
-define(CHAMENEOS_MEETINGS, 100000).
-define(BANKING_ACCOUNTS, 1000).
-define(BANKING_PAYERS, 800).
-define(BANKING_TRANSFERS, 50000).
-define(QUEENS_WORKERS, 20).
-define(QUEENS_ROW, 16#1fff).
-define(QUEENS_SPLIT_ROWS, 4).

main(_) ->
    Loads = [{"ring", fun ring/1, ?RING_HOPS},
             {"counting", fun counting/1, ?COUNTING_MESSAGES},
             {"fork-join", fun fork_join/1, ?FORK_WORKERS * ?FORK_MESSAGES},
             {"fibonacci", fun(Root) -> fibonacci_spawn(Root, 25), collect(1) end, 75025},
             {"big", fun big/1, ?BIG_WORKERS * ?BIG_PINGS},
             {"chameneos", fun chameneos/1, 2 * ?CHAMENEOS_MEETINGS},
             {"banking", fun banking/1, ?BANKING_TRANSFERS},
             {"queens", fun queens/1, 73712}],
    io:format("{~s}~n", [lists:join(",", [measure(Load) || Load <- Loads])]).

measure({Name, Load, Sum}) ->
    Sum = run(Load),
    {Microseconds, Sum} = timer:tc(fun() -> run(Load) end),
    io_lib:format("\"~s-ms\":~.2f", [Name, Microseconds / 1000]).

run(Load) ->
    Main = self(),
    spawn_opt(fun() -> Main ! {result, Load(self())} end, [link | ?LONG_QUEUE]),
    collect(1).

collect(Count) -> collect(Count, 0).

collect(0, Sum) -> Sum;
collect(Count, Sum) -> receive {result, Value} -> collect(Count - 1, Sum + Value) end.

for(End, End, _) -> ok;
for(Index, End, Body) -> Body(Index), for(Index + 1, End, Body).

scatter(Number, Bound) -> (((Number * 2654435761) band 16#ffffffff) bsr 12) rem Bound.

workers(Count, Options, Body) ->
    list_to_tuple([spawn_opt(fun() -> Body(Index) end, Options) || Index <- lists:seq(0, Count - 1)]).

tell(Workers, Index, Message) -> element(Index + 1, Workers) ! Message.

tell_all(Workers, Message) -> for(0, tuple_size(Workers), fun(Index) -> tell(Workers, Index, Message) end).

%% ---- Ring ----

ring(Root) ->
    Workers = workers(?RING_WORKERS, [], fun(Index) ->
        receive {start, All} -> ring_loop(Root, element((Index + 1) rem ?RING_WORKERS + 1, All)) end
    end),
    tell_all(Workers, {start, Workers}),
    tell(Workers, 0, 0),
    collect(1).

ring_loop(Root, Next) ->
    receive
        ?RING_HOPS -> Root ! {result, ?RING_HOPS};
        Hops -> Next ! Hops + 1, ring_loop(Root, Next)
    end.

%% ---- Counting ----

counting(Root) ->
    Counter = spawn_opt(fun() -> Root ! {result, counting_loop(0)} end, ?LONG_QUEUE),
    spawn(fun() -> for(0, ?COUNTING_MESSAGES, fun(_) -> Counter ! work end) end),
    collect(1).

counting_loop(?COUNTING_MESSAGES) -> ?COUNTING_MESSAGES;
counting_loop(Count) -> receive work -> counting_loop(Count + 1) end.

%% ---- Fork-join ----

fork_join(Root) ->
    Workers = workers(?FORK_WORKERS, ?LONG_QUEUE, fun(_) -> Root ! {result, fork_loop(0)} end),
    Deal = fun(Index) -> tell(Workers, Index, Index) end,
    for(0, ?FORK_MESSAGES, fun(_) -> for(0, ?FORK_WORKERS, Deal) end),
    collect(?FORK_WORKERS).

fork_loop(?FORK_MESSAGES) -> ?FORK_MESSAGES;
fork_loop(Count) -> receive Angle -> true = math:sin(Angle) < 1.0, fork_loop(Count + 1) end.

%% ---- Fibonacci ----

fibonacci_spawn(Parent, Index) ->
    spawn(fun() -> receive Own -> Parent ! {result, fibonacci(Own)} end end) ! Index.

fibonacci(Index) when Index =< 2 -> 1;
fibonacci(Index) ->
    fibonacci_spawn(self(), Index - 1),
    fibonacci_spawn(self(), Index - 2),
    collect(2).

%% ---- Big ----

big(Root) ->
    Workers = workers(?BIG_WORKERS, [], fun(Index) -> receive {start, All} -> big_ping(Root, All, Index, 0) end end),
    tell_all(Workers, {start, Workers}),
    collect(?BIG_WORKERS).

big_ping(Root, _, _, ?BIG_PINGS) ->
    Root ! {result, ?BIG_PINGS},
    big_serve();
big_ping(Root, Workers, Index, Count) ->
    tell(Workers, scatter(Index * ?BIG_PINGS + Count, ?BIG_WORKERS), self()),
    big_serve(),
    big_ping(Root, Workers, Index, Count + 1).

big_serve() ->
    receive
        reply -> ok;
        Sender -> Sender ! reply, big_serve()
    end.

%% ---- Chameneos ----

chameneos(Root) ->
    workers(?CHAMENEOS_WORKERS, [], fun(Index) -> chameneos_loop(Root, Index rem 3, 0) end),
    for(0, ?CHAMENEOS_MEETINGS, fun(_) -> receive {work, First, _} -> receive Second -> First ! Second end end end),
    for(0, ?CHAMENEOS_WORKERS, fun(_) -> receive {work, Worker, _} -> Worker ! stop end end),
    collect(?CHAMENEOS_WORKERS).

chameneos_loop(Root, Colour, Count) ->
    Root ! {work, self(), Colour},
    receive
        stop -> Root ! {result, Count};
        {work, Partner, Other} -> chameneos_loop(Root, Partner ! 2 * (Colour + Other) rem 3, Count + 1);
        Third -> chameneos_loop(Root, Third, Count + 1)
    end.

%% ---- Banking ----

banking(Root) ->
    Accounts = workers(?BANKING_ACCOUNTS, [], fun(_) -> banking_loop(Root, 0) end),
    for(0, ?BANKING_TRANSFERS, fun(Index) ->
        Payer = scatter(Index, ?BANKING_PAYERS),
        Payee = Payer + 1 + scatter(Index + 1, ?BANKING_ACCOUNTS - Payer - 1),
        tell(Accounts, Payer, {pay, element(Payee + 1, Accounts), 1})
    end),
    collect(?BANKING_TRANSFERS).

%% With a new reference, the inner receive skips the older messages without reading them.
banking_loop(Root, Balance) ->
    receive
        {pay, Payee, Amount} ->
            Request = make_ref(),
            Payee ! {deposit, self(), Request, Amount},
            receive Request -> Root ! {result, Amount} end,
            banking_loop(Root, Balance - Amount);
        {deposit, Payer, Request, Amount} ->
            Payer ! Request,
            banking_loop(Root, Balance + Amount)
    end.

%% ---- Queens ----

queens(Root) ->
    Workers = workers(?QUEENS_WORKERS, [], fun(_) -> queens_loop(Root) end),
    tell(Workers, 0, {0, 0, 0, 0}),
    queens_deal(Workers, 1, 0, 0).

queens_deal(_, Jobs, Jobs, Sum) -> Sum;
queens_deal(Workers, Jobs, Results, Sum) ->
    receive
        {result, Value} -> queens_deal(Workers, Jobs, Results + 1, Sum + Value);
        Job -> tell(Workers, Jobs rem ?QUEENS_WORKERS, Job), queens_deal(Workers, Jobs + 1, Results, Sum)
    end.

queens_loop(Root) ->
    receive {Row, Columns, Rising, Falling} -> Root ! {result, queens_row(Root, Row, Columns, Rising, Falling)} end,
    queens_loop(Root).

queens_row(_, _, ?QUEENS_ROW, _, _) -> 1;
queens_row(Root, Row, Columns, Rising, Falling) ->
    queens_place(Root, Row, Columns, Rising, Falling, ?QUEENS_ROW band bnot (Columns bor Rising bor Falling), 0).

queens_place(_, _, _, _, _, 0, Sum) -> Sum;
queens_place(Root, Row, Columns, Rising, Falling, Safe, Sum) ->
    Square = Safe band -Safe,
    {Taken, Up, Down} = {Columns bor Square, (Rising bor Square) bsl 1, (Falling bor Square) bsr 1},
    Found = case Row of
        ?QUEENS_SPLIT_ROWS -> queens_row(Root, Row, Taken, Up, Down);
        _ -> Root ! {Row + 1, Taken, Up, Down}, 0
    end,
    queens_place(Root, Row, Columns, Rising, Falling, Safe bxor Square, Sum + Found).
