"""Compares Drover's responses with those of a real Nomad."""
import json
import sys

from federation import Federation, Response


def keep_nomad_offline(world: Federation) -> None:
    """By default, Nomad probes an update service, Consul and the metadata services of clouds."""
    world.config += """
        disable_update_check = true
        consul {
          auto_advertise = false
          server_auto_join = false
          client_auto_join = false
        }"""
    world.client_config = '"fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean,consul,vault"'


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
