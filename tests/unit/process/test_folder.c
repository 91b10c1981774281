/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Relative paths in the options, in a process that changes its working folder. */

#include <ftw.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "base/file.h"
#include "support/check.h"

#define WAIT_MS 20000u

static char folder[32];

static void begin(void)
{
    (void)snprintf(folder, sizeof(folder), "/tmp/troupe-folder-XXXXXX");
    REQUIRE(mkdtemp(folder) != NULL && chdir(folder) == 0 && mkdir("later", 0700) == 0);
}

static int remove_file(const char *path, const struct stat *about TRP_UNUSED, int kind TRP_UNUSED,
                       struct FTW *place TRP_UNUSED)
{
    return remove(path);
}

/* Nothing was created in the later folder. */
static void end(void)
{
    CHECK(chdir(folder) == 0 && rmdir("later") == 0);
    /* NOLINTNEXTLINE(concurrency-mt-unsafe): the node has ended. */
    CHECK(chdir("/") == 0 && nftw(folder, remove_file, 4, FTW_DEPTH | FTW_PHYS) == 0);
}

static void a_node_and_its_successor_keep_their_files_after_a_chdir(void)
{
    char public_key[TROUPE_KEY_SIZE];
    char secret_key[TROUPE_KEY_SIZE];
    troupe_node_t *node = NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.bind = "127.0.0.1:0";
    options.secret_key_file = "key";
    options.peers_file = "peers";
    options.admin_socket = "socket";
    options.store_url = "store.db";
    begin();
    REQUIRE_OK(troupe_key_generate(public_key, secret_key));
    REQUIRE_OK(trp_file_replace("key", secret_key, strlen(secret_key)));
    REQUIRE(chmod("key", 0600) == 0);
    REQUIRE_OK(troupe_node_create(&options, &node));
    CHECK(chdir("later") == 0);
    CHECK_OK(troupe_node_start(node));
    CHECK_OK(troupe_node_reload_keys(node));
    CHECK_OK(troupe_node_recreate(&options, &node));
    CHECK_OK(troupe_node_start(node));
    CHECK(access("../socket", F_OK) == 0 && access("../store.db", F_OK) == 0);
    troupe_node_destroy(&node);
    CHECK(access("../socket", F_OK) != 0);
    end();
}

static void an_admin_socket_opens_in_a_folder_whose_path_is_too_long_for_it(void)
{
    char name[128] = "";
    troupe_node_t *node = NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.admin_socket = "socket";
    memset(name, 'a', sizeof(name) - 1);
    begin();
    REQUIRE(mkdir(name, 0700) == 0 && chdir(name) == 0);
    CHECK_OK(troupe_node_create(&options, &node));
    CHECK_OK(troupe_node_start(node));
    CHECK(access("socket", F_OK) == 0);
    troupe_node_destroy(&node);
    end();
}

static void check_record(const troupe_log_record_t *record, void *secret)
{
    for (size_t i = 0; i < record->field_count; i++) {
        CHECK(strstr(record->fields[i].value, secret) == NULL);
    }
}

static void a_secret_in_place_of_its_file_is_not_logged_as_a_path(void)
{
    char secret[] = "Hunter2x";
    troupe_node_t *node = NULL;
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.secret_key_file = secret;
    options.log = check_record;
    options.log_user = secret;
    begin();
    CHECK_ERR(troupe_node_create(&options, &node), TROUPE_ECONFIG);
    end();
}

static troupe_err_t rotate_log(troupe_node_t *node, troupe_config_t *config TRP_UNUSED,
                               void *user TRP_UNUSED)
{
    CHECK(rename("log", "log.1") == 0 && chdir("later") == 0 && kill(getpid(), SIGHUP) == 0);
    CHECK_EVENTUALLY(access("../log", F_OK) == 0 || access("log", F_OK) == 0, WAIT_MS);
    return troupe_node_leave(node);
}

static void troupe_main_reopens_its_log_in_the_same_folder(void)
{
    char *words[] = {(char[]){"test"}, (char[]){"--log.file=log"}, (char[]){"--admin.socket=none"},
                     NULL};
    begin();
    CHECK_EQ_I64(troupe_main(3, words, rotate_log, NULL), 0);
    end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_node_and_its_successor_keep_their_files_after_a_chdir),
    CHECK_CASE(an_admin_socket_opens_in_a_folder_whose_path_is_too_long_for_it),
    CHECK_CASE(a_secret_in_place_of_its_file_is_not_logged_as_a_path),
    CHECK_CASE(troupe_main_reopens_its_log_in_the_same_folder),
};

CHECK_MAIN("process.folder", cases)
