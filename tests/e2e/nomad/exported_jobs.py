"""Jobs that one program exports and the other one runs."""
import json
from typing import Any

from harness import Site
from observations import HERE, Observations

SOURCES = (HERE / "exported.nomad.hcl").read_text().split("\n\n")[1:]


def export_jobs(site: Site) -> list[Any]:
    exports = []
    for source in SOURCES:
        site.server.run("job run -detach -", typed=source, program=site.server.program)
        process = site.server.spawn("job inspect " + source.split('"')[1], site.server.program)
        exports.append(json.loads(process.communicate()[0]))
    return exports


def changed_fields(diff: Any) -> list[str]:
    parts = [one for kind in ("TaskGroups", "Tasks", "Objects") for one in diff.get(kind) or []]
    own = [f"{one['Name']}: {one['Old']} => {one['New']}" for one in diff.get("Fields") or [] if one["Type"] != "None"]
    return own + [f"{part['Name']}.{field}" for part in parts for field in changed_fields(part)]


def import_jobs(site: Site, exports: list[Any]) -> Observations:
    """The site has the same jobs from their source, so an export should change nothing."""
    found = Observations()
    for export in exports:
        id = export["Job"]["ID"]
        plan = site.server.send(f"job/{id}/plan", export | {"Diff": True})
        found[f"export {id}: changes"] = ", ".join(changed_fields(json.loads(plan.text)["Diff"])) if plan.status == 200 else plan.text
        found[f"export {id}: status"] = str(site.server.send("jobs", export).status)
    return found
