// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// All tests that need no node, in one process.

import "./connection.js";
import "./events.js";
import "./groups.js";
import "./network.js";
import "./requests.js";
import "./sessions.js";
