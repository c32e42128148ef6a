"""Asks Consul for a proxy's listeners, as Envoy does: by gRPC, through the allocation's socket."""
import contextlib
import json
import re
import socket
import ssl
from pathlib import Path


def frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    return len(payload).to_bytes(3) + bytes([kind, flags]) + stream.to_bytes(4) + payload


def sized(text: str) -> bytes:
    return bytes([len(text)]) + text.encode()


def listeners(task_folder: Path, tls: ssl.SSLContext | None = None) -> set[str]:
    bootstrap = json.loads((task_folder / "secrets/envoy_bootstrap.json").read_text())
    token = bootstrap["dynamic_resources"]["ads_config"]["grpc_services"]["initial_metadata"][0]["value"]
    headers = {":method": "POST", ":scheme": "http", ":path": "/envoy.service.discovery.v2.AggregatedDiscoveryService/StreamAggregatedResources",
               ":authority": "consul", "content-type": "application/grpc", "x-consul-token": token}
    request = b"\x12" + sized("\n" + sized(bootstrap["node"]["id"]).decode()) + b"\x22" + sized("type.googleapis.com/envoy.api.v2.Listener")
    plain = socket.socket(socket.AF_UNIX)
    plain.settimeout(2)
    with contextlib.chdir(task_folder.parent):
        plain.connect("alloc/tmp/consul_grpc.sock")
    received = b""
    with tls.wrap_socket(plain, server_hostname="localhost") if tls else plain as connection, contextlib.suppress(TimeoutError):
        connection.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(4, 0, 0)
                           + frame(1, 4, 1, b"".join(b"\0" + sized(name) + sized(value) for name, value in headers.items()))
                           + frame(0, 0, 1, len(request).to_bytes(5) + request))
        while part := connection.recv(65536):
            received += part
    return set(re.findall(r"([a-z][a-z_]*[a-z])[_\d]*:\d+\.\d+\.\d+\.\d+:\d+", received.decode("latin-1")))
