# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The NATS users file of release 0.3.0 admits the same clients, and gives them the same rights."""

import ssl
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "nats"))
from harness import Client, Node, certificate, equal, pub, run, scratch_file  # noqa: E402

SUBJECTS = "orders.new orders.admin.close sales.eu sales.eu.north news.today news.secret"
# The login, and the subjects that the user may write and read. The till logs in by its certificate.
USERS = {
    "shop": ({"user": "shop", "pass": "first"}, "orders.new sales.eu", "news.today"),
    "clerk": ({"user": "clerk", "pass": "second"}, "orders.new sales.eu.north news.today", ""),
    "idle": ({"user": "idle", "pass": "third"}, "", ""),
    "worker": ({"auth_token": "w0rk"}, "", "orders.new"),
    "till": ({}, "sales.eu sales.eu.north", ""),
    "root": ({"auth_token": "r00t"}, SUBJECTS, SUBJECTS),
}


def setup():
    server, till = certificate(), certificate("/O=Shop/CN=till 7")
    node = Node(users_file=scratch_file((HERE / "0.3.0" / "users.txt").read_text()), certificate_file=server[0],
                key_file=server[1], ca_file=till[0])

    def log_in(name, **changes):
        tls = ssl.create_default_context(cafile=server[0])
        if name == "till":
            tls.load_cert_chain(*till)
        return Client(node, tls, **USERS[name][0] | changes)

    return [log_in]


def test_each_user_has_its_rights_and_no_others(log_in):
    for name, (_, writes, reads) in USERS.items():
        client = log_in(name)
        equal(client.flush(), [])
        for operation, allowed in (("PUB {} 0\r\n\r\n", writes), ("SUB {} 1\r\nUNSUB 1\r\n", reads),
                                   ("SUB {} group 1\r\nUNSUB 1\r\n", reads)):
            accepted = [subject for subject in SUBJECTS.split() if not client.flush(operation.format(subject))]
            equal((name, operation, accepted), (name, operation, allowed.split()))


def test_another_users_password_is_refused(log_in):
    equal(log_in("shop", user="clerk").flush(), ["-ERR 'Authorization Violation'", "EOF"])


def test_a_pattern_skips_denied_subjects(log_in):
    shop = log_in("shop")
    equal(shop.flush("SUB news.* 1\r\n"), [])
    log_in("root").flush(pub("news.secret") + pub("news.today"))
    equal(shop.read().subject, "news.today")


def test_a_user_without_a_publish_line_answers_requests(log_in):
    shop, worker = log_in("shop"), log_in("worker")
    equal(worker.flush("SUB orders.* workers 1\r\n"), [])
    shop.send("SUB _INBOX.a 1\r\n" + pub("orders.new", reply="_INBOX.a"))
    equal(worker.flush(pub(worker.read().reply, "done")), [])
    equal(shop.read().body, "done")


run(globals(), setup)
