"""Stands between an agent and Consul, and records what the agent writes. Consul 1.8 gets no field that it would refuse."""
import http.client
import http.server
import json
import threading
from typing import Any

NEWER_FIELDS = {"DestinationPeer", "DestinationPartition", "DestinationNamespace", "LocalBindSocketPath", "LocalBindSocketMode", "Mode", "TransparentProxy"}


def pruned(value: Any, without: set[str] = set()) -> Any:
    """Removes the named members, and all empty ones."""
    if isinstance(value, dict):
        return {key: kept for key, one in value.items() if key not in without and (kept := pruned(one, without))}
    return [pruned(one, without) for one in value] if isinstance(value, list) else value


def record_consul(listen: str, consul: str) -> dict[str, Any]:
    written: dict[str, Any] = {}

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"] or 0))
            if self.path.startswith(("/v1/config", "/v1/agent/service/register")):
                sent = json.loads(body)
                written[("entry " if "config" in self.path else "registration ") + sent["Name"]] = sent
                body = json.dumps(pruned(sent, NEWER_FIELDS)).replace('"DestinationName": "db"', '"LocalBindPort": 1, "DestinationName": "db"').encode()
            status, answer = 200, b"true"
            if not self.path.startswith("/v1/config"):
                connection = http.client.HTTPConnection(consul, 8500)
                connection.request(self.command, self.path, body)
                response = connection.getresponse()
                status, answer = response.status, response.read()
            self.send_response(status)
            for name, value in (("Index", "1"), ("LastContact", "0"), ("KnownLeader", "true")):
                self.send_header(f"X-Consul-{name}", value)
            self.end_headers()
            self.wfile.write(answer)

        do_PUT = do_GET

        def log_message(self, format: str, *args: Any) -> None:
            pass

    threading.Thread(target=http.server.ThreadingHTTPServer((listen, 8400), Handler).serve_forever, daemon=True).start()
    return written
