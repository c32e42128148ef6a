"""The job that the tests of regions run."""
from pathlib import Path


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
            task "app" {{
              driver = "raw_exec"
              config {{
                command = "/bin/sh"
                args = ["-c", "while echo {word} from $NOMAD_REGION; do sleep 1; done"]
              }}
              logs {{
                max_files = 1
                max_file_size = 1
              }}
              resources {{ memory = 50 }}
            }}
          }}
        }}""")
    return f"{name}.nomad"
