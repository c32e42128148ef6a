"""Finds the built programs, and runs commands."""
import subprocess
import sys
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
BIN = Path(sys.argv[1] if len(sys.argv) > 1 else ".").resolve()
DROVER = BIN / "drover"


def shell(script: str) -> None:
    subprocess.run(["sh", "-ec", script], check=True)


def background(log: str | Path, command: str | list[str], environment: dict[str, str] | None = None) -> "subprocess.Popen[bytes]":
    """Appends the output to LOG.log. A shell reads a command that is a string, and then becomes that command."""
    words = ["sh", "-c", "exec " + command] if isinstance(command, str) else command
    with open(f"{log}.log", "a") as file:
        return subprocess.Popen(words, env=environment, stdin=subprocess.DEVNULL, stdout=file, stderr=file)
