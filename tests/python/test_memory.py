# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Objects in any order of life, views of large bodies, and leaks."""

import contextlib
import gc
import itertools
import os
import sys
import threading

from harness import (COUNTER, PATIENCE, SANITIZER, Count, case, descriptors, eventually, join, main, need_module,
                     raises, resident_kib, script, take, troupe)


def threads():
    return len(os.listdir("/proc/self/task"))


@case
def a_closed_node_leaves_nothing_behind():
    before = descriptors(), threads()
    for order in itertools.permutations(range(4)):
        node = troupe.Node()
        things = {0: node, 1: node.subscribe("x"), 2: node.spawn("a", Count)}
        node.publish("x", bytes(100000))
        things[3] = things[1].receive(PATIENCE)
        things[2].ask()
        node.close()
        del node
        for index in order:
            del things[index]
            gc.collect()
    eventually(lambda: (descriptors(), threads()) == before)
    assert not any(isinstance(thing, troupe.Node) for thing in gc.get_objects())


@case
def a_node_is_cheap_and_a_subscription_ends_with_its_last_reference():
    before = descriptors(), threads(), resident_kib()
    with join({"dispatchers.threads": 2}) as node:
        assert descriptors() - before[0] < 50 and threads() - before[1] < 16
        assert SANITIZER or resident_kib() - before[2] < 30000
        for _ in range(20):
            node.subscribe("x")
            with raises(troupe.NotFound):
                node.request("x")


@case
def a_million_messages_leave_memory_flat():
    def work(rounds):
        for i in range(rounds):
            for _ in range(990):
                node.publish("t.a", b"x")
            for _ in range(10):
                node.publish(f"t.{i}", {"cents": i}, type="bank.money", headers={"n": str(i)})
            take(subscription, 1000)
            ref.ask(bytes(70000), headers={"n": str(i)})
            with raises(troupe.Failed):
                node.call("bank.teller.withdraw", {"cents": 1000 + i})
        gc.collect()
        return resident_kib(), sys.getallocatedblocks()

    with join() as node:
        subscription, ref = node.subscribe("t.*"), node.actor(COUNTER)
        node.call("bank.teller.echo")
        before, after = work(100), work(100 if SANITIZER else 1000)
        assert SANITIZER or (after[0] - before[0] < 4000 and after[1] - before[1] < 500), (before, after)


@case
def a_close_ends_the_calls_of_other_threads():
    def repeat(call):
        call()
        started.wait()
        with contextlib.suppress(troupe.Error):
            while True:
                call()

    for _ in range(10):
        node = join()
        actor, subscription = node.spawn("a", Count), node.subscribe("x")
        calls = [actor.ask, node.entity("cart", "a").ask, subscription.receive, lambda: node.subscribe("y"),
                 lambda: node.publish("x", bytes(99999)), lambda: node.call("bank.teller.echo"),
                 lambda: node.append("d", "")]
        started = threading.Barrier(len(calls) + 1, timeout=PATIENCE)
        workers = [threading.Thread(target=repeat, args=[call]) for call in calls]
        for worker in workers:
            worker.start()
        started.wait()
        with contextlib.suppress(troupe.Timeout):
            node.close(0.2)
        for worker in workers:
            worker.join(PATIENCE)
            assert not worker.is_alive()


@case
def a_view_outlives_its_node_and_its_sender():
    numpy = need_module("numpy")
    with join() as node:
        subscription = node.subscribe("f")
        sender = script("import numpy; troupe.Node(seeds=SEED).publish('f', numpy.arange(1 << 19))")
        array = subscription.receive(PATIENCE).array()
        assert sender.wait() == 0
    del node, subscription
    gc.collect()
    assert (array == numpy.arange(1 << 19)).all() and not array.flags.writeable and not array.flags.owndata


def is_shared(array):
    with open("/proc/self/maps", encoding="utf-8") as maps:
        ranges = [[int(end, 16) for end in line.split()[0].split("-")] for line in maps if "/memfd:troupe" in line]
    return any(first <= array.ctypes.data < end for first, end in ranges)


@case
def frames_are_shared_unless_the_option_is_off():
    numpy = need_module("numpy")
    for options in {}, {"link.shared_memory": False}:
        with join(options) as receiver, join() as sender:
            subscription = receiver.subscribe("f")

            def arrives_shared():
                sender.publish("f", numpy.arange(1 << 19))
                return is_shared(subscription.receive(PATIENCE).array())

            if options:
                assert not any(arrives_shared() for _ in range(20))
            else:
                eventually(arrives_shared)


@case
def a_forked_child_keeps_its_view_while_the_parent_publishes_more():
    numpy = need_module("numpy")
    with join() as receiver, join() as sender:
        subscriptions = [node.subscribe("f") for node in (sender, receiver)]

        def pass_frame(number):
            sender.publish("f", numpy.full(1 << 19, number))
            return [subscription.receive(PATIENCE).array() for subscription in subscriptions][0]

        eventually(lambda: is_shared(pass_frame(0)))
        array = pass_frame(1)
        wait_end, go_end = os.pipe()
        if (child := os.fork()) == 0:
            os.read(wait_end, 1)
            os._exit(0 if (array == 1).all() else 1)

        del array
        for number in range(2, 20):
            pass_frame(number)
        os.write(go_end, b"x")
        assert os.waitpid(child, 0)[1] == 0
        os.close(wait_end)
        os.close(go_end)


@case
def kept_frames_do_not_stop_the_intake():
    with join({"limits.memory": "128MiB"}) as node:
        subscription = node.subscribe("f")
        script("node = troupe.Node(seeds=SEED)\nfor _ in range(50): node.publish('f', bytes(4 << 20))")
        assert [type(message.data) for message in take(subscription, 50)] == [memoryview] * 8 + [bytes] * 42


if __name__ == "__main__":
    main()
