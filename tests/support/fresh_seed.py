# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The seed for cases whose checks hold for every seed; see "Seeds" in tests/README.md."""

import os

FRESH_SEED = int(os.environ.get("TROUPE_TEST_SEED", "1"))
