#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The files of deploy/, without systemd as process 1 and without a container engine. `.ci/nightly deploy` runs this.

Commands, variables, users, volumes, names and probes are read from those files. The test plays the rest: it starts each
node as process 1 and without privileges, in a root folder and a network of its own. dnsmasq is the cluster's DNS."""

import contextlib
import json
import os
import re
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

SOURCE, BUILD = Path(__file__).resolve().parents[2], Path(os.environ["TROUPE_BUILD_DIR"]).resolve()
os.environ.update(TROUPE_TOOL=str(BUILD / "troupe"), TROUPE_PUPPET="")
sys.path.insert(0, str(SOURCE / "tests" / "support"))
import netns  # noqa: E402
from fleet import SLOWNESS, TOOL, Fleet, Node, are_whole, run, wait  # noqa: E402
from skips import Skip, need, need_module, prefer_python_with  # noqa: E402

DEPLOY = SOURCE / "deploy"
EXPOSURE_MAX = 20  # The highest score, out of 100, from `systemd-analyze security`.
DYNAMIC_UID = 61184
GROUPS = {"troupe-secrets": 990}  # The groups that the package creates.
DOMAIN = "default.svc.cluster.local"
SPARE, KUBELET = 3, 4  # The namespaces after those of the three pods. The kubelet's also has the name server.

# The host's libraries stand in for the image's. The mounts end with the process.
ENTER_ROOT = """for path in /usr/lib /usr/lib64 /dev/null /dev/random /dev/urandom; do
    [ ! -e $path ] || mount --bind -o ro $path "$0$path" || exit
done
mount -t proc proc "$0/proc" && exec "$@"
"""


def network(count):
    why = netns.why_not() if os.geteuid() == 0 else "only root can run a node as another user"
    if why:
        raise Skip(why)
    return netns.Network(count)


class Confined(Node):
    """A node in a root folder of its own."""

    def prepare(self, namespace, uid, groups):
        self.namespace, self.uid, self.groups = namespace, uid, groups
        self.root = Path(self.folder, f"root{self.index}.{self.starts}")
        for folder in ("proc", "usr/bin", "usr/lib", "usr/lib64"):
            self.make_folder(folder)
        for folder in ("lib", "lib64"):
            self.path(folder).symlink_to(f"usr/{folder}")
        for device in ("null", "random", "urandom"):
            self.write(f"/dev/{device}", "")
        shutil.copy(TOOL, self.path("/usr/bin/troupe"))
        self.write("/etc/nsswitch.conf", "hosts: files dns\n")

    def path(self, inside):
        return self.root / inside.lstrip("/")

    def make_folder(self, inside, mode=0o755, uid=0, gid=0):
        self.path(inside).mkdir(parents=True, exist_ok=True)
        os.chown(self.path(inside), uid, gid)
        self.path(inside).chmod(mode)

    def write(self, inside, text, mode=0o644, uid=0, gid=0):
        self.path(inside).parent.mkdir(parents=True, exist_ok=True)
        self.path(inside).write_text(text)
        os.chown(self.path(inside), uid, gid)
        self.path(inside).chmod(mode)

    def write_secret(self, inside, text):
        self.write(inside, text, 0o640, gid=GROUPS["troupe-secrets"])

    @property
    def admin(self):
        return str(self.path(self.socket))

    def launch(self, _, log):
        groups = ",".join(map(str, self.groups))
        self.process = subprocess.Popen(
            [need("ip"), "netns", "exec", self.namespace, need("unshare"), "--mount", "--pid", "--fork",
             "/bin/sh", "-c", ENTER_ROOT, self.root,
             need("chroot"), f"--userspec={self.uid}:{self.groups[0]}", f"--groups={groups}", self.root, *self.command],
            env={"PATH": "/usr/bin:/bin", **self.variables}, stdout=log, stderr=log)

    @property
    def pid(self):
        """Of the node, which is the child of unshare."""
        return int(Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text())

    def kill(self):
        """unshare cannot pass its own death on to a child that has changed its user."""
        with contextlib.suppress(ValueError, OSError):  # The node has ended, or has not begun.
            os.kill(self.pid, signal.SIGKILL)
            self.process.wait()
        super().kill()

    def stop(self, seconds):
        os.kill(self.pid, signal.SIGTERM)
        assert self.process.wait(seconds * SLOWNESS) == 0


# ---- systemd ----

def the_unit_is_valid_and_hardened():
    with tempfile.TemporaryDirectory() as folder:
        unit = Path(folder, "troupe.service")  # The program must exist, and it is not installed.
        unit.write_text((DEPLOY / unit.name).read_text().replace("/usr/bin/troupe", TOOL))
        done = subprocess.run([need("systemd-analyze"), "verify", unit], capture_output=True, text=True, check=False)
        # An unknown setting is only a warning.
        assert done.returncode == 0 and unit.name not in done.stdout + done.stderr, done
        netns.command(need("systemd-analyze"), "security", "--offline=true", f"--threshold={EXPOSURE_MAX}", unit)


@contextlib.contextmanager
def unit_node(edit):
    """Yields the running node, and a function that reloads it. `edit` changes the configuration."""
    unit = dict(re.findall(r"^(\w+)=(.*)", (DEPLOY / "troupe.service").read_text(), re.M))
    # The sample with its options for a cluster, but as its own only seed.
    config = re.sub(r"^#(security\.)", r"\1", (DEPLOY / "troupe.yaml").read_text(), flags=re.M)
    manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    with manager, network(1) as net, Fleet(1, Confined) as fleet:
        node = fleet[0]
        node.prepare(net.names[0], DYNAMIC_UID, [GROUPS.get(unit.get("Group"), DYNAMIC_UID)])
        node.write("/etc/troupe/troupe.yaml", edit(config))
        node.write_secret("/etc/troupe/users", "user ann\n token first\nuser bob\n token second\n")
        for kind, parent in (("Runtime", "/run"), ("State", "/var/lib")):
            node.make_folder(f"{parent}/{unit[kind + 'Directory']}", int(unit[kind + "DirectoryMode"], 8), DYNAMIC_UID)
        credential, key = unit["LoadCredential"].split(":")
        netns.command(TOOL, "keygen", "--out", node.path(key))
        node.write(f"/run/credentials/troupe.service/{credential}", node.path(key).read_text(), 0o400, DYNAMIC_UID)
        node.write_secret(key, node.path(key).read_text())
        node.write("/etc/troupe/allowed", node.path(key + ".pub").read_text())
        manager.bind(str(node.path("/run/notify")))
        manager.settimeout(20 * SLOWNESS)
        node.path("/run/notify").chmod(0o777)
        node.command, node.variables = shlex.split(unit["ExecStart"]), {"NOTIFY_SOCKET": "/run/notify"}
        node.variables["CREDENTIALS_DIRECTORY"] = "/run/credentials/troupe.service"
        node.socket = re.search(r"^admin.socket: (.*)", config, re.M)[1]
        node.start()
        while manager.recv(4096) != b"READY=1":
            pass
        assert node.info()["state"] == "up"
        netns.command(need("nsenter"), f"--target={node.pid}", "--mount", "--root", "/usr/bin/troupe", "ping")
        netns.command(need("nsenter"), f"--target={node.pid}", "--mount", "--root", "/usr/bin/troupe", "ready")

        def reload():
            netns.command(*shlex.split(unit["ExecReload"].replace("${MAINPID}", str(node.pid))))
            wait(10, "the reload", lambda: "node.keys_reloaded" in node.log())

        yield node, reload
        node.stop(int(unit["TimeoutStopSec"].rstrip("s")))
        assert "node.peers_file" not in node.log()


def is_admitted(node, token):
    script = 'exec 3<>/dev/tcp/127.0.0.1/4222 && printf %s "$0" >&3 && head -n 2 <&3'
    login = f'CONNECT {{"verbose":false,"auth_token":"{token}"}}\r\nPING\r\n'
    return b"PONG" in subprocess.check_output(["ip", "netns", "exec", node.namespace, "bash", "-c", script, login])


def the_units_reload_reads_a_new_key_and_new_users():
    nats = 'nats: {address: "127.0.0.1:4222", users_file: /etc/troupe/users, lame_duck_ms: 1}\n'
    with unit_node(lambda config: config + nats) as (node, reload):
        assert is_admitted(node, "second")
        netns.command(TOOL, "keygen", "--out", node.path("/new.key"))
        node.write_secret("/etc/troupe/node.key", node.path("/new.key").read_text())
        node.write_secret("/etc/troupe/users", "user ann\n token first\n")
        reload()
        assert is_admitted(node, "first") and not is_admitted(node, "second")
        assert node.path("/new.key.pub").read_text().strip() in node.log() and "credential" not in node.log()


def a_key_that_is_a_credential_works_and_a_reload_warns_of_it():
    credential = "/run/credentials/troupe.service/node.key"
    with unit_node(lambda config: config.replace("/etc/troupe/node.key", credential)) as (node, reload):
        reload()
        assert re.search(r"node.credential_not_reloaded +option=security.secret_key_file", node.log())


# ---- Containers ----

class Container(Confined):
    def create(self, namespace, uid=None, groups=None):
        """From the last stage of the Dockerfile."""
        stage = (DEPLOY / "Dockerfile").read_text().replace("\\\n", "").rsplit("\nFROM ", 1)[1]
        image = dict(re.findall(r"^([A-Z]+) (.*)", stage, re.M))
        user, group = map(int, image["USER"].split(":"))
        self.prepare(namespace, uid or user, groups or [group])
        owner, mode, folders = re.search(r"install -d -o (\d+) -g \d+ -m (\d+) (.*)", stage).groups()
        for folder in folders.split():
            self.make_folder(folder, int(mode, 8), int(owner))
        for source, target in re.findall(r"^COPY (deploy/\S+) (\S+)", stage, re.M):
            self.write(target, (SOURCE / source).read_text())
        self.entrypoint, self.arguments = json.loads(image["ENTRYPOINT"]), json.loads(image["CMD"])
        self.command = self.entrypoint + self.arguments
        self.variables = dict(pair.split("=") for pair in image["ENV"].split())
        self.socket = self.variables["TROUPE_ADMIN_SOCKET"]


def the_images_command_runs_a_node_that_stops_as_process_1():
    with network(2) as net, Fleet(1, Container) as fleet:
        fleet[0].create(net.names[0])
        key = fleet[0].path("/run/troupe/node.key")
        netns.command(TOOL, "keygen", "--out", key)
        os.chown(key, fleet[0].uid, 0)
        fleet[0].variables.update(TROUPE_NODE_ADVERTISE=f"{net.host(0)}:7001",
                                  TROUPE_SECURITY_SECRET_KEY_FILE="/run/troupe/node.key",
                                  TROUPE_SECURITY_ALLOWED_KEYS_FILE="/run/troupe/node.key.pub")
        fleet[0].start()
        wait(20, "the node is up", lambda: fleet[0].info().get("state") == "up")
        netns.command("ip", "netns", "exec", net.names[1], "bash", "-c", f": </dev/tcp/{net.host(0)}/7001")
        fleet[0].stop(10)


class Kubernetes:
    """What the control plane, the kubelets and the DNS do with kubernetes.yaml."""

    def __init__(self, net, folder):
        text = (DEPLOY / "kubernetes.yaml").read_text()
        objects = {item["kind"]: item for item in need_module("yaml").safe_load_all(text)}
        self.net, self.service, self.set = net, objects["Service"], objects["StatefulSet"]
        template = self.set["spec"]["template"]
        self.spec, (self.container,) = template["spec"], template["spec"]["containers"]
        self.config_maps = {objects["ConfigMap"]["metadata"]["name"]: objects["ConfigMap"]["data"]}
        self.secrets = self.create_secrets(text, folder)
        self.hosts = Path(folder, "hosts")
        self.hosts.touch()
        self.records = {}
        # The test starts the pods together, and publishes their names before they are ready.
        assert self.set["spec"]["podManagementPolicy"] == "Parallel"
        assert self.service["spec"]["publishNotReadyAddresses"] and self.service["spec"]["clusterIP"] == "None"
        assert self.service["metadata"]["name"] == self.set["spec"]["serviceName"]
        assert self.service["spec"]["selector"].items() <= template["metadata"]["labels"].items()

    @staticmethod
    def create_secrets(text, folder):
        """Follows the commands at the head of the file."""
        secrets = {}
        for line in re.findall(r"^#     (.*)", text.replace("\\\n#", ""), re.M):
            program, *words = line.split()
            if program != "kubectl":
                netns.command(TOOL if program == "troupe" else program, *words, cwd=folder)
            elif words[:3] == ["create", "secret", "generic"]:
                files = [word.split("=")[1:] for word in words[4:]]
                secrets[words[3]] = {file[0]: Path(folder, file[-1]).read_text() for file in files}
        return secrets

    @contextlib.contextmanager
    def name_server(self):
        with subprocess.Popen([*self.at_kubelet(), need("dnsmasq"), "--no-daemon", "--conf-file=/dev/null",
                               "--no-resolv", "--no-hosts", "--local=/#/", f"--addn-hosts={self.hosts}"],
                              stderr=subprocess.PIPE, text=True) as self.dnsmasq:
            try:
                self.wait_for_name_server()
                yield
            finally:
                self.dnsmasq.kill()

    def wait_for_name_server(self):
        assert any(f"read {self.hosts}" in line for line in self.dnsmasq.stderr), "dnsmasq has ended"

    def at_kubelet(self):
        return ["ip", "netns", "exec", self.net.names[KUBELET]]

    def publish(self, pod):
        self.records[pod.index] = pod.record
        self.hosts.write_text("".join(self.records.values()))
        self.dnsmasq.send_signal(signal.SIGHUP)
        self.wait_for_name_server()

    def mount(self, pod, path, volume):
        group = self.spec["securityContext"]["fsGroup"]
        if "emptyDir" in volume:
            pod.make_folder(path, 0o2777, gid=group)
            return
        source = volume.get("secret") or volume["configMap"]
        files = self.secrets[source["secretName"]] if "secret" in volume else self.config_maps[source["name"]]
        shutil.rmtree(pod.path(path), ignore_errors=True)
        for name, text in files.items():  # The kubelet links each name into a hidden folder.
            pod.write(f"{path}/..data/{name}", text, source.get("defaultMode", 0o644), gid=group)
            pod.path(f"{path}/{name}").symlink_to(f"..data/{name}")

    def start(self, pod, place):
        """A new pod, with empty volumes, in the namespace of that index."""
        name = f"{self.set['metadata']['name']}-{pod.index}"
        user = self.spec["securityContext"]
        pod.create(self.net.names[place], user["runAsUser"], [user["runAsGroup"], user["fsGroup"]])
        pod.command = self.container.get("command", pod.entrypoint) + self.container.get("args", pod.arguments)
        for variable in self.container["env"]:
            value = variable.get("value") or {"metadata.name": name}[variable["valueFrom"]["fieldRef"]["fieldPath"]]
            pod.variables[variable["name"]] = re.sub(r"\$\((\w+)\)", lambda used: pod.variables[used[1]], value)
        volumes = {volume["name"]: volume for volume in self.spec["volumes"]}
        for mount in self.container["volumeMounts"]:
            self.mount(pod, mount["mountPath"], volumes[mount["name"]])
        pod.ip = self.net.host(place)
        pod.host, pod.port = pod.variables["TROUPE_NODE_ADVERTISE"].split(":")
        pod.record = f"{pod.ip} {name}.{self.set['spec']['serviceName']}.{DOMAIN}\n"
        pod.write("/etc/hosts", f"127.0.0.1 localhost\n{pod.record.strip()} {name}\n")
        pod.write("/etc/resolv.conf", f"search {DOMAIN} svc.cluster.local cluster.local\n"
                                      f"nameserver {self.net.host(KUBELET)}\noptions ndots:5\n")
        pod.start()
        wait(20, "the startup probe", lambda: self.probe(pod, "startupProbe") == 200)

    def get(self, pod, port, path, *options):
        """The status; 0 without an answer."""
        port = {row["name"]: row["containerPort"] for row in self.container["ports"]}[port]
        return int(subprocess.run([*self.at_kubelet(), need("curl"), "-q", "--noproxy", "*", "-so", "/dev/null", "-w",
                                   "%{http_code}", *options, f"http://{pod.ip}:{port}{path}"],
                                  stdout=subprocess.PIPE, timeout=60, check=False).stdout)

    def probe(self, pod, kind):
        """A command's exit code, or the status of a request."""
        probe = self.container[kind]
        if "exec" in probe:
            return subprocess.run(
                [need("nsenter"), f"--target={pod.pid}", "--mount", "--net", "--pid", "--root", f"--setuid={pod.uid}",
                 f"--setgid={pod.groups[0]}", *probe["exec"]["command"]],
                env={"PATH": "/usr/bin:/bin", **pod.variables}, capture_output=True, timeout=60, check=False).returncode
        return self.get(pod, probe["httpGet"]["port"], probe["httpGet"]["path"], "-m", str(probe["timeoutSeconds"]))

    def probes(self, pod):
        return self.probe(pod, "livenessProbe"), self.probe(pod, "readinessProbe")

    def wait_for_cluster(self, pods):
        wait(60, "one cluster", lambda: are_whole(pods))
        wait(10, "all are ready", lambda: all(self.probes(pod) == (200, 0) for pod in pods))
        members = pods[0].members()
        return [members[pod.address][0] for pod in pods]


def three_pods_form_a_cluster_and_a_killed_one_rejoins_from_another_address():
    with network(5) as net, Fleet(3, Container) as fleet:
        cluster, pods = Kubernetes(net, fleet.folder), fleet.nodes
        assert cluster.set["spec"]["replicas"] == len(pods)
        with cluster.name_server():
            for pod in pods:
                cluster.start(pod, pod.index)
                assert pod.path("/run/secrets/troupe/node.key").stat().st_mode & 0o777 == 0o440
                assert cluster.probes(pod) == (200, 1)  # No name is known yet.
            for pod in pods:
                cluster.publish(pod)
            uids = cluster.wait_for_cluster(pods)
            token = cluster.secrets["troupe"]["monitor.token"].strip()
            assert cluster.get(pods[0], "monitor", "/metrics") == 401
            assert cluster.get(pods[0], "monitor", "/metrics", "-H", f"Authorization: Bearer {token}") == 200
            # The first seed is the hardest case. Its old address goes silent, and its name still leads there when
            # the new pod starts. It moves once before the others have removed it, and once after.
            for old, new, is_late in ((0, SPARE, False), (SPARE, 0, True)):
                netns.command("ip", "-n", net.names[old], "link", "set", "eth0", "down")
                pods[0].kill()
                netns.command("ip", "-n", net.names[new], "link", "set", "eth0", "up")
                cluster.start(pods[0], new)
                if is_late:
                    wait(30, "the old pod is removed", lambda: are_whole(pods[1:]))
                    assert cluster.probes(pods[0]) == (200, 1)
                cluster.publish(pods[0])
                before, uids = uids, cluster.wait_for_cluster(pods)
                assert uids[0] != before[0] and uids[1:] == before[1:], (before, uids)
            assert all(pod.path("/var/lib/troupe/peers").exists() for pod in pods[1:])
            pods[2].stop(30)
            cluster.wait_for_cluster(pods[:2])


def a_set_that_is_scaled_to_one_survives_a_restart_of_its_pod():
    with network(5) as net, Fleet(3, Container) as fleet:
        cluster, pods = Kubernetes(net, fleet.folder), fleet.nodes
        with cluster.name_server():
            for pod in pods:
                cluster.start(pod, pod.index)
                cluster.publish(pod)
            uids = cluster.wait_for_cluster(pods)
            for pod in reversed(pods[1:]):
                pod.stop(30)
                pod.record = ""
                cluster.publish(pod)
            assert cluster.wait_for_cluster(pods[:1]) == uids[:1]
            pods[0].kill()
            cluster.start(pods[0], SPARE)
            cluster.publish(pods[0])
            cluster.wait_for_cluster(pods[:1])


CASES = [
    the_unit_is_valid_and_hardened,
    the_units_reload_reads_a_new_key_and_new_users,
    a_key_that_is_a_credential_works_and_a_reload_warns_of_it,
    the_images_command_runs_a_node_that_stops_as_process_1,
    three_pods_form_a_cluster_and_a_killed_one_rejoins_from_another_address,
    a_set_that_is_scaled_to_one_survives_a_restart_of_its_pod,
]

if __name__ == "__main__":
    prefer_python_with("yaml")
    os.umask(0o022)
    sys.exit(run(CASES))
