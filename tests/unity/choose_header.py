"""choose_header.py ROOT FILE...: prints, for each C++ source, the name of the precompiled header that fits its includes.
The names are those of precompiled.cmake. Includes are relative to ROOT."""
import functools
import re
import sys
from pathlib import Path

INCLUDE = re.compile(r'^(?:#include|import) ["<]([^">]+)', re.MULTILINE)
REQUEST = "engine/schema/request.proto"
# These are most of what entry.proto imports.
LARGE_PROTOS = {f"engine/schema/{stem}.proto" for stem in ("job", "task", "node", "acl")}


@functools.cache
def direct_includes(file: Path) -> frozenset[str]:
    """A generated header counts as its .proto file. A file from outside the project includes nothing."""
    text = file.read_text(encoding="utf-8", errors="replace") if file.is_file() else ""
    return frozenset(name.replace(".pb.h", ".proto") for name in INCLUDE.findall(text))


def all_includes(root: Path, source: Path) -> set[str]:
    found: set[str] = set()
    waiting = [source]
    while waiting:
        fresh = direct_includes(waiting.pop()) - found
        found |= fresh
        waiting += [root / name for name in fresh]
    return found


def header_for(root: Path, source: Path) -> str:
    if source.name.endswith(".pb.cc"):
        return "protobuf"
    includes = all_includes(root, source)
    suffix = "_test" if "gtest/gtest.h" in includes else ""
    if REQUEST in includes:
        return "request" + suffix
    if includes & LARGE_PROTOS:
        return "entry" + suffix
    if not suffix and any(name.startswith("google/protobuf/") for name in includes):
        return "protobuf"
    return "standard" + suffix if "string" in includes else "none"


if __name__ == "__main__":
    for each in sys.argv[2:]:
        print(header_for(Path(sys.argv[1]), Path(each)))
