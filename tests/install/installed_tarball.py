# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The tarball works where there is only a compiler. installed_portable.sh runs this with the Python that has the wheel.

With --host, it runs the cases that need the tools and servers of scripts/bootstrap instead. The ports are fixed, so run
it through scripts/lib/loopback.py."""

import contextlib
import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

SOURCE = Path(__file__).resolve().parent.parent.parent
DIST = SOURCE / "build/portable/dist"
os.environ.update(TROUPE_SOURCE_DIR=str(SOURCE), TROUPE_BUILD_DIR=str(Path(sys.executable).parent), TROUPE_TOOL="",
                  TROUPE_PUPPET="")
sys.path.insert(0, str(SOURCE / "tests/docs"))
from test_readme import steps, without_figures  # noqa: E402
from test_sessions import SLOWNESS, run, shell_in  # noqa: E402

# The manual's commands that unpack the tarball into ~/troupe.
UNPACK = re.findall(r"installed_tarball.py types these lines. -->\n((?:    .*\n)+)",
                    (SOURCE / "docs/operate/install.md").read_text())[0]
FIRST_MESSAGE_S = 10
HASH_OF_TEA = "$6$pepper$oO7kqFa7TaFmaZbKMqWpewyxVQ.KYnRU691uKhesi4MqWaoy3fsPIt5T0w/sALCQ9iU7zN1pwtqw8.rWNyxAZ/"


def typed(script: str) -> str:
    """Runs the script in a new home folder that has the tarball, but not yet unpacked. Returns its output."""
    with tempfile.TemporaryDirectory() as scratch, shell_in(home := Path(scratch)) as shell:
        (home / "build/portable").mkdir(parents=True)
        (home / "build/portable/dist").symlink_to(DIST)
        (home / "script").write_text(f"exec >printed 2>&1 </dev/null\nset -eo pipefail\nsource='{SOURCE}'\n{script}\n")
        with contextlib.suppress(subprocess.TimeoutExpired):
            shell.communicate("source ./script\n", timeout=100 * SLOWNESS)
        printed = (home / "printed").read_text()
        assert shell.returncode == 0, f"a command has failed, or has not ended:\n{printed}"
        return printed


def the_readme_runs_from_the_tarball() -> None:
    script, expected = ["echo time $EPOCHREALTIME", UNPACK], []
    for command, shown in steps("## 1." + (SOURCE / "README.md").read_text().partition("\n## 1.")[2]):
        script.append(command + " --seconds 0.05 --runs 1" * command.startswith("troupe bench"))
        if "billing: two teas" in map(str.strip, shown):
            script.append("until grep -q '^billing: two' printed; do sleep 0.01; done; echo time $EPOCHREALTIME")
        expected += shown
    printed = typed("\n".join([*script, "wait"]))
    missing = set(map(without_figures, expected)) - set(map(without_figures, printed.splitlines()))
    assert expected and not missing, f"not printed: {missing}\n{printed}"
    begin, end = map(float, re.findall(r"^time (\S+)$", printed, re.M))
    print(f"{end - begin:.1f} s from unpacking to the first message of billing.c")
    assert end - begin <= FIRST_MESSAGE_S * SLOWNESS


def both_libraries_link_after_a_move() -> None:
    typed(UNPACK + """
        mv troupe moved
        export PATH=~/moved/bin:$PATH PKG_CONFIG_PATH=~/moved/lib/pkgconfig
        "$source/tests/install/first_program.sh" installed
        cc "$source/tests/install/version.c" -o version $(pkg-config --static --cflags --libs troupe |
            sed 's/-ltroupe/-l:libtroupe.a/')
        ./version""")


def the_test_kit_links_and_runs() -> None:
    typed(UNPACK + """
        example=troupe/share/doc/troupe/examples/testkit
        cc $example/*.c -o test_cart $(pkg-config --cflags --libs troupe-sim)
        ./test_cart
        cmake -S $example -B cart
        cmake --build cart
        cart/test_cart""")


def the_images_steps_give_a_node_with_a_store() -> None:
    """The folder `image` stands for the root of the image."""
    dockerfile = (SOURCE / "deploy/Dockerfile").read_text().replace("\\\n", "")
    [unpack] = re.findall(r"^RUN (.* tar .*)", dockerfile, re.M)
    [(unpacked, target)] = re.findall(r"^COPY --from=build /source/(\S+) (/usr/)", dockerfile, re.M)
    [program] = json.loads(re.findall(r"^ENTRYPOINT (.*)", dockerfile, re.M)[0])
    assert "stored as 1" in typed(f"""
        mkdir image
        {unpack}
        mv {unpacked} image{target}
        image{program} node --node.bind=127.0.0.1:7001 --store.url=./shop.db --log.level=error &
        image{program} ping --up --via 127.0.0.1:7001 --timeout 30000
        image{program} pub orders tea --durable""")


def nats_passwords_work_with_the_bundled_libcrypt() -> None:
    printed = typed(UNPACK + f"""
        ldd troupe/lib/libtroupe.so | grep /troupe/libcrypt-
        (umask 077 && printf 'user ann\\npassword %s\\n' '{HASH_OF_TEA}' >users)
        troupe node --node.bind=127.0.0.1:7001 --nats.address=127.0.0.1:4222 --nats.users_file=users &
        troupe ping --up --via 127.0.0.1:7001 --timeout 30000
        for password in tea gin; do
            exec 3<>/dev/tcp/127.0.0.1/4222
            printf 'CONNECT {{"verbose":false,"user":"ann","pass":"%s"}}\\r\\nPING\\r\\n' $password >&3
            echo "$password gets $(head -n 2 <&3 | tail -n 1)"
        done""")
    assert "tea gets PONG" in printed and "gin gets -ERR" in printed, printed


@contextlib.contextmanager
def postgresql_with_tls() -> Iterator[tuple[str, Path]]:
    """Yields the server's URL, and a folder of authorities with its certificate."""
    with tempfile.TemporaryDirectory() as scratch:
        (folder := Path(scratch)).chmod(0o755)
        data, authorities = folder / "server/a", folder / "authorities"

        def postgres(command: str) -> str:
            return subprocess.check_output([SOURCE / "examples/orders/postgres.sh", command, data.parent], text=True)

        try:
            postgres("start")
            postgres("stop")
            subprocess.run("openssl req -x509 -newkey rsa:2048 -nodes -keyout server.key -out server.crt -subj /CN=db "
                           "-addext subjectAltName=IP:127.0.0.1 && chown --reference=. server.* && "
                           f"echo 'ssl = on' >>postgresql.conf && install -D server.crt {authorities}/db.pem && "
                           f"openssl rehash {authorities}", shell=True, cwd=data, check=True, capture_output=True)
            yield postgres("start").strip(), authorities
        finally:
            postgres("stop")


def postgresql_works_over_tls_beside_the_systems_libraries() -> None:
    """The bundled OpenSSL finds the system's authorities, and no call of Troupe is bound to the other copies."""
    others = "libssl.so.3 libcrypto.so.3 libpq.so.5 libgssapi_krb5.so.2 libsqlite3.so.0 libcjson.so.1 libfyaml.so.0"
    with postgresql_with_tls() as (url, authorities):
        printed = typed(UNPACK + f"""
            unshare --mount --map-root-user sh -c 'mount --bind "$0" /etc/ssl/certs && exec "$@"' {authorities} \\
                env LD_PRELOAD='{others}' LD_BIND_NOW=1 LD_DEBUG=bindings LD_DEBUG_OUTPUT=loader troupe node \\
                --node.bind=127.0.0.1:7001 '--store.url={url}?sslmode=verify-full&sslrootcert=system' &
            troupe ping --up --via 127.0.0.1:7001 --timeout 30000
            troupe pub orders tea --durable
            sed -nE 's,.*binding file (troupe|\\S*/troupe/\\S+) .* to \\S*/(\\S+) .*,bound \\2,p' loader.* | sort -u""")
    bound = set(re.findall(r"^bound (\S+)", printed, re.M))
    assert "stored as 1" in printed and any(name.startswith("libpq-") for name in bound), printed
    assert not bound & set(others.split()), bound


def contracts_and_engines_work_with_cmake() -> None:
    typed(UNPACK + """
        cmake -S "$source/tests/install" -B project -G Ninja
        cmake --build project
        ctest --test-dir project --output-on-failure --no-tests=error""")


def the_checksums_cover_all_files() -> None:
    checked = subprocess.check_output(["sha256sum", "--check", "SHA256SUMS"], cwd=DIST, text=True)
    assert sorted(re.findall(r"^(\S+): OK$", checked, re.M)) == sorted(set(os.listdir(DIST)) - {"SHA256SUMS"})


if __name__ == "__main__":
    if "--host" in sys.argv:
        sys.argv.remove("--host")
        sys.exit(run([the_checksums_cover_all_files, contracts_and_engines_work_with_cmake,
                      postgresql_works_over_tls_beside_the_systems_libraries]))
    sys.exit(run([the_readme_runs_from_the_tarball, both_libraries_link_after_a_move, the_test_kit_links_and_runs,
                  the_images_steps_give_a_node_with_a_store, nats_passwords_work_with_the_bundled_libcrypt]))
