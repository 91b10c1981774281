# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Users, their permissions, and what a node refuses to start with."""

import os
import re
import signal
import socket
import ssl
import subprocess

from harness import (ACTORS, IS_FULL, TOOL, WAIT_S, Client, Node, Server, certificate, connect, equal, pub, run,
                     scratch_file, until)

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


def test_last_values_come_with_the_rights_of_their_subjects():
    node = Node(users_file=scratch_file(USERS.replace("news.>\n", "news.>\n    deny-subscribe news.secret\n")))
    for topic in ("news.tea", "news.secret", "work.1"):
        node.tool("pub", "--retain", topic, "old")
    ann, plain = Client(node, **ANN), Client(node, **ANN)
    equal(plain.flush("SUB news.> 1\r\n"), [])
    equal(ann.flush("SUB troupe.last.work.* 1\r\n"), [denied("Subscription to", "work.*")])

    ann.send("SUB troupe.last.news.* 2\r\n")
    equal([ann.read(), ann.read()], [("news.tea", "2", "", "", "old"), ("troupe.caught_up", "2", "", "", "")])

    node.tool("pub", "--clear", "news.tea")
    node.tool("pub", "news.rum", "new")
    equal([ann.read(), ann.read()],
          [("news.tea", "2", "", "NATS/1.0\r\nTroupe-Cleared: true\r\n\r\n", ""), ("news.rum", "2", "", "", "new")])
    equal(plain.read(), ("news.rum", "1", "", "", "new"))


def test_a_value_that_a_client_cannot_get_shows_in_its_marker():
    node = Node()
    node.tool("pub", "--retain", "--type", "troupe.bulk", "large", stdin="x" * 9_000_000)
    client = Client(node)
    client.send("SUB troupe.last.large 1\r\n")
    equal(client.read(), ("troupe.caught_up", "1", "", "NATS/1.0\r\nTroupe-Missed: true\r\n\r\n", ""))


def test_one_user_leaves_names_for_the_program_and_for_other_users():
    users = scratch_file(USERS)
    first = Node("--pubsub.names_max=1024", users_file=users, seed=True)
    second = Node("--pubsub.names_max=1024", users_file=users, seed=first)
    leaking = [Client(node, auth_token="r00t") for node in (first, second, first, second)]
    for number, client in enumerate(leaking):
        # Each takes two names, on both nodes.
        refusals = client.flush("".join(f"SUB leak.{number}.{i} queue-{number}-{i} {i}\r\n" for i in range(600)))
        assert 0 < len(refusals) and all("too many subscriptions" in each for each in refusals), refusals
    for number, node in enumerate((first, second)):
        worker = Client(node, auth_token="w0rk")
        equal(worker.flush("".join(f"SUB work.{number}-{i} {i}\r\n" for i in range(20))), [])
        node.tool("pub", f"work.{number}-7", "tea")
        equal(worker.read().body, "tea")
    for client in leaking:
        client.close()
    until(lambda: first.metric("nats_subscriptions") == 20)
    equal(Client(first, auth_token="r00t").flush("SUB again 1\r\n"), [])


def test_a_client_may_close_while_its_password_is_checked():
    node = Node(users_file=scratch_file(USERS))
    worker, ann = Client(node, auth_token="w0rk", name="till 7"), Client(node, connects=False)
    worker.flush("SUB work.* 1\r\n")
    ann.send(connect(**ANN) + pub("work.a", "done"))
    ann.close()
    equal(worker.read().body, "done")
    assert '"user":"worker","name":"till 7"' in str(node.tool("sessions", "--json"))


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


def test_a_spiffe_id_wins_over_a_shared_subject():
    own, till = certificate(), certificate("/C=US/O=SPIRE", "URI:spiffe://shop/till")
    shared = "user all\ncertificate O=SPIRE,C=US\npublish a\n"
    path = scratch_file(shared + "user door\ncertificate URI:spiffe://shop/door\n")
    node = Node(users_file=path, certificate_file=own[0], key_file=own[1], ca_file=till[0])
    tls = ssl.create_default_context(cafile=own[0])
    tls.load_cert_chain(*till)
    client = Client(node, tls)
    equal(client.flush(pub("a") + pub("b")), [denied("Publish to", "b")])
    both = shared + "user till\ncertificate URI:spiffe://shop/till\npublish b\n"
    os.replace(scratch_file(both + "subscribe c\n"), path)
    node.process.send_signal(signal.SIGHUP)
    equal([client.read(), client.read()], REFUSED)
    client = Client(node, tls)
    equal(client.flush("SUB c 1\r\n"), [])
    os.replace(scratch_file(both), path)
    node.process.send_signal(signal.SIGHUP)
    equal(client.read(), denied("Subscription to", "c"))
    equal(client.flush(pub("a") + pub("b")), [denied("Publish to", "a")])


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


def reload(node, path, text):
    before = node.log().count("users_reloaded")
    os.replace(scratch_file(text), path)
    node.process.send_signal(signal.SIGHUP)
    until(lambda: node.log().count("users_reloaded") > before)


def test_nobody_publishes_for_a_user_what_it_may_not_publish():
    users = USERS + "user eve\ntoken eve\npublish c.* own work.* troupe.>\ndeny-publish no.> _INBOX.no\nsubscribe >\n"
    node = Node(users_file=scratch_file(users), program=ACTORS)
    eve, root, worker = (Client(node, auth_token=token) for token in ("eve", "r00t", "r00t"))
    until(lambda: root.request("c.echo", "x").body)
    eve.flush("SUB own own\r\n")
    worker.flush("SUB work.a 1\r\n")
    for reply in "no.a", "unlisted", "_INBOX.no":
        for client in eve, root:
            client.flush(f"SUB {reply} {reply}\r\n")
        for subject in "c.echo", "c.fail", "troupe.call.desk.front.who", "troupe.append." + "x" * 300:
            eve.send(pub(subject, "", reply))
            equal(eve.read().subject, reply)
        for subject, server in ("own", eve), ("work.a", worker):
            eve.send(pub(subject, "", reply))
            server.send(pub(server.read().reply, "x") * 2)
            equal([eve.read().subject, eve.read().subject], [reply] * 2)
        equal((eve.flush(pub(reply)), root.flush()), ([denied("Publish to", reply)], []))
    root.send(pub("own", "", "no.a"))
    equal(eve.flush(pub(eve.read().reply)), [denied("Publish to", "no.a")])


def test_a_confined_reply_can_be_answered_and_cannot_fill_the_node():
    users = USERS + "user eve\ntoken eve\npublish work.*\nsubscribe own\n"
    node = Node("--limits.memory=128MiB", users_file=scratch_file(users), stall_ms=30000)
    eve, worker = Client(node, auth_token="eve"), Client(node, auth_token="r00t")
    worker.flush("SUB work.a 1\r\nSUB _INBOX.ack 2\r\n")
    eve.flush("SUB own 1\r\n" + pub("work.a", "", "own"))
    worker.send(pub(reply := worker.read().reply, "part", "_INBOX.ack"))
    equal((eve.flush(pub(eve.read().reply, "more")), worker.read().body), ([], "more"))
    worker.send(pub(reply, "x" * 60000) * 900)
    until(lambda: node.errors("slow consumer") == 1)


def confined_client():
    node = Node(users_file=scratch_file("user eve\ntoken eve\npublish work\nsubscribe >\n"))
    eve = Client(node, auth_token="eve")
    eve.flush("SUB work work\r\n")
    return eve


def test_only_the_last_answered_confined_requests_stay_open():
    eve = confined_client()
    eve.send("SUB app.* 1\r\n" + "".join(pub("work", "", f"app.{i}") for i in range(302)))
    slow, stream, *others = (pub(eve.read().reply) for _ in range(302))
    eve.send(stream.join(others))
    equal({eve.read().sid for _ in range(599)}, {"1"})
    eve.send(others[0] + others[-1] + stream + slow)
    equal([eve.read().subject for _ in range(3)], ["app.301", "app.1", "app.0"])


def test_a_confined_reply_reaches_each_subscription_and_queue_group():
    eve = confined_client()
    subscriptions = ("app.> a", "app.in.* b", "*.in.x c", "app.in.x d", "app.in.x e", "app.in.x f",
                     "app.in.x q q1", "app.in.x q q2", "app.> r r", "app.* x", "app.in y", "app.in.x.> z")
    eve.flush("".join(f"SUB {words}\r\n" for words in subscriptions))
    for ended, wanted in ("e", "abcdfqr"), ("q2", "abcdfqr"), ("d", "abcfqr"), ("b", "acfqr"), ("c", "afqr"):
        eve.flush(f"UNSUB {ended}\r\n")
        eve.send(pub("work", "", "app.in.x"))
        eve.send(pub(eve.read().reply))
        equal("".join(sorted(message.sid[0] for message in [eve.read(), *eve.flush()])), wanted)


def test_a_reload_takes_a_subject_that_a_user_has_named_as_its_reply():
    node = Node(users_file=(path := scratch_file(USERS)))
    root = Client(node, auth_token="r00t")
    root.flush("SUB a q 1\r\n" + pub("a", "", "kept"))
    reload(node, path, USERS.replace("publish >", "deny-queue >"))
    equal((root.read(), root.flush(pub("kept"))), (denied("Subscription to", "a"), [denied("Publish to", "kept")]))


def test_a_reload_overtakes_the_mail_of_a_client_that_is_behind():
    node = Node(users_file=(path := scratch_file(USERS)), stall_ms=30000)
    worker = Client(node, auth_token="w0rk")
    worker.flush("SUB work.a 1\r\n")
    Client(node, auth_token="r00t").flush(pub("work.a", "x" * 100000) * 120)
    reload(node, path, USERS.replace("w0rk", "new"))
    until(lambda: (node.errors("not authorized"), node.metric("nats_clients")) == (1, 1))


def test_the_file_limits_queue_groups():
    rules = {"deny-queue >": [], "deny-queue a.*": ["b"], "allow-queue a.*\ndeny-queue a.y": ["a.x"],
             "publish order user 'subscribe' token publish": ["a.x", "a.y", "b"]}
    node = Node(users_file=scratch_file("".join(f"user u{i}\ntoken t{i}\nsubscribe >\n{rule}\n"
                                                for i, rule in enumerate(rules))))
    for i, wanted in enumerate(rules.values()):
        client = Client(node, auth_token=f"t{i}")
        equal([name for name in ("", "a.x", "a.y", "b") if not client.flush(f"SUB s {name} 1{name}\r\n")],
              ["", *wanted])


def test_no_password_is_hashed_for_a_client_that_has_gone():
    """Each hash of a wrong password ends in an error."""
    node = Node(users_file=scratch_file(USERS.replace("$6$", "$6$rounds=300000$")))
    for client in [Client(node, **ANN) for _ in range(60)]:
        client.close()
    until(lambda: node.metric("nats_clients") == 0)
    assert node.errors("not authorized") < 30


def test_a_remembered_password_admits_no_other_and_ends_with_a_reload():
    node = Node(users_file=(path := scratch_file(USERS)))
    for wrong in {"pass": 'op"e'}, {"pass": 'op"en' + "x" * 8}, {"user": "root"}, {"user": "anno", "pass": 'p"en'}:
        equal([Client(node, **options).flush() for options in (ANN, ANN, ANN | wrong)], [[], [], REFUSED])
    reload(node, path, USERS.replace("$6$", "$6$x"))
    equal(Client(node, **ANN).flush(), REFUSED)


def test_a_new_revocation_list_ends_an_open_connection():
    own, till, crl = certificate(), certificate("/CN=till"), scratch_file()
    config = scratch_file(f"[ca]\ndefault_ca=ca\ndatabase={scratch_file()}\ndefault_md=sha256\ndefault_crl_days=1\n")

    def authority(*arguments):
        subprocess.run(["openssl", "ca", "-config", config, "-cert", till[0], "-keyfile", till[1], *arguments],
                       check=True, capture_output=True)
    authority("-gencrl", "-out", crl)
    tls = ssl.create_default_context(cafile=own[0])
    tls.load_cert_chain(*till)
    client = Client(Node(certificate_file=own[0], key_file=own[1], ca_file=till[0], crl_file=crl), tls)
    equal(client.flush(), [])
    authority("-revoke", till[0])
    authority("-gencrl", "-out", crl)
    equal(client.read(), "EOF")


def test_only_listed_origins_connect():
    def status(node, host):
        with socket.create_connection(("127.0.0.1", node.websocket_port), WAIT_S) as raw:
            raw.sendall(f"GET / HTTP/1.1\r\nHost: {host}\r\nOrigin: http://{host}\r\nUpgrade: websocket\r\n"
                        "Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
                        "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n".encode())
            return int(raw.recv(100).split()[1])
    listed = Node("--config", scratch_file("nats:\n  websocket_origins: [http://a.example, http://b.example]\n"))
    equal([status(Node(), "a.example"), *(status(listed, name + ".example") for name in "abc")], [403, 101, 101, 403])
    for origins in "a.example", "https://*.example", "https://a.example/app", "https://a.example,*", "wss://a.example":
        assert "matches no page" in complaint("--nats.websocket_origins=" + origins)
    equal(complaint("--nats.websocket_origins=https://a.example:8443/, null"), "")


def test_info_says_whether_a_client_needs_a_certificate():
    files = certificate()
    node = Node(certificate_file=files[0], key_file=files[1], ca_file=files[0])
    equal(Client(node, connects=False).info["tls_verify"], True)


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
                         *((f"user a\npublish x{slip} s3cret", ":2: each rule needs") for slip in (
                             " deny-publish", " Deny_Publish:", " deny", " subscribe", " except", " //", "#",
                             " allow-type")),
                         *((f"user a\nallow-type {name}", ":2: expected your contracts' messages") for name in (
                             "", "order", "shop.*", "shop.order >", "troupe.call", "troupe.text")),
                         ("user a\ncertificate CN=a", "needs nats.ca_file")]:
        said = complaint("--nats.address=127.0.0.1:0", f"--nats.users_file={scratch_file(text)}")
        assert wanted in said and "s3cret" not in said, (text, said)


def test_subjects_that_resemble_keywords_are_granted():
    subjects = "subscribe", "unsubscribe", "deny-subscription.made"
    node = Node(users_file=scratch_file("user a\ntoken a\npublish " + " ".join(subjects)))
    equal(Client(node, auth_token="a").flush("".join(map(pub, subjects))), [])
    assert "looks like a keyword" in node.log()


def test_the_check_and_the_start_name_each_denial_that_forbids_replies():
    path = scratch_file("user a\ntoken a\nsubscribe jobs\ndeny-publish >\ndeny-publish x.>\ndeny-publish _INBOX_b.*\n")
    said = subprocess.check_output([TOOL, "node", "--check", "--nats.address=127.0.0.1:0", f"--nats.users_file={path}"],
                                   stderr=subprocess.STDOUT, text=True)
    for text in said, Node(users_file=path).log():
        equal(sorted(re.findall(r"line.(\d).*forbids replies", text)), ["4", "6"])


if IS_FULL:
    def test_a_node_that_cannot_join_closes_without_an_error():
        with socket.create_server(("127.0.0.1", 0)) as mute:
            node = Server([TOOL, "node", "--admin.socket=none", "--node.bind=127.0.0.1:0", "--nats.address=127.0.0.1:0",
                           "--cluster.seeds=127.0.0.1:%d" % mute.getsockname()[1]])
            node.port = int(node.find(r"url=nats://\S+:(\d+)"))
            equal(Client(node).flush(), ["EOF"])
            node.find("(node not up)")

    def test_silence_and_half_an_operation_have_deadlines():
        node = Node()
        silent, partial, idle = Client(node, connects=False), Client(node), Client(node)
        partial.send("PUB a 10\r\nhalf")
        partial.socket.settimeout(60)
        equal([silent.read(), silent.read()], ["-ERR 'Authentication Timeout'", "EOF"])
        equal([partial.read(), partial.read()], ["-ERR 'Stale Connection'", "EOF"])
        equal(idle.flush("".join(f"SUB many.{i} {i}\r\n" for i in range(65537))),
              [denied("Subscription to", "many.65536")[:-1] + ": too many subscriptions'"])


run(globals())
