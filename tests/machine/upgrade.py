"""The page on upgrades, on a machine that runs the previous release."""
import subprocess
from collections.abc import Iterator

from guest import HERE, Guest
from manual import follow
from tasks import SlowTasks

PAGE = "operations/upgrades.md"


def upgrade(guest: Guest) -> Iterator[str]:
    yield "the previous release runs under its own unit"
    subprocess.run([HERE / "pack_previous", guest.share], check=True)
    guest.run("""cp -r /share/libraries /opt; echo /opt/libraries >/etc/ld.so.conf.d/zz-debian-12.conf; ldconfig
        dpkg -i /share/previous.deb; systemctl enable --now drover; cp build/*.deb .""")
    guest.until("drover node status | grep ready")
    tasks = SlowTasks(guest, "/var/lib/drover", "drover", "raw_exec-service", "docker-service")

    # The page shows the output of three servers.
    for heading in ("Rolling upgrade", "Feature levels", "Roll back before finalizing", "", "Finalize", "Roll back after finalizing", ""):
        yield (heading or "The next upgrade") + " disturbs no task"
        if heading:
            follow(guest, PAGE, heading, compares=False)
        else:
            guest.run("dpkg -i build/*.deb")
            guest.until("drover operator upgrade status | grep 'ready to be finalized'")
        tasks.assert_undisturbed()

    yield "a reboot stops the tasks of the previous release in order"
    guest.reboot()
    for job in tasks.jobs:
        tasks.assert_saved(job, 1)
    tasks.await_starts(2)
