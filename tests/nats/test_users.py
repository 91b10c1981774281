# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Users, their permissions, and what a node refuses to start with."""

import os
import signal
import ssl
import subprocess

from harness import (ACTORS, IS_FULL, TOOL, Client, Node, certificate, connect, equal, pub, run, scratch_file, until)

REFUSED = ["-ERR 'Authorization Violation'", "EOF"]
HASH = subprocess.check_output(["openssl", "passwd", "-6", 'op"en'], text=True).strip()
ANN = {"user": "ann", "pass": 'op"en'}
USERS = f"""
user ann
    password {HASH}
    publish work.> troupe.call.desk.*.who
    subscribe _INBOX.> news.>
user worker
    token w0rk
    subscribe work.*
user root
    token r00t
    publish >
    subscribe >
"""


def denied(action, subject):
    return f"-ERR 'Permissions Violation for {action} \"{subject}\"'"


def test_only_the_right_credentials_are_admitted():
    node = Node(users_file=scratch_file(USERS), seed=True)
    wrong = [{}, {"user": "ann"}, ANN | {"pass": HASH}, ANN | {"pass": 'op"en\0'}, ANN | {"user": "nobody"},
             ANN | {"user": "root"}, {"auth_token": HASH}, {"auth_token": "r00tr"}, {"auth_token": "r" * 600}]
    for options in wrong:
        equal(Client(node, **options).flush(), REFUSED)
    equal(Client(node, connects=False).flush("PUB a 100000\r\n" + "x" * 5000), REFUSED)
    equal(node.errors("not authorized"), len(wrong) + 1)
    for client in [Client(node, protocol=1, **ANN) for _ in range(10)]:
        equal(client.flush(), [])
        assert "connect_urls" not in client.info and "connect_urls" in client.read()
    assert "r00t" not in node.log()


def test_a_client_may_close_while_its_password_is_checked():
    node = Node(users_file=scratch_file(USERS))
    worker, ann = Client(node, auth_token="w0rk"), Client(node, connects=False)
    worker.flush("SUB work.* 1\r\n")
    ann.send(connect(**ANN) + pub("work.a", "done"))
    ann.close()
    equal(worker.read().body, "done")
    assert '"user":"worker"' in str(node.tool("sessions", "--json"))


def test_requests_need_no_more_than_their_subjects():
    node = Node(users_file=scratch_file(USERS), program=ACTORS)
    ann, worker = Client(node, **ANN), Client(node, auth_token="w0rk")
    worker.flush("SUB work.* 1\r\n")
    equal(ann.flush("SUB _INBOX.* 1\r\n" + pub("work.a", "", "admin") + pub("work.a", "", "_INBOX.1")),
          [denied("Publish with Reply of", "admin")])
    equal(worker.flush(pub(worker.read().reply, "done") + pub("_INBOX.2")), [denied("Publish to", "_INBOX.2")])
    equal(ann.read().body, "done")
    equal(until(lambda: ann.request("troupe.call.desk.front.who").body), '{"words":"ann;;;"}')
    for subject in "troupe.call.desk.front.knock", "troupe.append.a":
        equal(ann.request(subject), denied("Publish to", subject))


def test_a_certificate_names_its_user():
    own, known, unknown = certificate(), certificate("/O=The Shop/CN=till"), certificate("/CN=other")
    authorities = scratch_file(subprocess.check_output(["cat", known[0], unknown[0]], text=True))
    node = Node(users_file=scratch_file(USERS + "user till\ncertificate CN=till,O=The Shop\npublish a\n"),
                certificate_file=own[0], key_file=own[1], ca_file=authorities)
    for files, wanted in [(known, [denied("Publish to", "b")]), (unknown, REFUSED), (None, REFUSED)]:
        tls = ssl.create_default_context(cafile=own[0])
        if files:
            tls.load_cert_chain(*files)
        equal(Client(node, tls).flush(pub("a") + pub("b")), wanted)
    equal(Client(node, tls, **ANN).flush(), [])


def test_a_reload_applies_to_connected_clients():
    path = scratch_file(USERS)
    node = Node(users_file=path)
    ann, worker, root = Client(node, **ANN), Client(node, auth_token="w0rk"), Client(node, auth_token="r00t")
    ann.flush("SUB news.secret 1\r\nSUB news.* 2\r\n")
    os.replace(scratch_file("nonsense"), path)
    node.process.send_signal(signal.SIGHUP)
    node.find("(nats.users_not_loaded)")
    equal(worker.flush(), [])
    os.replace(scratch_file(USERS.replace("w0rk", "new").replace("news.>", "news.>\ndeny-subscribe *.secret")), path)
    node.process.send_signal(signal.SIGHUP)
    equal([worker.read(), worker.read()], REFUSED)
    equal(ann.read(), denied("Subscription to", "news.secret"))
    root.flush(pub("news.secret") + pub("news.open"))
    equal([message.subject for message in ann.flush()], ["news.open"])
    equal(Client(node, auth_token="new").flush(), [])


def test_a_queue_group_loses_no_job_to_a_member_that_may_not_read_it():
    node = Node(f"--nats.users_file={scratch_file(USERS.replace('w0rk', 'w0rk' + os.linesep + 'deny-subscribe *.x'))}")
    worker, root = Client(node, auth_token="w0rk"), Client(node, auth_token="r00t")
    equal(worker.flush("SUB work.* q 1\r\nSUB work.y q 2\r\n"), [denied("Subscription to", "work.*")])
    equal(len(root.flush("SUB work.* q 1\r\n" + pub("work.x") * 50)), 50)


def complaint(*flags):
    """--check opens no socket."""
    done = subprocess.run([TOOL, "node", "--check", *flags], capture_output=True, text=True)
    return done.stderr if done.returncode else ""


def test_beyond_loopback_a_listener_needs_tls_and_users():
    files = certificate()
    tls = f"--nats.certificate_file={files[0]}", f"--nats.key_file={files[1]}"
    users = f"--nats.users_file={scratch_file(USERS)}"
    for address in "--nats.address=*:4222", "--nats.websocket_address=0.0.0.0:4222":
        for flags in [], tls, [users]:
            assert "needs TLS and users" in complaint(address, *flags)
        equal(complaint(address, users, *tls) + complaint(address, "--security.insecure=true"), "")
    assert "pubsub.role" in complaint("--nats.address=127.0.0.1:0", "--pubsub.role=other")


def test_a_mistake_in_the_file_is_named_by_its_line_and_not_quoted():
    for text, wanted in [("", "has no user"), ("token s3cret", ":1: expected `user"), ("user a", ":1: this user"),
                         ("user a\npassword s3cret", ":2: `password` needs a hash"),
                         ("user a\ns3cret", ":2: expected user"), ("user a\ntoken x\nuser a", ":3: an earlier user"),
                         ("user a\ntoken s3cret\nuser b\ntoken s3cret", ":4: an earlier user"),
                         ("user a\ndeny-publish [a, b]", ":2: expected subjects"),
                         ("user a\ndeny-publish a*", ":2: expected subjects"),
                         ("user a\ncertificate CN=a", "needs nats.ca_file")]:
        said = complaint("--nats.address=127.0.0.1:0", f"--nats.users_file={scratch_file(text)}")
        assert wanted in said and "s3cret" not in said, (text, said)


if IS_FULL:
    def test_silence_and_half_an_operation_have_deadlines():
        node = Node()
        silent, partial, idle = Client(node, connects=False), Client(node), Client(node)
        partial.send("PUB a 10\r\nhalf")
        partial.socket.settimeout(60)
        equal([silent.read(), silent.read()], ["-ERR 'Authentication Timeout'", "EOF"])
        equal([partial.read(), partial.read()], ["-ERR 'Stale Connection'", "EOF"])
        equal(idle.flush("".join(f"SUB many.{i} {i}\r\n" for i in range(65537))),
              ["-ERR 'Maximum Subscriptions Exceeded'"])


run(globals())
