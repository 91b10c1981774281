# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

store.url: ./shop.db
cluster:
  seeds: [127.0.0.1:7001]
  guest: true
