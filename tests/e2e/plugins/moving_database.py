"""Moves a SQLite database on a CSI volume between two nodes."""
import signal
import subprocess
from pathlib import Path

from harness import Federation, wait_for
from plugin_site import STORAGE, PluginSite

INSERT = """/usr/bin/python3 -c "
import sqlite3
with sqlite3.connect('/data/db') as db:
    db.execute('create table if not exists visits(at)')
    print(db.execute('insert into visits values (1)').lastrowid)" """


def read_block_device(site: PluginSite, driver: str) -> None:
    if not Path("/dev/loop-control").exists():
        return print("skipped: a block volume, because this machine has no loop devices")
    Path("disk").write_text("raw".ljust(4096))
    device = subprocess.check_output(["losetup", "--find", "--show", "disk"], text=True).strip()
    with open(device):
        subprocess.run(["losetup", "--detach", device], check=True)  # takes effect when it is closed
        (STORAGE / "device").write_text(device)
        site.create("raw", 'capability {\naccess_mode = "single-node-writer"\nattachment_mode = "block-device"\n}')
        site.use("raw", "raw", driver, AttachmentMode="block-device")
        site.shell("raw", "test -b /data" + " && grep -q raw /data" * (driver == "docker"))  # only root may read it
        site.release("raw", "raw")


def share_one_node(site: PluginSite, driver: str) -> None:
    mode = "single-node-multi-writer"
    site.use("pair", "pair", driver, AccessMode=mode)
    job = site.server.api("job/pair")
    job["TaskGroups"][0]["Count"] = 3
    site.server.api("jobs", {"Job": job})
    site.create("pair", mode=mode)
    wait_for(lambda: (site.claims("pair"), len(site.stored("pair")["published"])), (["held"] * 3, 3))
    site.release("pair", "pair")


def move_database(world: Federation, driver: str, plugin_driver: str) -> None:
    world.server_config = 'heartbeat_grace = "8s"\nmin_heartbeat_ttl = "2s"'
    site = PluginSite(world, nodes=2)
    server = site.server
    site.run_csi_plugin(plugin_driver, "node")
    site.run_csi_plugin(plugin_driver, "controller")
    site.create("db")
    site.use("db", "db", driver)
    assert site.shell("db", INSERT) == "1\n"

    print("# A restart of the agents fails no task")
    first = site.running("db")
    for node in site.nodes:
        node.restart()
    site.server.await_output(f"alloc exec {first['ID']} /bin/ls /data", "db\n")
    assert site.restarts("db") == 0

    print("# A what-if knows that the volume can move")
    server.run("operator snapshot save state.snap")
    server.run(f"what-if state.snap --drain {first['NodeName']}", program=server.program.with_name("sim"))

    print("# A forced drain stops the plugin and the database at once")
    server.run(f"node drain -enable -force -yes -detach {first['NodeID']}")
    wait_for(lambda: site.running("db")["NodeID"] != first["NodeID"], True)
    assert site.shell("db", INSERT) == "2\n"
    wait_for(lambda: server.api(f"node/{first['NodeID']}")["CSINodePlugins"], {})
    server.run(f"node eligibility -enable {first['NodeID']}")
    wait_for(lambda: server.api("plugin/csi/strict")["NodesHealthy"], 2)

    print("# The node with the database and the controller falls silent, while its tasks go on")
    lost = next(node for node in site.nodes if node.name != first["NodeName"])
    (STORAGE / f"lost-{lost.name}").touch()
    lost.process.send_signal(signal.SIGSTOP)
    wait_for(lambda: site.running("db")["NodeID"], first["NodeID"])
    assert site.shell("db", INSERT) == "3\n"
    assert site.claims("db") == ["held"] and site.stored("db")["attached"] == [first["NodeName"]]

    print("# It returns, and removes its mounts")
    lost.restart()
    site.release("db", "db")
    share_one_node(site, driver)
    read_block_device(site, driver)
    site.stop()
