# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
#
# The benchmark program: wrong arguments are refused, and what it measures comes out in every form. How fast
# anything was is no matter here.

. "$(dirname "$0")/bench.sh"

# ---- arguments
run 2 "$BENCH"
has ERR "which benchmark?"
run 2 "$BENCH" gatway
has ERR "no benchmark 'gatway'"
run 2 "$BENCH" gateway --case roundtrip,nonsense
has ERR "no case 'nonsense' in gateway"
run 2 "$BENCH" gateway --clients 0
has ERR "--clients wants N,..., not '0' (N from 1 to "
run 2 "$BENCH" actor --published
has ERR "unknown argument '--published'"
run 2 "$BENCH" actor --plot chart.txt
has ERR "ends in .svg or .png"
if is_installed gnuplot "an unwritable chart"; then
    run 2 "$BENCH" actor --plot "$WORK/none/chart.svg"
    has ERR "chart.svg can't be written: No such file or directory"
fi
run 1 sh -c '"$0" actor --case pingpong-one --runs 1 --messages 1 --json >/dev/full' "$BENCH"
has ERR "standard output can't be written"
run 0 "$BENCH" --help
has OUT "gateway"

# ---- one name, and what it means to each command
run 0 "$BENCH" gateway --help
has OUT "runs as long as the published ones"
run 0 "$BENCH" pubsub --help
has OUT "messages a client, as published"

# ---- topics: on one node, and between processes
run 0 "$BENCH" pubsub --case clients,names,fanout --shape node,cluster,broadcast --load oneway --by handle \
    --placement default --nodes 2 --clients 2 --runs 1 --messages 1 --json
for shape in node cluster broadcast; do
    has OUT "\"case\":\"oneway\",\"params\":{\"shape\":\"$shape\""
done
has_cases pubsub latency-p99 memory name-minus-handle path-minus-handle fanout
nothing_lost

# ---- with keys and a contract's message, there and back
run 0 "$BENCH" pubsub --case clients --shape cluster --load pingpong --keys --contract --nodes 2 --clients 2 \
    --runs 1 --messages 100 --json
has OUT '"keys":"on","message":"contract"'
nothing_lost

# ---- as the manual teaches
run 0 "$BENCH" stress --keys --direct --clients 1 --runs 1 --seconds 0.1
has OUT 'with keys, with link.direct'
run 0 "$BENCH" --version
has OUT 'troupe-bench 0.'

# ---- by name and by path, in each placement, with a chart if there is what draws it
plot=""
if is_installed gnuplot "the chart of topics"; then
    plot="--plot $WORK/topics.svg"
fi
for pair in name:together path:cross; do
    run 0 "$BENCH" pubsub --case clients --shape node --load oneway --by "${pair%:*}" --placement "${pair#*:}" \
        --dispatchers 2 --clients 1,2 --runs 1 --messages 10 --json $plot
    has OUT "\"by\":\"${pair%:*}\",\"placement\":\"${pair#*:}\",\"clients\":2"
    nothing_lost
done
if [ -n "$plot" ]; then
    run 0 cat "$WORK/topics.svg"
    has OUT "oneway"
    has OUT "</svg>"
fi

# ---- actors: all but the trees, which are large whatever the options say; some cases need two dispatchers
cases="pingpong pingpong-one pingpong-across pingpong-across-one pairs pairs-one pairs-quantum oneway
    oneway-across fanin ask ask-across ring ring-across spawn spawn-default memory"
# shellcheck disable=SC2086
run 0 "$BENCH" actor --case "$(echo $cases | tr ' ' ,)" --dispatchers 2 --runs 1 --messages 1 --json
# shellcheck disable=SC2086
has_cases actor $cases
nothing_lost

# ---- links, plain and encrypted
run 0 "$BENCH" link --case oneway,roundtrip --size 32 --runs 1 --messages 1 --json
for curve in off on; do
    for name in oneway roundtrip-p50; do
        has OUT "\"case\":\"$name\",\"params\":{\"size\":32,\"curve\":\"$curve\"}"
    done
done
nothing_lost

# ---- front doors: every case beside its twin, with a chart if there is what draws it
chart=$WORK/chart.svg
plot=""
if is_installed gnuplot "the chart of gateways"; then
    plot="--plot $chart"
fi
run 0 "$BENCH" gateway --case roundtrip,roundtrip-tls,datagrams,json --clients 1,20 --runs 1 \
    --messages 5000 --published --json $plot
for transport in tcp tls; do
    for mode in framed chunk; do
        for clients in 1 20; do
            has OUT "{\"transport\":\"$transport\",\"mode\":\"$mode\",\"clients\":$clients}"
        done
    done
done
has OUT '"case":"datagrams","params":{"transport":"udp","mode":"chunk","clients":20}'
for figure in json json-total json-min json-p50 json-p99 json-p99.9 json-max; do
    for pass in cold warm; do
        has OUT "\"case\":\"$figure\",\"params\":{\"transport\":\"tcp\",\"pass\":\"$pass\",\"clients\":20}"
    done
done
has OUT '"unit":"messages","median":5000,"min":5000,"max":5000,"runs":1,"baseline":5000'
if [ -n "$plot" ]; then
    run 0 cat "$chart"
    has OUT "json, warm"
    has OUT "roundtrip, tls, framed"
fi

# ---- a chat of two nodes, and of the two processes of its twin
run 0 "$BENCH" gateway --case chat --connections 5 --runs 1 --messages 1000 --seconds 0.1 --json
has OUT '"case":"chat","params":{"transport":"tls","nodes":2,"clients":5,"talkers":10}'
has OUT '"case":"chat-p99","params":{"transport":"tls","nodes":2,"clients":5,"talkers":1}'

# ---- JSON as a table
run 0 "$BENCH" gateway --case json --clients 3 --runs 1 --seconds 0.05
has OUT "json-p99"
has OUT "pass:warm clients:3"

# ---- one connection, which leaves the second of the two clients without work
run 0 "$BENCH" gateway --case connect --runs 1 --messages 1 --json
has_cases gateway connect
nothing_lost
lacks ERR "free()"

# ---- one who sends to many, and connections that do nothing
run 0 "$BENCH" gateway --case fanout --runs 1 --messages 100 --json
has_cases gateway fanout
nothing_lost
if [ "${TROUPE_TEST_FULL:-0}" != 0 ]; then # It takes seconds, however few they are.
    run 0 "$BENCH" gateway --case connections --connections 20 --runs 1 --json
    has OUT '"unit":"connections","median":20,'
    run 0 "$BENCH" gateway --case stalled --seconds 0.1 --json
    has_cases gateway stalled stalled-gap stalled-kept
fi

# ---- membership in simulated nodes; the real ones take ten seconds
run 0 "$BENCH" cluster --case scale --nodes 5,12 --json
has_cases cluster start-cpu start-time join-time crash-time crash-bytes idle-bytes
if is_installed gnuplot "the chart of clusters"; then
    run 0 "$BENCH" cluster --case scale --nodes 5,12 --plot "$WORK/scale.svg"
    grep -q "one crashes" "$WORK/scale.svg"
fi
if [ "${TROUPE_TEST_FULL:-0}" != 0 ]; then
    run 0 "$BENCH" cluster --case mesh --processes 3 --json
    has OUT '"unit":"messages","median":120,'
fi

# ---- last values
run 0 "$BENCH" last --case few --topics 300 --runs 1 --json
has_cases last marker retain retain-last
run 0 "$BENCH" last --case many --topics 300 --runs 1 --json
has_cases last memory memory-topic replay subscribe bystander

# ---- presence; its downing of a killed server takes seconds
run 0 "$BENCH" presence --case follow --runs 1 --json
has_cases presence follow
if [ "${TROUPE_TEST_FULL:-0}" != 0 ]; then
    run 0 "$BENCH" presence --case names --names 300 --runs 1 --json
    has_cases presence list one-name join bystander killed
fi

# ---- entities; the cases with a PostgreSQL server take half a minute
run 0 "$BENCH" entities --case tells --dispatchers 2 --runs 1 --messages 1000 --json
has_cases entities tells
if [ "${TROUPE_TEST_FULL:-0}" != 0 ]; then
    run 0 "$BENCH" entities --case writes,write,outbox,topic,kill,memory,more-entities,more-entries --runs 1 \
        --messages 1000 --json
    has_cases entities writes write outbox topic kill kill-total memory more-entities more-entries
fi

# ---- the codec, by way of the command line, which passes on arguments and status
run 0 "$TROUPE" bench rpc --case codec --runs 1 --messages 100 --json
has_cases rpc codec
run 2 "$TROUPE" bench gatway
has ERR "no benchmark 'gatway'"

# ---- typed calls: each kind by each way, and a server that is killed; a call without just one result fails it
run 0 "$BENCH" rpc --case oneway,oneway-parallel,twoway,twoway-parallel --payload 0,1024 --runs 1 \
    --messages 200 --json
for kind in oneway oneway-parallel twoway twoway-parallel; do
    for way in process node endpoint; do
        for payload in 0 1024; do
            has OUT "\"case\":\"$kind\",\"params\":{\"way\":\"$way\",\"payload\":$payload"
        done
    done
done
has OUT '"beside":"socket"'
has OUT '"beside":"zeromq"'
run 0 "$BENCH" rpc --case chaos --way endpoint --runs 1 --messages 2000 --json
has OUT '"case":"chaos","params":{"way":"endpoint"}'
run 2 "$BENCH" rpc --way door
has ERR "--way wants process|node|endpoint, not 'door'"

# ---- the hub: clients fail at the first byte that is not due, whichever server has sent it
run 0 "$BENCH" hub --clients 5 --dispatchers 2 --runs 1 --messages 300 --json
has_cases hub serialise fanout parse echo echo-cpu broadcast connect memory stalled-p99
has OUT '"case":"broadcast","params":{"clients":5,"window":32,"beside":"twin"}'
nothing_lost
if NODE_PATH=/usr/share/nodejs node -e 'require.resolve("ws")' 2>/dev/null; then
    has OUT '"case":"echo","params":{"clients":5,"window":32,"beside":"ws"}'
fi
if is_installed redis-server "the hub over Redis"; then
    has_cases hub redis redis-p50 redis-p99
fi
run 0 env PATH=/nowhere "$BENCH" hub --case echo,redis --clients 1 --runs 1 --messages 1
has ERR "Node's ws is left out"
has ERR "Redis is left out"

finish
