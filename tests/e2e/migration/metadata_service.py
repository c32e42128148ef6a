#!/usr/bin/env python3
"""A stand-in for the metadata services of three clouds, on loopback. It demands their headers, and logs each request.

Azure's allows five requests a second. All answer 503 while the file /srv/metadata-fails exists."""
import http.server
import json
import time
from pathlib import Path

AWS, GCE, AZURE = "/latest/meta-data/", "/computeMetadata/v1/instance/", "/metadata/instance"
HEADERS = {AWS: ("X-aws-ec2-metadata-token", "session"), GCE: ("Metadata-Flavor", "Google"), AZURE: ("Metadata", "true")}
VALUES = {
    AWS + "ami-id": "ami-1", AWS + "instance-id": "i-1", AWS + "placement/availability-zone": "eu-west-1a",
    AWS + "iam/security-credentials/": "nodes",
    AWS + "iam/security-credentials/nodes": '{"AccessKeyId": "minioadmin", "SecretAccessKey": "minioadmin"}',
    GCE + "id": "12", GCE + "zone": "projects/1/zones/europe-west1-b", GCE + "tags": '["web", "unique.first"]',
    AWS + "mac": "0e:01", AWS + "network/interfaces/macs/0e:01/ipv6s": "2001:db8::1\n2001:db8::2",
    AZURE: json.dumps({"compute": {"vmId": "34", "tagsList": [{"name": "team", "value": "ops"}]},
                       "network": {"interface": [{"ipv4": {"ipAddress": [{"privateIpAddress": "10.0.0.4"}]}}]}}),
}
azure_requests: list[float] = []


class Handler(http.server.BaseHTTPRequestHandler):
    def respond(self, status: int, text: str) -> None:
        self.send_response(status)
        self.end_headers()
        self.wfile.write(text.encode())

    def do_PUT(self) -> None:
        self.respond(200 if "X-aws-ec2-metadata-token-ttl-seconds" in self.headers else 400, "session")

    def do_GET(self) -> None:
        path = self.path.split("?")[0]
        if Path("/srv/metadata-fails").exists():
            return self.respond(503, "")
        if path.startswith(AZURE):
            azure_requests.append(time.monotonic())
            if sum(one > azure_requests[-1] - 1 for one in azure_requests) > 5:
                return self.respond(429, "")
        is_allowed = any(path.startswith(prefix) and self.headers[name] == value for prefix, (name, value) in HEADERS.items())
        self.respond(401 if not is_allowed else 200 if path in VALUES else 404, VALUES.get(path, ""))


http.server.HTTPServer(("127.0.0.1", 8169), Handler).serve_forever()
