/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The words of the language. The scanner (scan.l) cuts a source into them, remarks included; the parser
 * and the formatter read the same list.
 *
 * Thread rule: pure functions, but for trc_scan, which works on its source. */

#ifndef TROUPEC_TOKEN_H
#define TROUPEC_TOKEN_H

#include <stdint.h>

/* X(kind, text): words that mean something where a declaration or a clause may begin. */
#define TRC_KEYWORDS(X)                                                                                                \
    X(CONTRACT, "contract")                                                                                            \
    X(REVISION, "revision")                                                                                            \
    X(IMPORT, "import")                                                                                                \
    X(ENUM, "enum")                                                                                                    \
    X(MESSAGE, "message")                                                                                              \
    X(ERROR, "error")                                                                                                  \
    X(SERVICE, "service")                                                                                              \
    X(RESERVED, "reserved")                                                                                            \
    X(ONEWAY, "oneway")                                                                                                \
    X(STREAM, "stream")                                                                                                \
    X(RAISES, "raises")                                                                                                \
    X(DEADLINE, "deadline")                                                                                            \
    X(IDEMPOTENT, "idempotent")                                                                                        \
    X(PERMIT, "permit")

#define TRC_SIGNS(X)                                                                                                   \
    X(SEMICOLON, ";")                                                                                                  \
    X(COLON, ":")                                                                                                      \
    X(COMMA, ",")                                                                                                      \
    X(DOT, ".")                                                                                                        \
    X(EQUALS, "=")                                                                                                     \
    X(MINUS, "-")                                                                                                      \
    X(QUESTION, "?")                                                                                                   \
    X(ARROW, "->")                                                                                                     \
    X(PAREN_OPEN, "(")                                                                                                 \
    X(PAREN_CLOSE, ")")                                                                                                \
    X(SQUARE_OPEN, "[")                                                                                                \
    X(SQUARE_CLOSE, "]")                                                                                               \
    X(BRACE_OPEN, "{")                                                                                                 \
    X(BRACE_CLOSE, "}")

typedef enum trc_token_kind {
    TRC_TOKEN_END = 0,
    TRC_TOKEN_BAD, /* A fault that was told already. */
    TRC_TOKEN_NAME,
    TRC_TOKEN_NUMBER, /* With its unit, if it has one: 5, 1.5, 2s, 64KiB. */
    TRC_TOKEN_STRING, /* With its quotes. */
    TRC_TOKEN_DOC,    /* `/// ...` */
    TRC_TOKEN_REMARK, /* `// ...` */
#define TRC_TOKEN_ENUM(kind, text) TRC_TOKEN_##kind,
    TRC_KEYWORDS(TRC_TOKEN_ENUM) TRC_SIGNS(TRC_TOKEN_ENUM)
#undef TRC_TOKEN_ENUM
        TRC_TOKENS_LEN
} trc_token_kind_t;

typedef struct trc_token {
    trc_token_kind_t kind;
    uint32_t begin; /* Offsets in the source. */
    uint32_t end;
    bool is_taken; /* A doc comment that something has taken for its own. */
} trc_token_t;

static inline bool trc_token_is_remark(trc_token_kind_t kind)
{
    return kind == TRC_TOKEN_DOC || kind == TRC_TOKEN_REMARK;
}

struct trc_session;
struct trc_source;

/* Cuts the source into tokens. What is no token is reported and stands as TRC_TOKEN_BAD. */
void trc_scan(struct trc_session *session, struct trc_source *source);

#endif
