"""The migration guide, on a machine where systemd runs Nomad."""
import shutil
from collections.abc import Iterator
from pathlib import Path

from guest import Guest
from manual import migration_step
from tasks import SlowTasks


def move(guest: Guest) -> None:
    guest.run("rm -f nomad.snap\n" + "".join(map(migration_step, ("save", "stop-service", "start-service"))))
    guest.until("drover node status")
    guest.run(migration_step("import").splitlines()[-1])  # the first line is for ACLs
    guest.until(migration_step("status").strip(), 300)


def restart(guest: Guest, tasks: SlowTasks, job: str, starts: int) -> None:
    guest.run(f"drover alloc restart {tasks.allocations[job]}")
    tasks.await_starts(starts, job)


def migration(guest: Guest) -> Iterator[str]:
    yield "the check compares the units"
    guest.put(Path(shutil.which("nomad") or ""), "/usr/bin/nomad")
    guest.run("""install -D /share/nomad.hcl /etc/nomad.d/nomad.hcl; cp nomad.hcl node.hcl; echo WORD=plain >/etc/nomad.d/nomad.env
        cp /share/nomad.service /etc/systemd/system; systemctl enable --now nomad; dpkg -i build/*.deb""")
    guest.until("nomad node status | grep ready", 300)
    tasks = SlowTasks(guest, "/opt/nomad/data", "nomad", "raw_exec-service", "docker-service")
    guest.until("! nomad deployment list | grep -w running")
    checked = guest.run(migration_step("check"))
    assert checked.count("drover.service lacks") == checked.count("lacks LimitMEMLOCK") == 1, checked

    yield "the takeover disturbs no task, and keeps the environment file"
    move(guest)
    tasks.assert_undisturbed()
    guest.run("grep -qz WORD=plain /proc/$(systemctl show -P MainPID drover)/environ")
    restart(guest, tasks, "docker-service", 2)

    yield "after the way back, a reboot starts Nomad and not Drover"
    guest.run(migration_step("stop-drover") + migration_step("undo") + migration_step("start-nomad"))
    assert len(tasks.log("raw_exec-service").splitlines()) == 1
    tasks.await_starts(3, "docker-service")
    guest.reboot()
    assert guest.run("systemctl is-active nomad drover", None).split() == ["active", "inactive"]
    tasks.await_starts(2, "raw_exec-service")
    tasks.await_starts(4, "docker-service")

    yield "a second takeover needs to be asked for, and reports no lost output"
    assert "given back to Nomad" in guest.run("drover agent -config /etc/drover", 1)
    guest.run(migration_step("again"))
    move(guest)
    guest.run(migration_step("release"))
    restart(guest, tasks, "docker-service", 5)
    assert "Output Lost" not in guest.run(f"drover alloc status {tasks.allocations['docker-service']}")

    yield "the way back is refused after the release"
    assert "has been released" in guest.run("systemctl stop drover\n" + migration_step("undo"), 1)
    guest.run("systemctl start drover")

    yield "a reboot stops an adopted task in order, and it comes back with Nomad's limit of files"
    before = tasks.log("raw_exec-service")
    guest.reboot()
    tasks.await_starts(3, "raw_exec-service")
    got, saved, started = tasks.log("raw_exec-service").removeprefix(before).splitlines()
    assert "got QUIT" in got and "eth0 up and 1 disk" in saved and "65536 files" in started, (got, saved, started)

    yield "a purge keeps Nomad's data"
    guest.run("dpkg -P drover; ls /opt/nomad/data/{client/state.db,server/raft/raft.db}; [ ! -e /opt/nomad/data/drover-state ]")
    assert not guest.run("docker ps -q; pgrep -af 'local/ru[n]' || true")
