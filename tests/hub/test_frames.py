#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""RFC 6455 and RFC 7692 case by case, over TCP and TLS, with frames that no library would send."""

import itertools
import os
import random
import select
import sys
import zlib

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import FULL, run  # noqa: E402
from gate import PATIENCE, certificate  # noqa: E402
from hubgate import Hubgate, sharing  # noqa: E402
from rawsocket import (BINARY, CLOSE, DEFLATED, MORE, PING, PONG, TEXT, check, close_frame, deflate,  # noqa: E402
                       fragments, frame, head)

SIZE_MAX = 1 << 20
FRAGMENTS_MAX = 4096
DEFLATE = {"Sec-WebSocket-Extensions": "permessage-deflate"}
NOISE = random.Random(1).randbytes(SIZE_MAX + 1)
PROSE = NOISE.hex().encode()[:SIZE_MAX + 1]  # Deflates to about a half.
GOOD_TEXT = "\0\x7f\x80\u07ff\u0800\ud7ff\ue000\ufffe\uffff\U00010000\U0010ffff".encode()
BAD_TEXTS = [bytes.fromhex(each) for each in (
    "80", "bf", "fe", "ff", "c2", "e282", "f09f98", "c220", "e28220", "c28080",  # Out of place, or cut off.
    "c0af", "c1bf", "e09fbf", "f08fbfbf",  # Longer than need be.
    "eda080", "edbfbf", "eda0bdedb880", "f4908080", "f5808080", "f888808080")]  # No characters.


def closes(gate, code, *pieces, headers=None):
    """What came before is answered, what comes behind is not."""
    with gate.echo(headers=headers) as client:
        client.write(frame(TEXT, "before"), *pieces, frame(PING), frame(TEXT, "behind"))
        check(client.read(), (TEXT, b"before"), pieces)
        check(client.closed(), code, pieces)


def echoes(client, opcode, body, sent=None):
    client.write(sent or frame(opcode, body))
    check(client.read(), (opcode, body), f"the echo of {len(body)} bytes")


# ---- frames ----------------------------------------------------------------------------------------------


def lengths_at_each_edge_come_back(gate):
    with gate.echo() as client:
        for size in (*range(70), 124, 125, 126, 127, 128, 16383, 16384, 65535, 65536, 65537, SIZE_MAX):
            echoes(client, TEXT, PROSE[:size])
            echoes(client, BINARY, NOISE[:size])
        for mask in (b"\0\0\0\0", b"\xff\xff\xff\xff"):
            echoes(client, TEXT, b"masked", frame(TEXT, "masked", mask=mask))


def many_frames_in_one_write_keep_their_order(gate):
    bodies = [NOISE[at:at + at % 131] for at in range(3000)]
    with gate.echo() as client:
        client.write(*(frame(BINARY, body) for body in bodies))
        check([client.receive() for _ in bodies], bodies)


def a_stream_may_be_split_at_any_byte(gate):
    """The echo of what is before it shows that the first piece was read by itself."""
    stream = (frame(TEXT, GOOD_TEXT[:7], fin=False) + frame(PONG, "unasked") + frame(MORE, GOOD_TEXT[7:]) +
              frame(BINARY, NOISE[:126]) + frame(TEXT) + frame(BINARY, NOISE[:65536]))
    with gate.echo() as client:
        for at in range(1, len(stream) - 65536 + 5):
            echoes(client, TEXT, b"before", frame(TEXT, "before") + stream[:at])
            client.write(stream[at:])
            check([client.receive() for _ in range(4)], [GOOD_TEXT.decode(), NOISE[:126], "", NOISE[:65536]], at)


def an_unmasked_frame_is_1002(gate):
    for opcode in (TEXT, BINARY, PING, PONG, CLOSE):
        closes(gate, 1002, frame(opcode, mask=b""))
    closes(gate, 1002, frame(TEXT, "a", fin=False), frame(MORE, "b", mask=b""))


def reserved_bits_and_opcodes_are_1002(gate):
    for rsv, opcode in itertools.product(range(1, 8), (TEXT, PING)):
        closes(gate, 1002, frame(opcode, "x", rsv=rsv))
    for opcode in (*range(3, 8), *range(11, 16)):
        closes(gate, 1002, frame(opcode, "x"))


def a_length_that_is_not_the_shortest_is_1002(gate):
    for size, width in ((0, 2), (125, 2), (0, 8), (65535, 8)):
        closes(gate, 1002, frame(BINARY, NOISE[:size], width=width))


def a_length_beyond_the_limit_is_refused_by_its_head(gate):
    for size in (SIZE_MAX + 1, 2**31, 2**32 - 1, 2**32, 2**32 + 1, 2**63 - 1):
        closes(gate, 1009, head(BINARY, size))
    for size in (2**63, 2**64 - 1):
        closes(gate, 1002, head(BINARY, size))
    closes(gate, 1009, frame(BINARY, "x", fin=False), head(MORE, SIZE_MAX))


def who_goes_on_sending_too_much_still_learns_why(gate):
    """A socket that is closed with unread bytes is reset, and the close frame may be lost to that."""
    closes(gate, 1009, head(BINARY, 8 * SIZE_MAX), bytes(8 * SIZE_MAX))


# ---- control frames and fragments ------------------------------------------------------------------------


def a_ping_has_its_pong_and_a_pong_nothing(gate):
    with gate.echo() as client:
        for body in (b"", b"\xff\0", NOISE[:125]):
            echoes(client, PONG, body, frame(PONG, "unasked") + frame(PING, body))
        client.write(*(frame(PING, bytes([each])) for each in range(10)))
        check([client.read() for _ in range(10)], [(PONG, bytes([each])) for each in range(10)])


def a_long_or_fragmented_control_frame_is_1002(gate):
    for opcode in (PING, PONG, CLOSE):
        closes(gate, 1002, frame(opcode, b"\x03\xe8" + PROSE[:124]))
        closes(gate, 1002, fragments(opcode, [b"\x03\xe8", b"x"]))
        closes(gate, 1002, head(opcode, 2**40))


def fragments_are_put_together(gate):
    with gate.echo() as client:
        for pieces in ([b"", b""], [b"", b"a", b""], [b"a"] * FRAGMENTS_MAX, [PROSE[:65536]] * 16, [b"a", b"b"]):
            for opcode in (TEXT, BINARY):
                echoes(client, opcode, b"".join(pieces), fragments(opcode, pieces))


def a_ping_between_fragments_is_answered_at_once(gate):
    with gate.echo() as client:
        echoes(client, PONG, b"\xff", frame(TEXT, b"\xe2", fin=False) + frame(PING, b"\xff"))
        echoes(client, PONG, b"two", frame(MORE, b"\x82", fin=False) + frame(PING, "two"))
        echoes(client, TEXT, b"\xe2\x82\xac", frame(MORE, b"\xac"))


def fragments_out_of_place_are_1002(gate):
    for fin in (True, False):
        closes(gate, 1002, frame(MORE, "x", fin=fin))
        for opcode in (TEXT, BINARY):
            closes(gate, 1002, frame(TEXT, "a", fin=False), frame(opcode, "b", fin=fin))


def endless_fragments_are_1009_however_small(gate):
    for pieces in ([b""] * (FRAGMENTS_MAX + 1), [b"a"] * (FRAGMENTS_MAX + 1), [NOISE[:65536]] * 16 + [b"a"]):
        closes(gate, 1009, fragments(BINARY, pieces))


# ---- UTF-8 -----------------------------------------------------------------------------------------------


def good_text_may_be_split_anywhere(gate):
    with gate.echo() as client:
        for at in range(len(GOOD_TEXT) + 1):
            echoes(client, TEXT, GOOD_TEXT, fragments(TEXT, [GOOD_TEXT[:at], b"", GOOD_TEXT[at:]]))
            echoes(client, TEXT, PROSE[:at] + GOOD_TEXT + PROSE[:at])
        echoes(client, TEXT, GOOD_TEXT, fragments(TEXT, [bytes([each]) for each in GOOD_TEXT]))


def bad_text_is_1007_at_each_split(gate):
    for bad in BAD_TEXTS:
        closes(gate, 1007, frame(TEXT, bad))
        for at in range(len(bad) + 1):
            closes(gate, 1007, fragments(TEXT, [GOOD_TEXT + bad[:at], bad[at:]]))
    for at in range(70):
        closes(gate, 1007, frame(TEXT, PROSE[:at] + b"\x80" + PROSE[at:69]))


def bad_text_is_1007_before_its_message_ends(gate):
    closes(gate, 1007, frame(TEXT, "good", fin=False), frame(MORE, b"\xf4\x90\x80\x80", fin=False))


# ---- closing ---------------------------------------------------------------------------------------------


def a_close_frame_is_answered_with_its_code(gate):
    for code in (*range(1000, 1004), *range(1007, 1015), 3000, 3999, 4000, 4999):
        closes(gate, code, close_frame(code))
    closes(gate, 1000, close_frame(1000, PROSE[:123]), close_frame(1001))
    closes(gate, 1000, frame(TEXT, "unfinished", fin=False), close_frame(1000, GOOD_TEXT))
    closes(gate, None, frame(CLOSE))


def a_wrong_close_frame_is_1002_or_1007(gate):
    for code in (0, 999, 1004, 1005, 1006, 1015, 1016, 1100, 2000, 2999, 5000, 65535):
        closes(gate, 1002, close_frame(code))
    closes(gate, 1002, frame(CLOSE, b"\x03"))
    closes(gate, 1007, close_frame(1000, b"\xed\xa0\x80"))
    closes(gate, 1007, close_frame(1000, b"\xe2\x82"))


def the_server_closes_with_a_frame_behind_all_else(gate):
    for order, body in (("!close 4001 adiós", b"\x0f\xa1" + "adiós".encode()), ("!stop", b"\x03\xe8"),
                        ("!fail", b"\x03\xf3")):
        with gate.echo() as client:
            client.write(frame(BINARY, NOISE[:SIZE_MAX]), frame(TEXT, order))
            check(client.receive(), NOISE[:SIZE_MAX])
            check(client.read(), (CLOSE, body), order)
            client.write(frame(CLOSE, body[:2]))
            check(client.input.read(), b"")


def a_pong_behind_the_close_frame_does_not_cost_the_last_answers(gate):
    """They are still with the server's kernel, which would reset a socket that was closed."""
    with gate.echo(buffer_size=4096) as client:
        client.write(frame(BINARY, NOISE[:30000]), close_frame(1000))
        client.input.peek(1)
        client.write(frame(PONG))
        check((client.receive(), client.closed()), (NOISE[:30000], 1000))


def a_client_that_vanishes_at_any_byte_leaves_nothing(gate):
    stream = frame(TEXT, "ab", fin=False) + frame(PING, "c") + head(MORE, 70000) + b"d"
    for at in range(len(stream) + 1):
        with gate.echo() as client:
            client.write(stream[:at])
    gate.settled()


# ---- permessage-deflate ----------------------------------------------------------------------------------


def offers_of_deflate_are_taken_or_declined(gate):
    name = "permessage-deflate"
    taken = [name, f"{name}; client_max_window_bits", f'{name};client_max_window_bits="10"', f"x-other; a=1, {name}",
             f"{name}; server_no_context_takeover; client_no_context_takeover", f"{name}; unknown, {name}"]
    declined = ["x-webkit-deflate-frame", f"{name}x", f"{name}; unknown", f"{name}; server_max_window_bits",
                f"{name}; server_max_window_bits=7", f"{name}; server_max_window_bits=16",
                f"{name}; client_max_window_bits=16", f"{name}; client_max_window_bits=010",
                f"{name}; server_no_context_takeover=1", name + "; client_no_context_takeover" * 2]
    for offer in taken + declined:
        with gate.echo(headers={"Sec-WebSocket-Extensions": offer}) as client:
            agreed = set(client.headers.get("sec-websocket-extensions", "").replace(";", " ").split())
            wanted = {name, "server_no_context_takeover", "client_no_context_takeover"}
            check(agreed, wanted if offer in taken else set(), offer)


def a_small_window_is_kept_to_or_declined(gate):
    body = PROSE[:3000] * 4
    for bits in range(8, 16):
        wish = f"server_max_window_bits={bits}"
        with gate.echo(headers={"Sec-WebSocket-Extensions": f"permessage-deflate; {wish}"}) as client:
            assert wish in client.headers.get("sec-websocket-extensions", wish), client.headers
            client.send(body)
            rsv, _, got = client.read_raw()
            if rsv:  # Byte by byte, as zlib would look back beyond its window within one output.
                unpacker = zlib.decompressobj(-bits)
                got = b"".join(unpacker.decompress(bytes([each])) for each in got)
            check(got, body, wish)


def the_examples_of_rfc_7692_inflate(gate):
    with gate.echo(headers=DEFLATE) as client:
        for example in ("f248cdc9c90700", "000500faff48656c6c6f00", "f348cdc9c9070000", "f24805000000ffffcac9c90700"):
            packed = bytes.fromhex(example)
            for at in range(len(packed) + 1):
                echoes(client, TEXT, b"Hello", fragments(TEXT, [packed[:at], packed[at:]], DEFLATED))
        echoes(client, TEXT, b"", frame(TEXT, b"\0", rsv=DEFLATED))


def long_messages_are_deflated_each_by_itself(gate):
    with gate.echo(headers=DEFLATE) as client:
        for size in (1, 256, 256, 4096, 16384, 65535, 65536, 65537, SIZE_MAX):
            echoes(client, TEXT, PROSE[:size], frame(TEXT, deflate(PROSE[:size], 1), rsv=DEFLATED))
        echoes(client, BINARY, NOISE[:70000])
        client.write(frame(TEXT, "a" * 255), frame(TEXT, "a" * 256))
        check([client.read_raw()[0] for _ in range(2)], [0, DEFLATED])


def what_is_wrongly_deflated_is_1002_or_1007(gate):
    for wrong in (frame(PING, rsv=DEFLATED), frame(TEXT, b"\0", rsv=DEFLATED | 2),
                  frame(TEXT, rsv=DEFLATED, fin=False) + frame(MORE, b"\0", rsv=DEFLATED)):
        closes(gate, 1002, wrong, headers=DEFLATE)
    closes(gate, 1007, frame(TEXT, deflate(b"\xc0\xaf"), rsv=DEFLATED), headers=DEFLATE)
    for packed in (b"\xff\xff\xff", deflate(PROSE[:999])[:300], deflate(PROSE[:99], 0)[:50]):
        closes(gate, 1007, frame(BINARY, packed, rsv=DEFLATED), headers=DEFLATE)


def a_message_cannot_look_back_into_another(gate):
    """The other might be another client's, as they share the inflater."""
    with gate.echo(headers=DEFLATE) as client:
        echoes(client, TEXT, b"Hello", frame(TEXT, deflate(b"Hello"), rsv=DEFLATED))
        client.write(frame(TEXT, bytes.fromhex("f200110000"), rsv=DEFLATED))
        check(client.closed(), 1007)


def a_bomb_is_1009_and_takes_no_memory(gate):
    megabyte = deflate(bytes(SIZE_MAX))
    before = gate.peak()
    for packed in (deflate(bytes(65537)), deflate(PROSE, 1), b"\0\0\xff\xff".join([megabyte] * 900)):
        closes(gate, 1009, frame(BINARY, packed, rsv=DEFLATED), headers=DEFLATE)
    assert gate.peak() - before < 64 * SIZE_MAX
    with gate.echo(headers=DEFLATE) as client:
        echoes(client, BINARY, bytes(65536), frame(BINARY, deflate(bytes(65536)), rsv=DEFLATED))


# ---- with other options ----------------------------------------------------------------------------------


def a_silent_client_is_pinged_and_sent_away():
    with Hubgate(ping_ms=50, pong_ms=1000) as gate, gate.echo() as lively, gate.client() as silent:
        while gate.info()["connections"] > 0:
            opcode, body = lively.read()
            check(opcode, PING)
            lively.write(frame(PONG, body))
        check(silent.read()[0], PING)
        check(silent.closed(), 1001)
        lively.send("still here")
        check(lively.receive(), "still here")


def pongs_do_not_pile_up_for_who_does_not_read():
    with Hubgate(send_size_max=65536, socket_buffer_size=65536) as gate, gate.echo(buffer_size=65536) as client:
        client.write(frame(PING, NOISE[:125]) * 40000, close_frame(1000))
        pongs = sum(1 for _ in iter(lambda: client.read()[0], CLOSE))
        assert 0 < pongs < 20000, pongs


def unfinished_messages_end_at_the_ceiling_of_memory():
    with Hubgate({"limits.memory": 16 * SIZE_MAX}) as gate:
        crowd = [gate.echo() for _ in range(24)]
        for client in crowd:
            client.write(head(BINARY, SIZE_MAX, fin=False), NOISE[:SIZE_MAX])
        refused, _, _ = select.select([client.socket for client in crowd], [], [], PATIENCE)
        check({client.closed() for client in crowd if client.socket in refused}, {1013})
        for client in crowd:
            client.close()
        gate.settled()
        with gate.echo() as client:
            echoes(client, BINARY, NOISE[:SIZE_MAX])


def limits_are_those_of_the_options():
    with Hubgate(message_size_max=300, fragments_max=2) as gate, gate.echo(headers=DEFLATE) as client:
        assert "sec-websocket-extensions" not in client.headers
        echoes(client, TEXT, PROSE[:300], fragments(TEXT, [PROSE[:1], PROSE[1:300]]))
        closes(gate, 1009, frame(TEXT, PROSE[:301]))
        closes(gate, 1009, fragments(TEXT, "abc"))


# Where TLS makes a difference: how bytes come, and how a connection ends.
OF_THE_STREAM = [
    lengths_at_each_edge_come_back,
    many_frames_in_one_write_keep_their_order,
    a_stream_may_be_split_at_any_byte,
    an_unmasked_frame_is_1002,
    who_goes_on_sending_too_much_still_learns_why,
    fragments_are_put_together,
    a_ping_between_fragments_is_answered_at_once,
    a_close_frame_is_answered_with_its_code,
    the_server_closes_with_a_frame_behind_all_else,
    a_pong_behind_the_close_frame_does_not_cost_the_last_answers,
    a_client_that_vanishes_at_any_byte_leaves_nothing,
    the_examples_of_rfc_7692_inflate,
]
SHARED = OF_THE_STREAM + [
    reserved_bits_and_opcodes_are_1002,
    a_length_that_is_not_the_shortest_is_1002,
    a_length_beyond_the_limit_is_refused_by_its_head,
    a_ping_has_its_pong_and_a_pong_nothing,
    a_long_or_fragmented_control_frame_is_1002,
    fragments_out_of_place_are_1002,
    endless_fragments_are_1009_however_small,
    good_text_may_be_split_anywhere,
    bad_text_is_1007_at_each_split,
    bad_text_is_1007_before_its_message_ends,
    a_wrong_close_frame_is_1002_or_1007,
    offers_of_deflate_are_taken_or_declined,
    a_small_window_is_kept_to_or_declined,
    long_messages_are_deflated_each_by_itself,
    what_is_wrongly_deflated_is_1002_or_1007,
    a_message_cannot_look_back_into_another,
    a_bomb_is_1009_and_takes_no_memory,
]
CASES = [
    a_silent_client_is_pinged_and_sent_away,
    pongs_do_not_pile_up_for_who_does_not_read,
    unfinished_messages_end_at_the_ceiling_of_memory,
    limits_are_those_of_the_options,
]

if __name__ == "__main__":
    with certificate() as papers, Hubgate(deflate=1) as plain, Hubgate(deflate=1, **papers) as secure:
        outcome = run([*sharing(plain, SHARED), *sharing(secure, SHARED if FULL else OF_THE_STREAM, "_over_tls"),
                       *CASES])
    sys.exit(outcome)
