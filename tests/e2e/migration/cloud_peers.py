"""moto in the place of AWS, and the blocks that name key services."""
import functools
import json
import urllib.request

from harness import OPERATOR, background, fetch, start_vault, vault, wait_for

MOTO = f"http://{OPERATOR}:5000"


@functools.cache
def start_moto() -> None:
    background("moto", f"moto_server -H {OPERATOR} -p 5000")
    wait_for(lambda: bool(fetch(f"{MOTO}/moto-api/")), True)


def aws(service: str, body: str, headers: dict[str, str] = {}) -> str:
    start_moto()
    signature = {"Authorization": f"AWS4-HMAC-SHA256 Credential=id/20250101/us-east-1/{service}/aws4_request, SignedHeaders=host, Signature=0"}
    with urllib.request.urlopen(urllib.request.Request(MOTO, body.encode(), signature | headers), timeout=100) as response:
        return str(response.read().decode())


def transit_block() -> str:
    start_vault()
    vault("sys/mounts/transit", {"type": "transit"})
    vault("transit/keys/root", {})
    return f"""keyring "transit" {{
        active = true
        address = "http://{OPERATOR}:8200"
        token = "root"
        mount_path = "transit/"
        key_name = "root"\n}}\n"""


def kms_block() -> str:
    key = json.loads(aws("kms", "{}", {"X-Amz-Target": "TrentService.CreateKey", "Content-Type": "application/x-amz-json-1.1"}))
    return f"""keyring "awskms" {{
        active = true
        endpoint = "{MOTO}"
        region = "us-east-1"
        access_key = "id"
        secret_key = "secret"
        kms_key_id = "{key['KeyMetadata']['KeyId']}"\n}}\n"""
