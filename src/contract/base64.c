/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Base64. */

#include "contract/base64.h"

void trp_base64_encode(const uint8_t *data, size_t size, char out[4])
{
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    uint32_t bits = (uint32_t)data[0] << 16 | (size > 1 ? (uint32_t)data[1] << 8 : 0) |
                    (size > 2 ? (uint32_t)data[2] : 0);
    out[0] = digits[bits >> 18];
    out[1] = digits[bits >> 12 & 63];
    out[2] = '=';
    out[3] = '=';
    if (size > 1) {
        out[2] = digits[bits >> 6 & 63];
    }
    if (size > 2) {
        out[3] = digits[bits & 63];
    }
}

/* -1: it is none. */
static int base64_digit(char c)
{
    if (c >= 'A' && c <= 'Z') {
        return c - 'A';
    }
    if (c >= 'a' && c <= 'z') {
        return c - 'a' + 26;
    }
    if (c >= '0' && c <= '9') {
        return c - '0' + 52;
    }
    return c == '+' ? 62 : c == '/' ? 63 : -1;
}

bool trp_base64_decode(const char *text, size_t size, uint8_t *out, size_t *ret_size)
{
    uint32_t bits = 0;
    unsigned held = 0; /* Bits that are not yet written. */
    size_t written = 0;
    if (size > 0 && size % 4 == 0 && text[size - 1] == '=') {
        size -= text[size - 2] == '=' ? 2 : 1;
    }
    for (size_t i = 0; i < size; i++) {
        int digit = base64_digit(text[i]);
        if (digit < 0) {
            return false;
        }
        bits = bits << 6 | (uint32_t)digit;
        held += 6;
        if (held >= 8) {
            held -= 8;
            out[written++] = (uint8_t)(bits >> held);
        }
    }
    /* One digit alone is no byte, and what is left over is zero: one meaning, one text. */
    if (size % 4 == 1 || (bits & ((1u << held) - 1)) != 0) {
        return false;
    }
    *ret_size = written;
    return true;
}
