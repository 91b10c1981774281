# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# The actions of `troupe durable` for schedules and for the state of a job. compat.results reads values with them.

. "$(dirname "$0")/common.sh"

durable() { run "$1" "$TROUPE" durable --socket "$WORK/a.sock" jobs "${@:2}"; }

start_node a "--store.url=$WORK/store.db"
durable 0 schedule night report --cron '30 2 * * *' --zone Asia/Kathmandu
has OUT "T20:45:00Z"
durable 0 schedule launch --at 2100-01-31T09:00:00+01:00
has OUT "next: 2100-01-31T08:00:00Z"
durable 0 schedule launch --at 2100-01-31T09:00:00.0004+01:00
has OUT "next: 2100-01-31T08:00:00Z"
durable 0 schedule past --at 2020-01-01T00:00:00Z
has OUT "next: never"
durable 0 schedule often tick --every 15m
durable 0 schedule soon now --delay 1ms --key k
run 0 "$TROUPE" sub --socket "$WORK/a.sock" --consumer work --count 1 --headers jobs
has OUT "Troupe-Order-Key: k"
has OUT "jobs: now"

kill -KILL "$PID"
ended 137 "$PID"
start_node a "--store.url=$WORK/store.db"
durable 0 schedules
OUT=$(tr -s ' ' <<<"$OUT")
has OUT "launch 2100-01-31T08:00:00Z never"
has OUT "never 30 2 * * * Asia/Kathmandu"
has OUT "never 15m"
lacks OUT soon
durable 0 cancel often
durable 1 cancel often
has ERR "no such schedule"
durable 0 schedules --json
has OUT '"body":"report"'
has OUT '"skipped":0'
lacks OUT often

durable 2 schedule wrong --cron '0 0 32 * *'
has ERR 'day of month is "32"'
durable 2 schedule wrong --cron @daily --zone ../../etc/passwd
has ERR "is unknown"
durable 2 schedule wrong
has ERR "exactly one"
durable 2 schedule wrong --at 2030-02-30T00:00:00Z
durable 2 schedule wrong --every 0
durable 2 schedule --every 1h
durable 2 schedules --cron @daily
durable 2 result --seq 1

durable 4 result --consumer other --seq 1 --wait 300
has ERR "no_consumer"
durable 1 result --consumer work --seq 1 --json
has OUT '"state":"unknown"'

finish
