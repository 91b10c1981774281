/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Authorities and certificates in files. Thread rule: the thread that runs the case. */

#ifndef TROUPE_TESTS_GATEWAY_PAPERS_H
#define TROUPE_TESTS_GATEWAY_PAPERS_H

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "support/check.h"

typedef struct paper {
    EVP_PKEY *key;
    X509 *certificate;
    char certificate_file[96];
    char key_file[96];
} paper_t;

static char papers_folder[64];

static void papers_open(void)
{
    (void)snprintf(papers_folder, sizeof(papers_folder), "/tmp/troupe-tls-XXXXXX");
    REQUIRE(mkdtemp(papers_folder) != NULL);
}

static void papers_close(void)
{
    char command[128];
    (void)snprintf(command, sizeof(command), "rm -rf %s", papers_folder);
    CHECK_EQ_I64(system(command), 0);
}

static void paper_extend(X509 *certificate, X509 *issuer, int nid, const char *value)
{
    X509V3_CTX context;
    X509V3_set_ctx(&context, issuer, certificate, NULL, NULL, 0);
    X509_EXTENSION *extension = X509V3_EXT_conf_nid(NULL, &context, nid, value);
    REQUIRE(extension != NULL && X509_add_ext(certificate, extension, -1) == 1);
    X509_EXTENSION_free(extension);
}

static void paper_save(paper_t *paper, const char *file)
{
    (void)snprintf(paper->certificate_file, sizeof(paper->certificate_file), "%s/%s.pem",
                   papers_folder, file);
    (void)snprintf(paper->key_file, sizeof(paper->key_file), "%s/%s.key", papers_folder, file);
    FILE *out = fopen(paper->certificate_file, "w");
    REQUIRE(out != NULL && PEM_write_X509(out, paper->certificate) == 1 && fclose(out) == 0);
    out = fopen(paper->key_file, "w");
    REQUIRE(out != NULL && PEM_write_PrivateKey(out, paper->key, NULL, NULL, 0, NULL, NULL) == 1 &&
            fclose(out) == 0);
}

/* A certificate for that name, or of an authority; `issuer` NULL: it signs itself. */
static void paper_issue(paper_t *paper, const char *file, const char *name, const paper_t *issuer,
                        bool is_authority)
{
    static long serial = 1;
    char names[128];
    paper->key = EVP_EC_gen("P-256");
    paper->certificate = X509_new();
    REQUIRE(paper->key != NULL && paper->certificate != NULL);
    X509 *signer = issuer != NULL ? issuer->certificate : paper->certificate;
    X509_NAME *subject = X509_NAME_new();
    (void)X509_set_version(paper->certificate, X509_VERSION_3);
    (void)ASN1_INTEGER_set(X509_get_serialNumber(paper->certificate), serial++);
    (void)X509_gmtime_adj(X509_getm_notBefore(paper->certificate), -3600);
    (void)X509_gmtime_adj(X509_getm_notAfter(paper->certificate), 86400);
    (void)X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_ASC, (const unsigned char *)name, -1,
                                     -1, 0);
    (void)X509_set_subject_name(paper->certificate, subject);
    X509_NAME_free(subject);
    (void)X509_set_issuer_name(paper->certificate, X509_get_subject_name(signer));
    (void)X509_set_pubkey(paper->certificate, paper->key);
    if (is_authority) {
        paper_extend(paper->certificate, signer, NID_basic_constraints, "critical,CA:TRUE");
    } else {
        (void)snprintf(names, sizeof(names), "DNS:%s", name);
        paper_extend(paper->certificate, signer, NID_subject_alt_name, names);
    }
    REQUIRE(X509_sign(paper->certificate, issuer != NULL ? issuer->key : paper->key, EVP_sha256()) >
            0);
    paper_save(paper, file);
}

/* A certificate for that name, signed by `issuer`; NULL: an authority that signs itself. */
static void paper_make(paper_t *paper, const char *file, const char *name, const paper_t *issuer)
{
    paper_issue(paper, file, name, issuer, issuer == NULL);
}

static void paper_free(paper_t *paper)
{
    EVP_PKEY_free(paper->key);
    X509_free(paper->certificate);
}

#endif
