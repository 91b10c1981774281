/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Which connections become a pair when both nodes make several at once. */

#include "puppeteer.h"

#define LOW UINT64_C(0x1111)
#define HIGH UINT64_C(0xffff)

static pair_end_t end;
static puppet_t puppet;

/* A link that has dialled the puppet; returns the nonce of its connection. */
static uint64_t begin(uint64_t uid, uint64_t puppet_uid)
{
    puppet_open(&puppet, puppet_uid);
    pair_open(&end, uid);
    CHECK_OK(trp_link_dial(end.link, puppet.address, 0));
    puppet_frame_t hello = puppet_hear(&puppet, TRP_FRAME_HELLO);
    CHECK_EQ_U64(hello.pair.echo, 0);
    return hello.pair.nonce;
}

static void finish(void)
{
    trp_link_destroy(&end.link);
    puppet_close(&puppet);
}

/* Whether the session stands on the puppet's connection: pings on it are answered. */
static bool is_standing(uint32_t conn)
{
    puppet_ping(&puppet, conn, 1234);
    return puppet_hear(&puppet, TRP_FRAME_PONG).sequence == 1234;
}

/* The link answers the puppet's connection with a new one of its own, and the two carry a session. */
static void check_dialled_back(uint32_t conn, uint64_t nonce)
{
    puppet_frame_t hello = puppet_hear(&puppet, TRP_FRAME_HELLO);
    CHECK_EQ_U64(hello.pair.echo, nonce);
    puppet_welcome(&puppet, conn, nonce, hello.pair.nonce);
    CHECK_TRUE(is_standing(conn));
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void the_leader_s_choice_holds_though_the_peer_answers_twice(void)
{
    uint64_t ours = begin(LOW, HIGH);
    uint64_t first = 77;
    uint64_t second = ~ours ^ first; /* As a pair it would have the higher id. */
    uint32_t one = puppet_hello(&puppet, end.link, first, 0);
    puppet_frame_t welcome = puppet_hear(&puppet, TRP_FRAME_WELCOME);
    CHECK_EQ_U64(welcome.pair.nonce, ours);
    CHECK_EQ_U64(welcome.pair.echo, first);
    /* The puppet had dialled back before it knew; that connection is nobody's. */
    uint32_t two = puppet_hello(&puppet, end.link, second, ours);
    puppet_ping(&puppet, two, 1);
    puppet_welcome(&puppet, one, first, ours);
    CHECK_TRUE(is_standing(one));
    puppet_ping(&puppet, two, 2);
    CHECK_EQ_U64(puppet_hear_reply(&puppet, two), TRP_FRAME_REFUSE);
    CHECK_TRUE(is_standing(one));
    CHECK_EQ_U64(pair_events(&end, TRP_LINK_EVENT_UP), 1);
    CHECK_EQ_U64(pair_events(&end, TRP_LINK_EVENT_LOST), 0);
    finish();
}

static void who_follows_takes_the_leader_s_choice_and_matches_the_other_anew(void)
{
    uint64_t ours = begin(HIGH, LOW);
    (void)puppet_hello(&puppet, end.link, 77, 0);
    /* Our connection was kept in mind for the first; the leader says it is the second's. */
    uint32_t two = puppet_hello(&puppet, end.link, 78, ours);
    CHECK_EQ_U64(puppet_hear(&puppet, TRP_FRAME_WELCOME).pair.echo, 78);
    puppet_frame_t hello = puppet_hear(&puppet, TRP_FRAME_HELLO);
    CHECK_EQ_U64(hello.pair.echo, 77);
    CHECK_TRUE(hello.pair.nonce != ours);
    CHECK_TRUE(is_standing(two));
    finish();
}

/* The restarted peer refuses that connection, so it would wait for an answer until its handshake timed out. */
static void a_connection_for_an_earlier_incarnation_is_no_partner(void)
{
    puppet_open(&puppet, HIGH);
    pair_open(&end, LOW);
    CHECK_OK(trp_link_dial(end.link, puppet.address, HIGH - 1));
    CHECK_EQ_U64(puppet_hear(&puppet, TRP_FRAME_HELLO).pair.echo, 0);
    uint32_t one = puppet_hello(&puppet, end.link, 77, 0);
    check_dialled_back(one, 77);
    finish();
}

static void a_hangup_leaves_the_peer_its_partner(void)
{
    uint64_t ours = begin(LOW, HIGH);
    uint32_t one = puppet_hello(&puppet, end.link, 77, 0);
    CHECK_EQ_U64(puppet_hear(&puppet, TRP_FRAME_WELCOME).pair.echo, 77);
    trp_link_hangup(end.link, puppet.address);
    /* Commands run in order, so the HELLO of this dial shows that the hangup is done. */
    CHECK_OK(trp_link_dial(end.link, puppet.address, HIGH - 1));
    (void)puppet_hear(&puppet, TRP_FRAME_HELLO);
    puppet_welcome(&puppet, one, 77, ours);
    CHECK_TRUE(is_standing(one));
    finish();
}

/* The partner fails because the puppet does not answer it in time. */
static void a_peer_whose_partner_fails_is_dialled_back(void)
{
    (void)begin(LOW, HIGH);
    uint32_t one = puppet_hello(&puppet, end.link, 77, 0);
    CHECK_EQ_U64(puppet_hear(&puppet, TRP_FRAME_WELCOME).pair.echo, 77);
    check_dialled_back(one, 77);
    finish();
}

static void a_peer_that_believes_in_another_session_hears_of_it(void)
{
    uint64_t ours = begin(LOW, HIGH);
    uint32_t one = puppet_hello(&puppet, end.link, ~ours, ours); /* No pair has a higher id. */
    CHECK_TRUE(is_standing(one));
    uint32_t two = puppet_hello(&puppet, end.link, 78, 0);
    uint64_t other = puppet_hear(&puppet, TRP_FRAME_HELLO).pair.nonce;
    puppet_welcome(&puppet, two, 78, other);
    puppet_ping(&puppet, two, 1);
    puppet_ping(&puppet, two, 2);
    CHECK_EQ_U64(puppet_hear_reply(&puppet, two), TRP_FRAME_REFUSE);
    CHECK_TRUE(is_standing(one));
    CHECK_EQ_U64(pair_events(&end, TRP_LINK_EVENT_LOST), 0);
    finish();
}

/* Two sessions, one after the other; returns the puppet's connection of the first. */
static uint32_t begin_twice(void)
{
    uint64_t ours = begin(LOW, HIGH);
    uint32_t one = puppet_hello(&puppet, end.link, ours ^ 1, ours); /* None has a lower id. */
    CHECK_TRUE(is_standing(one));
    uint32_t two = puppet_hello(&puppet, end.link, 78, 0);
    uint64_t other = puppet_hear(&puppet, TRP_FRAME_HELLO).pair.nonce;
    puppet_welcome(&puppet, two, 78, other);
    CHECK_TRUE(is_standing(two));
    return one;
}

static void a_better_pair_takes_over(void)
{
    (void)begin_twice();
    CHECK_EQ_U64(pair_events(&end, TRP_LINK_EVENT_LOST), 0);
    finish();
}

/* The peer has begun to stop before it knew of the better pair. */
static void a_good_bye_on_the_pair_before_is_heard(void)
{
    const trp_frame_header_t bye = {.kind = TRP_FRAME_BYE, .lane = TRP_LANE_CONTROL};
    puppet_say(&puppet, begin_twice(), bye, NULL);
    CHECK_EVENTUALLY(pair_events(&end, TRP_LINK_EVENT_BYE) == 1, PAIR_WAIT_MS);
    CHECK_EQ_U64(pair_events(&end, TRP_LINK_EVENT_LOST), 0);
    finish();
}

static void nonces_that_a_peer_must_not_choose_make_no_session(void)
{
    uint64_t ours = begin(LOW, HIGH);
    uint32_t same = puppet_hello(&puppet, end.link, ours, ours); /* As ours: the pair's id is 0. */
    (void)puppet_hello(&puppet, end.link, 77, 0);
    CHECK_EQ_U64(puppet_hear(&puppet, TRP_FRAME_WELCOME).pair.echo, 77);
    (void)puppet_hello(&puppet, end.link, 77, ours); /* As another's. */
    puppet_ping(&puppet, same, 1);
    puppet_ping(&puppet, same, 2);
    CHECK_EQ_U64(puppet_hear_reply(&puppet, same), TRP_FRAME_REFUSE);
    CHECK_EQ_U64(pair_events(&end, TRP_LINK_EVENT_UP), 0);
    finish();
}

/* A pair's id is made of both nonces, so the peer can have it be that of the session that stands. */
static void a_pair_with_the_id_of_the_present_session_makes_none(void)
{
    uint64_t ours = begin(HIGH, LOW);
    uint32_t one = puppet_hello(&puppet, end.link, 77, ours);
    CHECK_TRUE(is_standing(one));
    (void)puppet_hello(&puppet, end.link, 78, 0);
    uint64_t other = puppet_hear(&puppet, TRP_FRAME_HELLO).pair.nonce;
    puppet.generation = 9;
    uint32_t three = puppet_hello(&puppet, end.link, other ^ ours ^ 77, other);
    puppet_ping(&puppet, three, 1);
    puppet_ping(&puppet, three, 2);
    CHECK_EQ_U64(puppet_hear_reply(&puppet, three), TRP_FRAME_REFUSE);
    CHECK_TRUE(is_standing(one));
    CHECK_EQ_U64(pair_events(&end, TRP_LINK_EVENT_LOST), 0);
    finish();
}

/* The lane's WELCOME is the first that comes after the control connection could have been given up. */
static void a_lane_that_comes_late_does_not_sweep_its_control_connection_away(void)
{
    (void)begin(HIGH, LOW);
    (void)puppet_hello(&puppet, end.link, 77, 0);
    check_pause(2 * TRP_LINK_HANDSHAKE_MS + 500);
    int patience = 0;
    (void)zmq_setsockopt(puppet.router, ZMQ_RCVTIMEO, &patience, sizeof(patience));
    while (puppet_hear(&puppet, TRP_FRAME_HELLO).kind != 0) {
    } /* Of attempts that are over. */
    patience = (int)PAIR_WAIT_MS;
    (void)zmq_setsockopt(puppet.router, ZMQ_RCVTIMEO, &patience, sizeof(patience));
    uint64_t ours = puppet_hear(&puppet, TRP_FRAME_HELLO).pair.nonce;
    uint32_t lane = puppet_connect(&puppet, end.link);
    puppet_welcome_lane(&puppet, lane, TRP_LANE_ORDINARY, (const uint64_t[]){77, ours});
    CHECK_EQ_U64(puppet_hear(&puppet, TRP_FRAME_WELCOME).pair.echo, 77);
    CHECK_EVENTUALLY(pair_is_up(&end, LOW), PAIR_WAIT_MS);
    finish();
}

static void attempts_to_dial_back_are_bounded(void)
{
    puppet_open(&puppet, HIGH);
    pair_open(&end, LOW);
    puppet_t crowd[8];
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(crowd); i++) {
        puppet_open(&crowd[i], HIGH);
        (void)snprintf(crowd[i].address, sizeof(crowd[i].address), "%s", puppet.address);
        (void)puppet_hello(&crowd[i], end.link, 100 + i, 0);
    }
    uint32_t heard = 0;
    int patience = 300;
    (void)zmq_setsockopt(puppet.router, ZMQ_RCVTIMEO, &patience, sizeof(patience));
    while (puppet_hear(&puppet, TRP_FRAME_HELLO).kind == TRP_FRAME_HELLO) {
        heard++;
    }
    CHECK_EQ_U64(heard, TRP_LINK_ANSWERS_MAX);
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(crowd); i++) {
        puppet_close(&crowd[i]);
    }
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(the_leader_s_choice_holds_though_the_peer_answers_twice),
    CHECK_CASE(who_follows_takes_the_leader_s_choice_and_matches_the_other_anew),
    CHECK_CASE(a_connection_for_an_earlier_incarnation_is_no_partner),
    CHECK_CASE(a_hangup_leaves_the_peer_its_partner),
    CHECK_CASE(a_peer_whose_partner_fails_is_dialled_back),
    CHECK_CASE(a_peer_that_believes_in_another_session_hears_of_it),
    CHECK_CASE(a_better_pair_takes_over),
    CHECK_CASE(a_good_bye_on_the_pair_before_is_heard),
    CHECK_CASE(nonces_that_a_peer_must_not_choose_make_no_session),
    CHECK_CASE(a_pair_with_the_id_of_the_present_session_makes_none),
    CHECK_CASE(a_lane_that_comes_late_does_not_sweep_its_control_connection_away),
    CHECK_CASE(attempts_to_dial_back_are_bounded),
};

CHECK_MAIN("link.pairing", cases)
