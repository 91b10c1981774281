#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# A sample of the judge's cells keeps the promises of the guarantee "Overload". `.ci/nightly flow` runs all cells.

set -euo pipefail
judge() {
    python3 "$TROUPE_SOURCE_DIR/scripts/lib/judge.py" --program "$TROUPE_BUILD_DIR/tests/troupe-judge" --jobs 1 "$@"
}

# Each of these cells fails with release 0.4.0.
judge '^(worker-pool|batch-reader|stash-until-ready|one-way-calls)/threads/3/small/64M/none' \
    '^(notify-and-fetch|fetch-by-.*|burst|hung-subscriber)/actors/3/large/64M/none' \
    '^(keep-fill-then-read|lossy-within-its-bound)/threads/1/large/64M/none' \
    '^two-subscribers/threads/3/small/1G/pause' '^file-splitter/threads/1/small/1G/stop'
judge '^wait-or-fail/.*/3/large/64M/cut'
judge '^absent-pool/threads/1/large/64M/none'
# The link thread's cached blocks must not look like progress, which would put off the verdict on stalled memory.
judge '^forgotten-subscriber/actors/3/small/64M/cut' '^worker-pool/actors/3/small/64M/none'
# Each of these fails with release 0.5.0.
judge '^(blocked-(subscriber|receiver)/actors|rate-limiter/threads)/3/small/1G/none' '^ticker/threads/1/small/1G/stop'
judge --every 59
