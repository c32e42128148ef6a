"""A site with host volumes, and a plugin that makes them."""
import json
from pathlib import Path
from typing import Any

from harness import Site, wait_for

PLUGIN = r"""#!/bin/sh
path=$DHV_VOLUMES_DIR/$DHV_NAMESPACE-$DHV_VOLUME_NAME
case $1:$DHV_PARAMETERS in
fingerprint:*) echo '{"version": "1.2.3"}' ;;
*fail-$1*) echo '{"error": "the array is offline"}'; exit 3 ;;
*chatter*) printf 'done \033[2J\377' ;;
create:*) mkdir -p "$path"; env >"$path/env"; echo "{\"path\": \"$path\", \"bytes\": $DHV_CAPACITY_MIN_BYTES}" ;;
delete:*) rm -r "$DHV_CREATED_PATH" ;;
esac
"""


def install_plugin(node: str) -> None:
    file = Path(node, "host_volume_plugins/array")
    file.parent.mkdir(parents=True)
    file.write_text(PLUGIN)
    file.chmod(0o755)


class VolumeSite(Site):
    def try_volume(self, name: str, keys: str, code: int, command: str = "create") -> str:
        return self.server.run(f"volume {command} -json -", code, f'type = "host"\nname = "{name}"\n{keys}\n')

    def volume(self, name: str, keys: str = 'plugin_id = "mkdir"\nparameters { mode = "0777" }', command: str = "create") -> Any:
        return json.loads(self.try_volume(name, keys, 0, command))

    def await_state(self, volume: Any, state: str) -> None:
        wait_for(lambda: self.server.api(f"volume/host/{volume['ID']}")["State"], state)
