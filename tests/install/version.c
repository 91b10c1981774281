/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The smallest program: are the headers and the library of one version? */

#include <stdio.h>
#include <string.h>

#include <troupe/version.h>

int main(void)
{
    char headers[32];
    (void)snprintf(headers, sizeof(headers), "%d.%d.%d", TROUPE_VERSION_MAJOR, TROUPE_VERSION_MINOR,
                   TROUPE_VERSION_PATCH);
    (void)printf("troupe %s\n", troupe_version_text());
    return strcmp(troupe_version_text(), headers) == 0 ? 0 : 1;
}
