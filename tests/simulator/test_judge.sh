#!/usr/bin/env bash
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# A sample of the judge's cells keeps the promises of the guarantee "Overload". `.ci/nightly flow` runs all cells.

set -euo pipefail
exec python3 "$TROUPE_SOURCE_DIR/scripts/lib/judge.py" --program "$TROUPE_BUILD_DIR/tests/troupe-judge" --jobs 1 \
    '^two-subscribers/.*/none'
