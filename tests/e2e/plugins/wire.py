"""Serves gRPC with messages that are dictionaries by field number."""
import struct
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable, Iterator

import grpc  # type: ignore[import]

Fields = dict[int, Any]


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def encode(fields: Fields) -> bytes:
    out = b""
    for number, values in fields.items():
        for value in values if isinstance(values, list) else [values]:
            if isinstance(value, int):
                out += varint(number << 3) + varint(value)
            elif isinstance(value, float):
                out += varint(number << 3 | 1) + struct.pack("<d", value)
            else:
                body = encode(value) if isinstance(value, dict) else value.encode() if isinstance(value, str) else value
                out += varint(number << 3 | 2) + varint(len(body)) + body
    return out


def entries(pairs: dict[str, Any]) -> list[Fields]:
    return [{1: key, 2: value} for key, value in pairs.items()]


class Message:
    def __init__(self, data: bytes) -> None:
        self.data, self.at = data, 0
        self.fields: dict[int, list[Any]] = {}
        while self.at < len(data):
            number, kind = divmod(self.read_varint(), 8)
            value: Any = {1: 8, 5: 4}.get(kind) or self.read_varint()
            if kind:
                value, self.at = data[self.at:self.at + value], self.at + value
            self.fields.setdefault(number, []).append(value)

    def read_varint(self) -> int:
        byte, self.at = self.data[self.at], self.at + 1
        return byte if byte < 128 else byte & 127 | self.read_varint() << 7

    def number(self, field: int) -> int:
        return int(self.fields.get(field, [0])[-1])

    def raw(self, field: int) -> bytes:
        return bytes(self.fields.get(field, [b""])[-1])

    def text(self, field: int) -> str:
        return self.raw(field).decode()

    def texts(self, field: int) -> list[str]:
        return [one.decode() for one in self.fields.get(field, [])]

    def part(self, field: int) -> "Message":
        return Message(self.raw(field))

    def pairs(self, field: int) -> dict[str, str]:
        return {one.text(1): one.text(2) for one in map(Message, self.fields.get(field, []))}


class Refusal(Exception):
    """Its arguments are the name of a status code and a message."""


def serve(address: str, respond: Callable[[str, Iterator[Message]], Fields | Iterator[Fields]]) -> Any:
    """`respond` gets the last part of the method's name."""
    class Handler(grpc.GenericRpcHandler):  # type: ignore[misc]
        def service(self, details: Any) -> Any:
            def run(requests: Iterator[Message], context: Any) -> Iterator[Fields]:
                try:
                    response = respond(details.method.split("/")[-1], requests)
                    yield from [response] if isinstance(response, dict) else response
                except Refusal as refusal:
                    context.abort(grpc.StatusCode[refusal.args[0]], refusal.args[1])
            return grpc.stream_stream_rpc_method_handler(run, Message, encode)

    server = grpc.server(ThreadPoolExecutor(64), [Handler()])
    server.add_insecure_port(address)
    server.start()
    return server


def method_of(service: object, name: str) -> Any:
    if not hasattr(service, name):
        raise Refusal("UNIMPLEMENTED", name)
    return getattr(service, name)
