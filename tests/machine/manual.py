"""Runs the commands of the manual in the guest, as they are written."""
import re

from guest import SOURCE, Guest


def section(page: str, heading: str) -> str:
    """Returns the text without its comments, which prepare other tests."""
    text = re.sub("<!--.*?-->", "", (SOURCE / "docs" / page).read_text(), flags=re.S)
    return text.split(f"\n## {heading}\n")[1].split("\n## ")[0]


def follow(guest: Guest, page: str, heading: str, left_out: str = "^$", compares: bool = True) -> None:
    """Each command must exit as the page says, and print the lines that the page shows. `left_out` matches other commands."""
    for block in re.findall(r"```console.*?\n(.*?)```", section(page, heading), re.S):
        script = ""
        for command, shown in re.findall(r"^\$ ((?:.*\\\n)*.*)\n((?:[^$].*\n)*)", block, re.M):
            if re.search(left_out, command):
                continue
            if re.match(r"\w+=\$", command):
                script += command + "\n"
                continue
            if command.startswith("drover "):
                guest.until("drover node status | grep -q ready")  # a person takes that long to type
            code = re.search(r"# exits with (\d+)", command)
            output = " ".join(guest.run(script + command, int(code[1]) if code else 0).split())
            for line in shown.splitlines() if compares else []:
                assert all(" ".join(part.split()) in output for part in line.split("...")), f"{command}: no {line!r} in {output}"


def migration_step(name: str) -> str:
    return (SOURCE / "docs/guides/moving-from-nomad.md").read_text().split(f"```sh {name}\n")[1].split("```")[0]
