# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
#
# Those cases of the benchmark program that take some seconds each, whatever the options say.

. "$(dirname "$0")/bench.sh"

# ---- the published ping-pong: 100,000 publishes a client, and as many answers
run 0 "$BENCH" pubsub --case clients --shape node --load pingpong --by handle --placement default --clients 2 \
    --runs 1 --published --json
has OUT '"case":"pingpong","params":{"shape":"node","load":"pingpong","by":"handle","placement":"default","clients":2,"nodes":1,"messages_per_client":100000}'
has OUT '"unit":"msg","median":400000,'
nothing_lost
run 0 "$BENCH" pubsub --case clients --shape cluster --load pingpong --by handle --placement default --nodes 2 \
    --clients 2 --runs 1 --messages 100 --json
has OUT '"case":"pingpong","params":{"shape":"cluster"'
nothing_lost

# ---- a crowd of topics, and a cluster that does nothing
run 0 "$BENCH" pubsub --case hot-topics,random-topics,idle,watched --nodes 2 --runs 1 --messages 1000 --json
has_cases pubsub hot-topics-before hot-topics random-topics idle-cpu watched
nothing_lost

# ---- a million actors
run 0 "$BENCH" actor --case tree --runs 1 --messages 1 --json
has_cases actor tree
nothing_lost

# ---- large messages between two processes
run 0 "$BENCH" link --case oneway,roundtrip --size 1048576 --curve off --runs 1 --messages 20 --json
has OUT '"case":"oneway","params":{"size":1048576'
nothing_lost
run 0 "$BENCH" link --case bulk --runs 1 --seconds 0.1 --json
has_cases link bulk bulk-roundtrip-p99 bulk-suspicions
nothing_lost

finish
