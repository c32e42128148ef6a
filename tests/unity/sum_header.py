"""sum_header.py ROOT SUM: writes the checksum that ccache reads in place of a precompiled header, and the dependency file SUM.d.
The checksum covers SUM.origin and all files of the project that it includes."""
import hashlib
import sys
from pathlib import Path

from choose_header import all_includes, text_of

root, output = Path(sys.argv[1]), sys.argv[2]
origin = Path(f"{output}.origin")
inputs = [origin, *(root / name for name in sorted(all_includes(root, origin)) if (root / name).is_file())]
Path(output).write_text(hashlib.sha256("\0".join(map(text_of, inputs)).encode()).hexdigest())
Path(f"{output}.d").write_text(" ".join(str(one).replace(" ", r"\ ") for one in [f"{output}:", *inputs]) + "\n")
