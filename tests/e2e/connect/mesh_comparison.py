"""What is compared of a job with connect, and how differences are shown."""
import json
import re
from typing import Any

from consul_recorder import pruned
from harness import Host


def stored(host: Host, name: str) -> Any:
    group = host.api(f"job/{name}")["TaskGroups"][0]
    for service in group["Services"]:
        for address in pruned(service).get("Connect", {}).get("Gateway", {}).get("Proxy", {}).get("EnvoyGatewayBindAddresses", {}):
            service["Connect"]["Gateway"]["Proxy"]["EnvoyGatewayBindAddresses"][address].pop("Name", None)  # Drover repeats the key
    constraints = [one for one in group["Constraints"] or [] if "consul-cni" in one["LTarget"]]
    text = json.dumps(pruned({key: group[key] for key in ("Networks", "Services", "Tasks")} | {"Constraints": constraints}))
    return json.loads(re.sub(r"_ck_[0-9a-f]{6}", "_ck_X", text))


def differences(theirs: Any, ours: Any, path: str = "") -> list[str]:
    if isinstance(theirs, list) and isinstance(ours, list) and len(theirs) == len(ours):
        theirs, ours = dict(enumerate(theirs)), dict(enumerate(ours))
    if isinstance(theirs, dict) and isinstance(ours, dict):
        return [line for key in theirs | ours for line in differences(theirs.get(key), ours.get(key), f"{path}/{key}")]
    return [] if theirs == ours else [f"{path}: Nomad has {theirs}, and Drover {ours}"]
