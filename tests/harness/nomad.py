"""Runs a real Nomad in a federation, and compares Drover's responses with its own."""
import json
import sys

from .api import Response
from .config import NO_CLOUDS, NO_CONSUL
from .federation import Federation


def keep_nomad_offline(world: Federation) -> None:
    world.config += "\ndisable_update_check = true\n" + NO_CONSUL
    world.client_config = NO_CLOUDS


def shape(response: Response) -> set[str]:
    """Returns the status, and the names of the top-level members."""
    try:
        body = json.loads(response.text)
    except ValueError:
        body = response.text
    first = body[0] if isinstance(body, list) and body else body
    return {f"status {response.status}", type(body).__name__, *(first if isinstance(first, dict) else [])}


def report_differences(theirs: dict[str, Response], ours: dict[str, Response]) -> None:
    different = [name for name in theirs if not shape(theirs[name]) <= shape(ours[name])]
    for name in different:
        print(f"{name}: ours lacks {sorted(shape(theirs[name]) - shape(ours[name]))}\n  Nomad: {theirs[name].text[:120]}\n  ours: {ours[name].text[:120]}")
    print(f"{len(theirs) - len(different)} of {len(theirs)} responses have Nomad's status and members")
    sys.exit(bool(different))
