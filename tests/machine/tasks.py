"""Starts the jobs of slow.nomad.hcl, and reads what their tasks have logged."""
import re

from guest import Guest


class SlowTasks:
    def __init__(self, guest: Guest, data_dir: str, program: str, *jobs: str) -> None:
        """Each job is a driver and a type, such as docker-service."""
        self.guest, self.data_dir, self.jobs = guest, data_dir, jobs
        for job in jobs:
            guest.run("{} job run -detach -var driver={} -var type={} slow.nomad.hcl".format(program, *job.split("-")))
        self.allocations = {}
        for job in jobs:
            guest.until(f"{program} job allocs {job} | grep -w running")
            self.allocations[job] = guest.run(f"{program} job allocs -t '{{{{range .}}}}{{{{.ID}}}}{{{{end}}}}' {job}").strip()
        self.await_starts(1)

    def files(self, job: str) -> str:
        return f"{self.data_dir}/alloc/{self.allocations[job]}/alloc/logs/app.stdout.*"

    def log(self, job: str) -> str:
        return self.guest.run(f"cat {self.files(job)}")

    def await_starts(self, count: int, *jobs: str) -> None:
        for job in jobs or self.jobs:
            self.guest.until(f"cat {self.files(job)}; [ $(cat {self.files(job)} | grep -c ^started) = {count} ]")

    def assert_undisturbed(self) -> None:
        for job in self.jobs:
            assert len(self.log(job).splitlines()) == 1, self.log(job)

    def assert_saved(self, job: str, count: int) -> tuple[float, float]:
        """Returns the uptimes at which the last stop began and ended."""
        self.guest.until(f"cat {self.files(job)}; [ $(cat {self.files(job)} | grep -c ^saved) = {count} ]", 60)
        log = self.log(job)
        assert log.count("got") == log.count("got QUIT") == count, log
        assert "raw_exec" not in job or log.count("with eth0 up and 1 disk") == count, log
        return float(re.findall(r"got QUIT at (\S+)", log)[-1]), float(re.findall(r"saved at (\S+)", log)[-1])
