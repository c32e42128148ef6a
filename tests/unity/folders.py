"""Divides a target's sources by folder, so that an edit compiles its own subject and little else."""
import math
from collections import defaultdict
from pathlib import Path

from choose_header import REQUEST, all_includes, text_of

SYSTEMS = {"linux", "macos", "windows", "unix", "generic"}


def lines_of(paths: list[Path]) -> int:
    return sum(text_of(path).count("\n") for path in paths)


def batches(root: Path, top: Path, paths: list[Path], max_lines: int) -> list[list[Path]]:
    """A folder is one batch. Small folders share one with their siblings, since a unit has a fixed cost."""
    by_folder = defaultdict(list)
    for path in sorted(paths):
        by_folder[path.parent.parent if path.parent.name in SYSTEMS else path.parent].append(path)
    large = []
    shared: dict[tuple[Path, bool], list[Path]] = defaultdict(list)
    for folder, own in by_folder.items():
        if lines_of(own) >= max_lines * 0.4:
            large.append(own)
            continue
        is_parent = any(other.parent == folder for other in by_folder)
        parent = folder if is_parent or top not in folder.parents else folder.parent
        shared[parent, any(REQUEST in all_includes(root, path) for path in own)] += own
    return large + list(shared.values())


def cut(paths: list[Path], max_lines: int) -> list[list[Path]]:
    """Cuts a batch by file name into parts of about equal size."""
    total, before = max(1, lines_of(paths)), 0
    count = math.ceil(total / max_lines)
    parts = defaultdict(list)
    for path in paths:
        parts[min(count - 1, before * count // total)].append(path)
        before += lines_of([path])
    return list(parts.values())
