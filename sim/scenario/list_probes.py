#!/usr/bin/env python3
"""list_probes.py ROOT OUTPUT: writes the table of the SOMETIMES probes in engine/ and sim/ as C++."""
import re
import sys
from pathlib import Path


def find_probes(root: Path) -> dict[str, str]:
    """Maps each probe's name to its file and line."""
    places: dict[str, str] = {}
    for source in sorted([*root.glob("engine/**/*.cpp"), *root.glob("sim/**/*.cpp")]):
        for number, line in enumerate(source.read_text(encoding="utf-8").splitlines(), 1):
            if "SOMETIMES(" not in line:
                continue
            place = f"{source.relative_to(root)}:{number}"
            found = re.search(r'SOMETIMES\("([a-z0-9_.-]+)"\)', line)
            if not found:
                sys.exit(f'{place}: write the probe on one line, as SOMETIMES("folder.situation")')
            if places.setdefault(found[1], place) != place:
                sys.exit(f"{place}: {places[found[1]]} also has the probe {found[1]}; rename one")
    return places


def main() -> None:
    rows = "".join(f'    {{probe_id("{name}"), "{name}", "{place}"}},\n'
                   for name, place in sorted(find_probes(Path(sys.argv[1])).items()))
    Path(sys.argv[2]).write_text(f"""#include "engine/base/sometimes.hpp"
#include "sim/scenario/probes.hpp"
namespace drover::sim {{
constexpr Probe table[]{{
{rows}}};
std::span<const Probe> all_probes() {{ return table; }}
}}
""", encoding="utf-8")


main()
