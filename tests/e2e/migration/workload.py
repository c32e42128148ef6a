"""Jobs of all types, and the other objects that a cluster gathers."""
import json
import shutil
from pathlib import Path
from typing import Any

from harness import COUNTER, SOURCE, task, wait_for
from nomad_site import NomadSite

PORTS = {"web": 8080, "api": 8081, "plain": 8082, "mapped": 8083}
MOUNT = 'volume_mount {\nvolume = "data"\ndestination = "/data"\n}\n'
MODES = 'access_mode = "single-node-writer"\nattachment_mode = "file-system"\n'


def job(name: str, group: str, type: str = "service", more: str = "") -> str:
    pace = 'update { min_healthy_time = "1s" }\nmigrate { min_healthy_time = "1s" }' * (type == "service")
    Path(f"{name}.nomad").write_text(f'job "{name}" {{\ntype = "{type}"\n{more}\ngroup "main" {{\nephemeral_disk {{ size = 10 }}\n{pace}\n{group}}}\n}}\n')
    return name


def http_job(name: str, count: int, driver: str, mode: str, provider: str, hooks: str = "", more: str = "", config: str = "") -> str:
    script = f"echo {name} > $NOMAD_TASK_DIR/index.html; busybox httpd -p {PORTS[name]} -h $NOMAD_TASK_DIR; {COUNTER}"
    return job(name, f"""count = {count}
        network {{\nmode = "{mode}"\nport "http" {{ static = {PORTS[name]} }}\n}}
        service {{
          name = "{name}"
          port = "http"
          provider = "{provider}"
          check {{\ntype = "http"\npath = "/"\ninterval = "3s"\ntimeout = "2s"\n}}
        }}\n{task(driver, script, more, config=config)}{hooks}""")


def template(destination: str, text: str, more: str = "") -> str:
    return f'template {{\ndestination = "{destination}"\nsplay = "0s"\ndata = {json.dumps(text)}\n{more}\n}}\n'


def write_jobs(count: int) -> list[str]:
    hooks = (task("raw_exec", "echo $NOMAD_ALLOC_ID >> /srv/shared/prestarts", 'lifecycle { hook = "prestart" }', "init")
             + task("raw_exec", more='lifecycle {\nhook = "prestart"\nsidecar = true\n}', name="side")
             + task("raw_exec", "echo $NOMAD_ALLOC_ID >> /srv/shared/poststops", 'lifecycle { hook = "poststop" }', "last"))
    files = (template("local/env", 'WORD={{ with nomadVar "nomad/jobs/templated" }}{{ .word }}{{ end }}', "env = true")
             + template("local/peers", '{{ range nomadService "api" }}{{ .Address }}:{{ .Port }} {{ end }}', 'change_mode = "noop"')
             + template("local/colour", '{{ key "colour" }}')
             + template("secrets/db", '{{ with secret "secret/data/db" }}{{ .Data.data.password }}{{ end }}')
             + 'vault {}\nidentity {\nfile = true\nenv = true\n}\n'
             + 'identity {\nname = "other"\naud = ["other"]\nttl = "1h"\nfile = true\nchange_mode = "restart"\n}\n'
             + 'service {\nname = "templated"\ntags = ["${WORD}"]\n}')
    leased = "vault {}\n" + template("secrets/key", '{{ with secret "sys/tools/random" "format=hex" }}{{ .Data.random_bytes }}{{ end }}')
    return [
        http_job("web", count, "docker", "bridge", "consul"),
        http_job("api", count, "exec", "bridge", "nomad"),
        http_job("plain", count, "raw_exec", "host", "consul", hooks, 'user = "daemon"'),
        http_job("mapped", count, "docker", "host", "nomad", config='ports = ["http"]'),
        job("daemon", task("exec"), "system", 'namespace = "team"'),
        job("setup", task("raw_exec", "echo setup >> /srv/shared/finished"), "sysbatch"),
        job("done", task("raw_exec", "echo done >> /srv/shared/finished"), "batch"),
        job("long", "restart { attempts = 0 }\nreschedule { attempts = 0 }\n" + task("raw_exec"), "batch"),
        job("yearly", task("raw_exec", "echo yearly >> /srv/shared/finished"), "batch", 'periodic { crons = ["0 0 29 2 *"] }'),
        job("worker", task("exec", more='dispatch_payload { file = "in" }'), "batch", 'parameterized { payload = "required" }'),
        job("templated", task("docker", more=files)),
        job("leased", f"count = {count}\n" + task("raw_exec", "echo started; " + COUNTER, leased)),
        job("static", 'scaling { max = 3 }\nvolume "data" {\ntype = "host"\nsource = "shared"\n}\n' + task("exec", more=MOUNT)),
        job("stopped", task("raw_exec")),
    ]


def add_storage(site: NomadSite) -> list[str]:
    plugins = shutil.copytree(SOURCE / "tests/e2e/plugins", "/srv/plugins")
    Path("storage").mkdir()
    paths = [*(f"{path}:{path}:ro" for path in ("/usr", "/lib", "/lib64", plugins)), "/srv/storage:/run/storage"]
    config = f'cap_add = ["sys_admin"]\nsecurity_opt = ["apparmor=unconfined"]\nnetwork_mode = "none"\nvolumes = {json.dumps(paths)}'
    block = 'csi_plugin {\nid = "strict"\ntype = "monolith"\n}'
    job("plugin", task("docker", f"exec {plugins}/strict_csi_plugin ${{node.unique.name}}", block, config=config), "system")
    site.first.run("nomad job run -detach plugin.nomad")
    wait_for(lambda: site.first.api("plugin/csi/strict")["NodesHealthy"], len(site.nodes))
    Path("disk.hcl").write_text(f'type = "csi"\nid = "disk"\nname = "disk"\nplugin_id = "strict"\nsecrets {{ password = "hunter2" }}\ncapability {{\n{MODES}}}')
    Path("local.hcl").write_text('type = "host"\nname = "local"\nplugin_id = "mkdir"')
    site.first.run("nomad volume create disk.hcl; nomad volume create -detach local.hcl")
    script = "echo $RELEASE >> /data/starts; " + COUNTER
    return [job("database", f'volume "data" {{\ntype = "csi"\nsource = "disk"\n{MODES}}}\n' + task("docker", script, MOUNT)),
            job("sticky", 'volume "data" {\ntype = "host"\nsource = "local"\nsticky = true\n}\n' + task("docker", script, MOUNT))]


def add_access(site: NomadSite) -> Any:
    """Returns a token that can read the variables through a role."""
    api = site.first.api
    api("namespace/team", {"Name": "team", "Meta": {"owner": "ops"}})
    api("node/pool/spare", {"Name": "spare"})
    api("var/nomad/jobs/templated", {"Items": {"word": "before"}})
    api("operator/keyring/rotate", method="PUT")
    api("var/notes", {"Items": {"text": "Grüße"}})
    api("acl/policy/reader", {"Name": "reader", "Rules": 'namespace "default" {\nvariables {\npath "*" { capabilities = ["read"] }\n}\n}'})
    api("acl/role", {"Name": "readers", "Policies": [{"Name": "reader"}]})
    api("acl/auth-method", {"Name": "sso", "Type": "OIDC", "TokenLocality": "local", "MaxTokenTTL": "1h", "Config": {
        "OIDCDiscoveryURL": "https://sso.example", "OIDCClientID": "id", "OIDCClientSecret": "hunter2", "AllowedRedirectURIs": ["https://ui.example"]}})
    api("acl/binding-rule", {"AuthMethod": "sso", "BindType": "role", "BindName": "readers"})
    return api("acl/token", {"Type": "client", "Roles": [{"Name": "readers"}], "ExpirationTTL": "12h"})


def run_jobs(site: NomadSite, names: list[str]) -> None:
    for name in names:
        site.first.run(f"nomad job run -detach {name}.nomad")
    site.first.run("nomad job periodic force -detach yearly; yes payload | head -n 50 | nomad job dispatch -detach worker -")
    wait_for(lambda: {one["Status"] for one in site.first.api("deployments")}, {"successful"})
    site.first.run("nomad job scale -detach static 2; nomad job stop -detach stopped")
    wait_for(lambda: [len(site.allocations(job=name)) for name in ("static", "stopped")], [2, 0])
    wait_for(lambda: {one["Status"] for one in site.first.api("deployments")}, {"successful"})
