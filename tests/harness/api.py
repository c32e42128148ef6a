"""The HTTP client. It uses no proxy and follows no redirect, so a request goes only where the test sends it."""
import http.client
import json
import ssl
from pathlib import Path
from typing import Any, NamedTuple

from .cases import wait_for

ROOT = "00000000-0000-4000-8000-000000000001"  # the secret of the management token, wherever a test enables ACLs


class Response(NamedTuple):
    status: int
    text: str
    headers: dict[str, str]


def request(url: str, body: Any, method: str, headers: dict[str, str], timeout: float, tls: ssl.SSLContext | None = None) -> http.client.HTTPResponse:
    """Sends bytes as they are, and any other body as JSON. The default method is PUT with a body, and GET without."""
    authority, _, target = url.partition("://")[2].partition("/")
    data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    connection = (http.client.HTTPSConnection(authority, timeout=timeout, context=tls) if tls
                  else http.client.HTTPConnection(authority, timeout=timeout))
    try:
        connection.request(method or ("GET" if data is None else "PUT"), "/" + target, data, headers)
        return connection.getresponse()
    finally:
        if connection.sock:
            connection.sock.close()  # the response keeps the descriptor open until it is closed itself


def fetch(url: str, body: Any = None, headers: dict[str, str] = {}, method: str = "") -> str:
    """Calls a server that is not an agent. Raises OSError unless the request succeeds."""
    with request(url, body, method, headers, timeout=20) as response:
        text = response.read().decode()
    if response.status >= 300:
        raise OSError(f"{url}: {response.status} {text}")
    return text


class Api:
    """Calls one agent. A path is relative to /v1/ unless it begins with a slash. An empty token makes a request anonymous."""

    def __init__(self, url: str, token: str = "") -> None:
        self.url, self.token, self.timeout = url, token, 60.0
        self.authority: Path | None = None
        self.tls: ssl.SSLContext | None = None

    def use_tls(self, authority: Path) -> None:
        self.url, self.authority = self.url.replace("http:", "https:"), authority
        self.tls = ssl.create_default_context(cafile=authority)

    def variables(self) -> dict[str, str]:
        """Returns the environment that points a command line at this agent."""
        return {"NOMAD_ADDR": self.url, "NOMAD_TOKEN": self.token} | ({"NOMAD_CACERT": str(self.authority)} if self.authority else {})

    def open(self, path: str, body: Any = None, method: str = "", token: str | None = None, headers: dict[str, str] = {}) -> http.client.HTTPResponse:
        """Returns before the body is read, which may never end."""
        token = self.token if token is None else token
        url = self.url + (path if path.startswith("/") else "/v1/" + path)
        return request(url, body, method, ({"X-Nomad-Token": token} if token else {}) | headers, self.timeout, self.tls)

    def send(self, path: str, body: Any = None, method: str = "", token: str | None = None, headers: dict[str, str] = {}) -> Response:
        with self.open(path, body, method, token, headers) as response:
            return Response(response.status, response.read().decode(errors="replace"), dict(response.headers))

    def api(self, path: str, body: Any = None, method: str = "", token: str | None = None) -> Any:
        """Returns the answer's JSON. Raises OSError unless the status is 200."""
        status, text, _ = self.send(path, body, method, token)
        if status != 200:
            raise OSError(f"{self.url}: {path}: {status} {text}")
        return json.loads(text or "null")

    def bootstrap(self) -> None:
        wait_for(lambda: self.api("acl/bootstrap", {"BootstrapSecret": ROOT}, token="")["SecretID"], ROOT)

    def await_nodes(self, count: int) -> None:
        wait_for(lambda: [node["Status"] for node in self.api("nodes")], ["ready"] * count)

    def gauges(self, suffix: str, **labels: str) -> list[float]:
        return [one["Value"] for one in self.api("metrics")["Gauges"] if one["Name"].endswith(suffix) and labels.items() <= (one["Labels"] or {}).items()]

    def members(self) -> dict[str, str]:
        return {one["Name"]: one["Status"] for one in self.api("agent/members")["Members"]}
