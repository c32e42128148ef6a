"""For scripts that run a whole agent beside real container engines: namespaces of their own, and the agent's API."""
import json
import os
import subprocess
import sys
import time
import urllib.request
from pathlib import Path

IMAGE = "localhost/busybox:1"
STAND_INS = Path(__file__).resolve().parents[3] / "docs/stand-ins"
PRIVATE = "mount -t tmpfs none /run && mkdir -p /etc/containers && mount -t tmpfs none /etc/containers && ip link set lo up"


def output(*command):
    return subprocess.check_output(command, text=True, cwd="/run")


def api(method, path, body=None):
    request = urllib.request.Request("http://127.0.0.1:4646/v1/" + path, body and json.dumps(body).encode(), method=method)
    return json.loads(urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request).read() or "null")


def comes_true(condition, seconds):
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.5)
    return True


def wait_until(condition):
    if not comes_true(condition, 300):
        sys.exit(f"{sys.argv[0]}: the tasks did not start or stop within five minutes")


def start_engine(engine):
    """Starts "docker" or "podman", which then has IMAGE."""
    Path("/etc/containers/policy.json").write_text('{"default": [{"type": "insecureAcceptAnything"}]}')
    output(STAND_INS / "with-engine", engine, IMAGE)


def run_privately(main):
    """Calls main with the script's arguments, in network, mount and PID namespaces that end with it."""
    if os.getppid() == 1 and "PRIVATE_MACHINE" in os.environ:
        return main(os.path.abspath(sys.argv[1]), *sys.argv[2:])
    os.execvpe("unshare", ["unshare", "--net", "--pid", "--kill-child", "--mount-proc", "bash", "-c", PRIVATE + ' && "$@"; exit',
                           "bash", sys.executable, *sys.argv], {"PATH": os.environ["PATH"], "PRIVATE_MACHINE": "1"})
