"""Builds the namespaces: those of the script, and a network namespace for each machine. No route leads out of them."""
import fcntl
import heapq
import itertools
import os
import select
import struct
import subprocess
import sys
import threading
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

from .cases import skip
from .processes import shell

OPERATOR = "10.0.0.254"  # the script's own address on the switch
SWITCH = f"ip link add switch up type bridge; ip addr add {OPERATOR}/24 dev switch"
TUNSETIFF, IFF_TUN_WITHOUT_HEADER = 0x400454CA, 0x1001


def need_namespaces() -> None:
    if subprocess.run(["unshare", "--net", "--mount", "true"], capture_output=True).returncode != 0:
        skip("namespaces need root")


def isolate(network: str = SWITCH) -> None:
    """Runs this script again as the first process of new namespaces, so that it leaves nothing behind. It keeps only
    the PATH of its environment, and continues in an empty /run. `network` has the commands that make its interfaces."""
    if os.getpid() != 1:
        need_namespaces()
        unshare = "unshare --net --mount --pid --fork --mount-proc --kill-child".split()
        os.execvpe("unshare", [*unshare, sys.executable, "-B", *sys.argv], {"PATH": os.environ["PATH"]})
    shell(f"mount -t tmpfs none /run; ip link set lo up; {network}")
    os.chdir("/run")
    sys.excepthook = show_logs


def show_logs(*error: Any) -> None:
    """The logs disappear with the namespaces, so a failed script prints their ends."""
    for log in sorted(filter(Path.exists, Path().glob("*.log"))):
        print(f"---- {log}", *log.read_text(errors="replace").splitlines()[-40:], sep="\n", flush=True)
    sys.__excepthook__(*error)


def reap_orphans() -> None:
    """Goes on in a child, while the first process does what init does. Nomad would wait for a zombie for ever."""
    if test := os.fork():
        while (ended := os.wait())[0] != test:
            pass
        os._exit(os.waitstatus_to_exitcode(ended[1]))


class Router:
    """Carries packets between TUN devices, and delays or drops those between regions. A machine's address is
    10.1.REGION.MACHINE. Region 0 is the script, which is near to all and never cut off."""

    def __init__(self, one_way_delay: float) -> None:
        self.one_way_delay = one_way_delay
        self.devices: dict[bytes, int] = {}
        self.cut_off: set[int] = set()
        own = self.add_device("10.1.0.1")
        shell(f"ip link set {own} up; ip addr add 10.1.0.1/16 dev {own}")
        threading.Thread(target=self.route, daemon=True).start()

    def add_device(self, address: str) -> str:
        device, name = os.open("/dev/net/tun", os.O_RDWR), f"tun{len(self.devices)}"
        fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TUN_WITHOUT_HEADER))
        self.devices[bytes(map(int, address.split(".")))] = device
        return name

    def route(self) -> None:
        queue: list[tuple[float, int, bytes]] = []
        while True:
            timeout = max(queue[0][0] - time.monotonic(), 0) if queue else 0.05
            for device in select.select(list(self.devices.values()), [], [], timeout)[0]:
                packet = os.read(device, 65536)
                source, destination = packet[12:16], packet[16:20]  # in the IPv4 header
                regions = {source[2], destination[2]}
                is_far = len(regions - {0}) == 2
                if destination in self.devices and not (is_far and regions & self.cut_off):
                    heapq.heappush(queue, (time.monotonic() + is_far * self.one_way_delay, self.devices[destination], packet))
            while queue and queue[0][0] <= time.monotonic():
                with suppress(OSError):
                    os.write(*heapq.heappop(queue)[1:])


class Machine:
    """A network namespace of this name. Its interface is eth0 on the switch, or wan on a router."""
    numbers = itertools.count(1)

    def __init__(self, name: str, address: str = "", router: Router | None = None) -> None:
        self.name, self.address = name, address or f"10.0.0.{next(Machine.numbers)}"
        self.enter = ["nsenter", f"--net=/run/netns/{name}"]  # goes before a command that is to run here
        if router:
            tun = router.add_device(self.address)
            attach, device, bits = f"ip link set {tun} netns {name}; ip -n {name} link set {tun} name wan", "wan", 16
        else:
            attach, device, bits = f"ip link add name {name} up master switch type veth peer name eth0 netns {name}", "eth0", 24
        shell(f"""ip netns add {name}; {attach}
            ip -n {name} addr add {self.address}/{bits} dev {device}; ip -n {name} link set {device} up; ip -n {name} link set lo up""")

    def power_off(self) -> None:
        """Kills the processes of a machine on the switch. Its link goes first, so that no peer sees a connection close."""
        shell(f"ip link set {self.name} down; kill -KILL $(ip netns pids {self.name}) || :")
