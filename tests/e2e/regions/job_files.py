"""The job that the tests of regions run."""
from pathlib import Path

from harness import task


def write_job(name: str, more: str = "", count: int = 1, word: str = "hello") -> str:
    Path(f"{name}.nomad").write_text(f"""
        job "{name}" {{
          {more}
          update {{
            max_parallel = 5
            min_healthy_time = "100ms"
          }}
          group "main" {{
            count = {count}
            ephemeral_disk {{ size = 10 }}
            {task("raw_exec", f"while echo {word} from $NOMAD_REGION; do sleep 1; done")}
          }}
        }}""")
    return f"{name}.nomad"
