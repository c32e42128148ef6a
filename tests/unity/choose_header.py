"""choose_header.py ROOT FILE...: prints, for each C++ source, the name of the precompiled header that fits its includes.
The names are those of precompiled.cmake. Includes are relative to ROOT."""
import functools
import re
import sys
from pathlib import Path

INCLUDE = re.compile(r'^(?:#include|import) ["<]([^">]+)', re.MULTILINE)
REQUEST = "engine/schema/request.proto"
# These are most of the stored objects.
LARGE_PROTOS = {f"engine/schema/{stem}.proto" for stem in ("job", "task", "node", "acl")}


@functools.cache
def text_of(file: Path) -> str:
    """A file from outside the project counts as empty."""
    return file.read_text(encoding="utf-8", errors="replace") if file.is_file() else ""


def direct_includes(file: Path) -> set[str]:
    """A generated header counts as its .proto file."""
    return {name.replace(".pb.h", ".proto") for name in INCLUDE.findall(text_of(file))}


@functools.cache
def includes_of_header(root: Path, name: str) -> set[str]:
    return direct_includes(root / name)


@functools.cache
def all_includes(root: Path, source: Path) -> set[str]:
    found = direct_includes(source)
    waiting = list(found)
    while waiting:
        fresh = includes_of_header(root, waiting.pop()) - found
        found |= fresh
        waiting += fresh
    return found


def header_for(root: Path, source: Path) -> str:
    if source.name.endswith(".pb.cc"):
        return "protobuf"
    includes = all_includes(root, source)
    suffix = "_test" if "gtest/gtest.h" in includes else ""
    has_state = "engine/state/view.hpp" in includes
    if REQUEST in includes:
        if not suffix and "sim/world/world.hpp" in includes:
            return "world"
        return ("server" if has_state else "request") + suffix
    if has_state or includes & LARGE_PROTOS:
        return "state" if has_state and not suffix else "objects" + suffix
    if not suffix and any(name.startswith("google/protobuf/") for name in includes):
        return "protobuf"
    return "standard" + suffix if "string" in includes else "none"


if __name__ == "__main__":
    for each in sys.argv[2:]:
        print(header_for(Path(sys.argv[1]), Path(each)))
