"""A task for job files that many scripts write."""
import json

from .containers import IMAGE

COUNTER = "i=0; until [ -e /srv/shared/end-$NOMAD_JOB_NAME ]; do i=$((i+1)); echo $i; sleep 1; done; exit 7"


def task(driver: str, script: str = COUNTER, more: str = "", name: str = "app", config: str = "") -> str:
    config += f'\nimage = "{IMAGE}"' * (driver == "docker")
    return f"""task "{name}" {{
        driver = "{driver}"
        kill_timeout = "1s"
        config {{\ncommand = "/bin/sh"\nargs = ["-c", {json.dumps(script)}]\n{config}\n}}
        env {{ RELEASE = "1" }}
        resources {{\ncpu = 20\nmemory = 100\n}}
        logs {{\nmax_files = 1\nmax_file_size = 1\n}}
        {more}\n}}\n"""
