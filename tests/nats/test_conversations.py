# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The same conversations with nats-server and with Troupe. The results are equal, but for the listed differences."""

import socket

from harness import Client, Message, NatsServer, Node, block, connect, equal, pub, run, scratch_file, until

MIB = 1 << 20


def sub(*subjects):
    return "".join(f"SUB {subject} {sid}\r\n" for sid, subject in enumerate(subjects, 1))


def pubs(*subjects):
    return "".join(pub(subject, str(number)) for number, subject in enumerate(subjects))


# A step is what the first client sends, or (client, text). Each step is flushed, and so is each client at the end.
SAME = {
    "own message": [sub("a") + pub("a", "hello")],
    "another client": [sub("a"), (1, pubs("a", "b", "a", "A"))],
    "no history": [pub("a") + sub("a")],
    "any bytes": [sub("a") + pub("a", "".join(map(chr, range(256))) + "\r\nPING\r\n")],
    "sizes": [sub("a"), *((1, pub("a", "x" * size)) for size in (0, 9, 10, 4096, 65536, 65537, MIB))],
    "wildcards": [sub("a.*", "a.>", "*.b", ">", "*", "a.*.c"), (1, pubs("a", "a.b", "a.b.c", "b.b", "ab"))],
    "stars in words": [sub("a*", "a.b>") + pubs("a*", "ab", "a.b>", "a.bc")],
    "published wildcards": [sub("a.*", "a.b") + pubs("a.*", "a.>")],
    "empty tokens": [sub(">") + pubs("a..b", ".a", "a.", "a")],
    "UTF-8": [sub("\xc3\xa4.*") + pubs("\xc3\xa4.\xe2\x82\xac")],
    "one subject twice": [sub("a", "a") + pub("a") + "UNSUB 1\r\n" + pub("a")],
    "one sid twice": ["SUB a x\r\nSUB b x\r\n" + pubs("a", "b")],
    "a sid again": ["SUB a x\r\n" + pub("a") + "UNSUB x\r\nSUB b x\r\n" + pubs("a", "b")],
    "unsubscribe at once": [sub("a") + "UNSUB 1\r\nUNSUB 9\r\n" + pub("a")],
    "auto-unsubscribe": [sub("a") + "UNSUB 1 2\r\n" + pubs(*"aaaa")],
    "a maximum counts earlier messages": [sub("a", "a") + pubs(*"aa"), "UNSUB 1 3\r\nUNSUB 2 1\r\n" + pubs(*"aa")],
    "a maximum is raised": [sub("a") + "UNSUB 1 1\r\nUNSUB 1 3\r\n" + pubs(*"aaaa")],
    "odd maximums": [sub("a", "a") + "UNSUB 1 0\r\nUNSUB 2 -1\r\n" + pub("a")],
    "queue groups": [sub("a q", "a r", "* s", "a"), (1, pubs(*"aab"))],
    "request and reply": [sub("a"), (1, sub("r.*") + pub("a", "?", "r.1")), pubs("r.1", "r.1")],
    "a reply to a third client": [sub("a"), (2, sub("r")), (1, pub("a", "?", "r")), pub("r", "!")],
    "a watched reply": [sub("a"), (2, sub("r.>")), (1, sub("r.*") + pub("a", "?", "r.2")), pub("r.2", "!")],
    "a reply to two subscriptions": [sub("a"), (1, sub("r.*", "r.*") + pub("a", "?", "r.3")), pub("r.3", "!")],
    "a reply that asks": [sub("a", "s"), (1, sub("r.*") + pub("a", "?", "r.4")), pub("r.4", "!", "s"), (1, pub("s"))],
    "no responders": [(1, sub("r.>")), sub("r.*") + pub("nobody", "", "r.1")],
    "no responders, unwanted": [connect(no_responders=False) + sub("r") + pub("nobody", "", "r")],
    "no echo": [(1, sub("a")), connect(echo=False) + sub("a", "*", "a q") + pub("a"), (1, pub("a", "other"))],
    "no echo of a request": [connect(echo=False) + sub("own", "r") + pub("own", "", "r")],
    "headers": [sub("a") + pub("a", "x", "r", block("B: 1", "a: x: y", "B: 2", "Empty: "))],
    "statuses": [sub("a") + "".join(pub("a", headers=each) for each in (
        block(), block(status=" 404"), block("A: b", status=" 408 Request Timeout")))],
    "odd headers": [sub("a") + "".join(pub("a", "x", "r", block("A: b", line)) for line in (
        "Error: one\ntwo", "Error: one\r\ntwo", "Order Id: 7", ":reply: forged", "x" * 300 + ": y"))],
    "a client without headers": [connect(headers=False, no_responders=False) + sub("a"),
                                 (1, pub("a", "x", headers=block("A: b")))],
    "verbose": [connect(verbose=True) + sub("a") + pub("b") + "UNSUB 1\r\nPONG\r\nSUB a..b 2\r\n"],
    "defaults": ["CONNECT {}\r\n" + sub("a") + pub("a")],
    "pedantic": [connect(pedantic=True) + pub("a.*")],
    "case and blanks": ["sub\ta   1\r\nPub  a\t2\r\nhi\r\nunsub 1\r\n"],
    "invalid subscriptions": [sub("a..b", ".a", "a.", "a.>.b", "a") + pub("a")],
    "unknown operation": ["HELLO\r\n"],
    "payload too large": [f"PUB a {MIB + 1}\r\n"],
    "payload longer than announced": ["PUB a 1\r\nabc\r\n"],
    "negative size": ["PUB a -1\r\n"],
    "headers beyond the payload": ["HPUB a 5 2\r\n"],
    "no sid": ["SUB a\r\n"],
    "broken options": ["CONNECT {\r\n"],
}


def beyond(action, subject, remark):
    return [f"-ERR 'Permissions Violation for {action} to \"{subject[:2048]}\": {remark}'"]


HEADERS = beyond("Publish", "a", "the headers are malformed or exceed 8 KiB")
DIFFERENT = {
    **{sub(each): beyond("Subscription", each, "not supported") for each in ("x" * 2049, "a." * 32 + "*", "a*.*")},
    pub("x" * 2049): beyond("Publish", "x" * 2049, "the subject is too long"),
    sub("troupe.>"): ["-ERR 'Permissions Violation for Subscription to \"troupe.>\"'"],
    pub("troupe.a"): ["-ERR 'Permissions Violation for Publish to \"troupe.a\"'"],
    pub("a", "", "troupe.a"): ["-ERR 'Permissions Violation for Publish with Reply of \"troupe.a\"'"],
    pub("a", headers=block("A: " + "x" * 8192)): HEADERS,
    pub("a", headers="no headers"): HEADERS,
    sub("a") + pub("a", headers=block("A:b")): [Message("a", "1", "", block("A: b"), "")],
    # nats-server closes the connection too, but with another text.
    sub("x" * 5000): ["-ERR 'Maximum Control Line Exceeded'", "EOF"],
}

ANN = connect(auth_token="secret", user="ann", **{"pass": "secret"})
WITH_USERS = {
    "stranger": [sub("a")],
    "wrong secret": [ANN.replace("secret", "secre")],
    "publishing": [ANN + sub("a.>") + pubs("a.b", "a.no", "b")],
    "subscribing": [ANN + sub(">", "b", "a.hidden", "a.*") + pubs("a.hidden", "a.b")],
}


def converse(server, steps):
    clients, results = {}, {}
    for step in steps:
        who, text = step if isinstance(step, tuple) else (0, step)
        if who not in clients:
            clients[who], results[who] = Client(server, connects=not text.startswith("CONNECT")), []
        results[who] += clients[who].flush(text)
    for who, client in clients.items():
        if results[who][-1:] != ["EOF"]:
            results[who] += client.flush()
            client.socket.shutdown(socket.SHUT_WR)
            equal(client.read(), "EOF")
        results[who].sort(key=lambda item: getattr(item, "sid", ""))  # Subscriptions are served in any order.
    return results


def compare(node, reference, conversations):
    results = {name: (converse(node, steps), converse(reference, steps)) for name, steps in conversations.items()}
    equal({name: both for name, both in results.items() if both[0] != both[1]}, {})
    until(node.is_balanced)


def test_conversations_have_the_same_results(node, reference):
    compare(node, reference, SAME)
    equal(node.errors("malformed"), 4)


def test_permissions_have_the_same_results(*_):
    users = "user ann\ntoken secret\npublish a.>\ndeny-publish a.no\nsubscribe a.>\ndeny-subscribe a.hidden\n"
    reference = NatsServer("""authorization { users = [{user: ann, password: secret, permissions: {
        publish: {allow: "a.>", deny: "a.no"}, subscribe: {allow: "a.>", deny: "a.hidden"}}}] }""")
    compare(Node(users_file=scratch_file(users)), reference, WITH_USERS)


def test_the_differences_are_as_documented_and_counted(node, reference):
    for text, wanted in DIFFERENT.items():
        equal(converse(node, [text])[0], wanted)
        assert converse(reference, [text])[0] != wanted, text[:50]
    equal([node.errors(reason) for reason in ("unsupported subscription", "bad headers", "line too long")], [3, 2, 1])


def test_input_may_arrive_byte_by_byte(*servers):
    for server in servers:
        client, other = Client(server), Client(server)
        for byte in sub("a") + pub("a", "body", "r", block("A: b")):
            client.send(byte)
            other.flush()
        equal(client.flush(), [Message("a", "1", "r", block("A: b"), "body")])


def test_members_of_a_queue_group_share_the_jobs(*servers):
    for server in servers:
        members = [Client(server), Client(server)]
        members[0].flush(sub("jobs.a q", "jobs.* q"))
        members[1].flush(sub("jobs.a q"))
        Client(server).flush(pubs(*["jobs.a"] * 300))
        jobs = [(member, job) for member in members for job in member.flush()]
        equal(sorted(int(job.body) for _, job in jobs), list(range(300)))
        equal(len({(member, job.sid) for member, job in jobs}), 3)


run(globals(), lambda: (Node(), NatsServer()))
