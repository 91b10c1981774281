/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* For the manual's examples: the names that troupe_page(TARGET page) generates. */

#ifndef TROUPE_TESTS_DOCS_PAGE_H
#define TROUPE_TESTS_DOCS_PAGE_H

#include <troupe/gateway.h>

#define PAGE_FILE_LEN 1u

extern const troupe_http_file_t page_files[PAGE_FILE_LEN];

#endif
