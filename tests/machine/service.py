"""The pages on installing and on reboots, on a machine that has never run Drover."""
from collections.abc import Iterator

from guest import Guest
from manual import follow
from tasks import SlowTasks

PAGE = "guides/install.md"
ROOT = "00000000-0000-4000-8000-000000000001"
DRAIN = 'leave_on_terminate = true\nclient {\ndrain_on_shutdown { deadline = "60s" }\n}'


def service(guest: Guest) -> Iterator[str]:
    yield "the page installs and starts the service"
    guest.run("podman import image.tar localhost/busybox:1; systemctl enable --now podman.socket")
    follow(guest, PAGE, "Build and install the package", "^make ")
    tasks = SlowTasks(guest, "/var/lib/drover", "drover", "raw_exec-service", "raw_exec-system", "docker-service", "podman-system")

    yield "tasks get 65,536 files, and only the agent is safe from the OOM killer"
    assert "started with 65536 files" in tasks.log("raw_exec-service"), tasks.log("raw_exec-service")
    assert all("OOM score 0" in tasks.log(job) for job in tasks.jobs)
    assert guest.run("cat /proc/$(systemctl show -P MainPID drover)/oom_score_adj") == "-1000\n"

    yield "a restart or a stop of the agent stops no task, and the agent gets its environment file"
    guest.run("echo WORD=plain >/etc/drover/drover.env")
    follow(guest, PAGE, "The systemd service")
    guest.run("grep -qz WORD=plain /proc/$(systemctl show -P MainPID drover)/environ; systemctl stop drover; sleep 3; systemctl start drover")
    tasks.assert_undisturbed()

    yield "a reboot stops the tasks in order, with their signal and time, before the disk and the network go"
    guest.reboot()
    times = {job: tasks.assert_saved(job, 1) for job in tasks.jobs}
    assert min(times[job][0] for job in times if "system" in job) >= max(times[job][1] for job in times if "service" in job), times
    tasks.await_starts(2)

    yield "a restart of Docker gives a container its signal and time"
    guest.run("systemctl restart docker")
    tasks.assert_saved("docker-service", 2)
    tasks.await_starts(3, "docker-service")

    yield "a reboot with drain_on_shutdown does too, and shows no success"
    guest.run(f"echo '{DRAIN}' >/etc/drover/drain.hcl; systemctl restart drover")
    guest.until("drover node status | grep -q ready")
    guest.run("rm /etc/drover/drain.hcl")
    guest.reboot()
    for job in tasks.jobs:
        tasks.assert_saved(job, 3 if "docker" in job else 2)
    guest.until("drover node eligibility -self -enable")
    assert "Exit Code: 0" not in guest.run(f"drover alloc status {tasks.allocations['docker-service']}")
    guest.run("drover job stop -detach " + " ".join(tasks.jobs))

    yield "a task in bridge mode reaches another machine through firewalld"
    guest.run("systemctl start firewalld; firewall-cmd --state; drover job run -detach bridge.nomad.hcl")
    guest.until("drover job allocs bridge | grep -w running")
    guest.run("ip netns exec $(drover job allocs -t '{{range .}}{{.ID}}{{end}}' bridge) busybox wget -qO- -T 9 http://10.9.0.1:9000/hostname")

    yield "an identity works at once after the clock was set back"
    guest.run("echo 'acl { enabled = true }' >/etc/drover/acl.hcl; systemctl restart drover")
    guest.until(f"echo {ROOT} | drover acl bootstrap -")
    drover, folder = f"NOMAD_TOKEN={ROOT} drover", "/var/lib/drover/alloc/*/app"
    guest.run(f"date -s '1 hour'; {drover} var put nomad/jobs/identity word=ahead; {drover} job run -detach identity.nomad.hcl")
    guest.until(f"grep ahead {folder}/local/word")
    guest.run(f"cp {folder}/secrets/nomad_token token; date -s '1 hour ago'; {drover} var put -force nomad/jobs/identity word=right")
    guest.until(f"grep right {folder}/local/word && ! cmp token {folder}/secrets/nomad_token", 60)
    guest.run("NOMAD_TOKEN=$(cat token) drover var get nomad/jobs/identity")

    yield "a purge leaves no task, container, rule or namespace"
    follow(guest, PAGE, "Remove")
    left = guest.run("""set +e; docker ps -aq; podman ps -aq; iptables -t nat -S | grep 8082; ip netns | grep -v neighbour
        pgrep -a 'drover|httpd' | grep -v 9000; find /var/lib -maxdepth 1 -name 'drover*' """)
    assert not left, left
