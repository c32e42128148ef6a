"""A Debian 13 machine in QEMU, with systemd, cgroups v2, Docker and Podman. Its only neighbour is a network namespace of its own."""
import shutil
import socket
import subprocess
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
SOURCE = HERE.parents[1]
# With -icount, the guest's clock follows its own work, so its timeouts hold on a busy host.
QEMU = ("qemu-system-x86_64 -accel tcg,tb-size=1024 -icount shift=0,sleep=on -machine q35 -cpu Nehalem -smp 1 -m 3072 -nic none"
        " -display none -monitor none -drive file=disk,if=virtio,cache=unsafe -serial file:console.log -serial unix:shell,server=on"
        " -virtfs local,path=share,mount_tag=share,security_model=none -device virtio-rng-pci")
KERNEL_OPTIONS = "root=/dev/vda rw console=ttyS0 quiet norandmaps nokaslr mitigations=off"
HOST_SECONDS_MAX = 1200  # for one script


class Guest:
    def __init__(self, image: Path, folder: Path) -> None:
        self.share = folder / "share"
        shutil.copytree(HERE / "guest_files", self.share)
        subprocess.run(["qemu-img", "create", "-q", "-f", "qcow2", "-F", "raw", "-b", image / "disk", folder / "disk"], check=True)
        self.qemu = subprocess.Popen([*QEMU.split(), "-kernel", image / "kernel", "-initrd", image / "initrd", "-append", KERNEL_OPTIONS],
                                     cwd=folder, stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        connection = socket.socket(socket.AF_UNIX)
        while connection.connect_ex(str(folder / "shell")) != 0:
            assert self.qemu.poll() is None, "QEMU has ended"
            time.sleep(0.1)
        connection.settimeout(HOST_SECONDS_MAX)
        self.shell = connection.makefile("rw")

    def await_boot(self) -> None:
        while (line := self.shell.readline()).strip() != "booted":
            assert line, "QEMU has ended"

    def run(self, script: str, code: int | None = 0) -> str:
        """Runs a Bash script as root, in root's home. None accepts any exit code."""
        (self.share / "script").write_text(script)
        print(file=self.shell, flush=True)
        ended = int(self.shell.readline())
        output = (self.share / "output").read_text(errors="replace")
        assert code in (None, ended), f"{script}: exit {ended}\n{output}"
        return output

    def until(self, condition: str, seconds: int = 180) -> None:
        self.run(f"until {{ {condition}; }} >/tmp/seen 2>&1; do ((SECONDS < {seconds})) || {{ cat /tmp/seen; exit 1; }}; sleep 2; done")

    def put(self, source: Path, target: str) -> None:
        shutil.copy(source, self.share / "file")
        self.run(f"install -D /share/file {target}")

    def reboot(self) -> None:
        (self.share / "script").write_text("reboot; sleep infinity")
        print(file=self.shell, flush=True)
        self.await_boot()
        self.run("systemctl is-system-running --wait", None)
