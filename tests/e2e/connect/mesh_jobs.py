"""Jobs that together use every attribute of the connect block. In their text, `;` ends a line."""
BRIDGE = 'network {; mode = "bridge"; port "http" { to = 9001 }; port "extra" { to = 9002 }; }'
HOST = 'network {; mode = "host"; port "http" {}; }'
SMALL = "resources {; cpu = 10; memory = 32; }; logs {; max_files = 1; max_file_size = 1; }"
RECORD = "xargs -0 -n 1 < /proc/$$/environ > $NOMAD_ALLOC_DIR/data/$NOMAD_TASK_NAME.env && exec sleep 1d"
RUN = f'driver = "raw_exec"; config {{; command = "/bin/sh"; args = ["-c", "{RECORD}"]; }}'
APP = f'task "app" {{; {RUN}; {SMALL}; }}'
HEADERS = '{; add { a = "1" }; set { b = "2" }; remove = ["c"]; }'
TLS = ('tls {; enabled = true; tls_min_version = "TLSv1_2"; tls_max_version = "TLSv1_3"; cipher_suites = ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"];'
       'sds {; cluster_name = "sds"; cert_resource = "cert"; }; }')
LISTENER = 'listener {; port = 8080; protocol = "tcp"; service { name = "plain" }; }'


def service(connect: str, more: str = 'port = "9001"', name: str = "NAME") -> str:
    return f'service {{; name = "{name}"; {more}; connect {{; {connect}; }}; }};'


def sidecar(block: str = "", more: str = 'port = "9001"', task: str = "") -> str:
    return service(f"sidecar_service {{; {block}; }};" + f"sidecar_task {{; {task}; }}" * bool(task), more) + f"{BRIDGE}; {APP}"


def proxy(block: str, more: str = 'port = "9001"') -> str:
    return sidecar(f"proxy {{; {block}; }}", more)


def upstream(name: str, more: str = "local_bind_port = 7000") -> str:
    return f'upstreams {{; destination_name = "{name}"; {more}; }};'


def check(more: str) -> str:
    return f'check {{; expose = true; interval = "1m"; timeout = "2s"; {more}; }};'


def gateway(block: str, network: str = BRIDGE, more: str = "", task: str = "") -> str:
    return service(f"gateway {{; {block}; }}; {task}", more) + network


GROUPS = {
    "plain": sidecar(),
    "no-port": sidecar(more=""),
    "labelled": sidecar(more='port = "http"; tags = ["a"]; meta { team = "ops" }'),
    "inside": sidecar(more='port = "http"; address_mode = "alloc"'),
    "tagged": sidecar('tags = ["b", "${NOMAD_JOB_NAME}"]; meta { zone = "${node.datacenter}" }; disable_default_tcp_check = true'),
    "own-port": sidecar('port = "extra"'),
    "local": proxy('local_service_address = "127.0.0.2"; local_service_port = 9100'),
    "configured": proxy('config {; protocol = "http"; bind_address = "127.0.0.3"; note = "${NOMAD_DC}"; limits { max = 3 }; }'),
    "upstreams": proxy(upstream("my-db") + upstream("far", 'local_bind_port = 7001; local_bind_address = "127.0.0.5"; datacenter = "${NOMAD_DC}";'
                                                           'mesh_gateway { mode = "local" }; config { connect_timeout_ms = 100 }')),
    "peers": proxy(upstream("db", 'local_bind_port = 7000; destination_peer = "p"; destination_partition = "q"; destination_namespace = "n"; destination_type = "service"')),
    "socket": proxy(upstream("db", 'local_bind_socket_path = "/alloc/tmp/db.sock"; local_bind_socket_mode = "0600"')),
    "exposed": proxy('expose {; path {; path = "/metrics"; protocol = "http"; local_path_port = 9100; listener_port = "extra"; }; }'),
    "checked": sidecar(more='port = "9001";' + check('name = "h"; type = "http"; path = "/h"')),
    "checked-port": sidecar(more='port = "9001";' + check('name = "h"; type = "http"; path = "/h"; protocol = "http"; port = "extra"')),
    "checked-grpc": sidecar(more='port = "9001";' + check('name = "g"; type = "grpc"; path = "/grpc.health.v1.Health/Check"; protocol = "http2"')),
    "two": service("sidecar_service {}", 'port = "9002"', "second") + sidecar(),
    "interpolated": service("sidecar_service {}", name="${NOMAD_JOB_NAME}-x") + f"{BRIDGE}; {APP}",
    "resized": sidecar(task="resources { memory = 64 }"),
    "overridden": 'volume "v" {; type = "host"; source = "shared"; };' + sidecar(task=(
        'name = "envoy"; user = "0"; config { work_dir = "/local" }; env { A = "b" }; meta { c = "d" }; kill_timeout = "1s"; shutdown_delay = "1s";'
        'kill_signal = "SIGINT"; logs { max_files = 1 }; volume_mount {; volume = "v"; destination = "/v"; }; identity {; name = "other"; aud = ["x"]; ttl = "1h"; }')),
    "other-driver": sidecar(task=RUN),
    "podman": sidecar().replace('"raw_exec"', '"podman"'),
    "native": service("native = true", 'port = "http"') + f"{BRIDGE}; {APP}",
    "native-host": service("native = true", 'port = "http"; task = "app"') + f"{HOST}; {APP}",
    "transparent": proxy("transparent_proxy {}"),
    "transparent-all": proxy('transparent_proxy {; uid = "7"; outbound_port = 15002; exclude_inbound_ports = ["http", "81"]; exclude_outbound_ports = [82];'
                             'exclude_outbound_cidrs = ["10.9.0.0/16"]; exclude_uids = ["8"]; no_dns = true; }',
                             'port = "9001";' + check('name = "h"; type = "http"; path = "/h"')).replace("{ to = 9001 }", "{; static = 9090; to = 9001; }"),
    "ingress": gateway(f"ingress {{; {LISTENER}; }}").replace('protocol = "tcp"', ""),
    "ingress-host": gateway(f"proxy {{}}; ingress {{; {LISTENER}; }}", HOST, 'port = "http"'),
    "ingress-all": gateway(f'ingress {{; {TLS}; listener {{; port = 8080; protocol = "http"; service {{; name = "web"; hosts = ["web.example"]; {TLS};'
                           f"request_headers {HEADERS}; response_headers {HEADERS}; max_connections = 1; max_pending_requests = 2; max_concurrent_requests = 3; }}; }}; }}"),
    "terminating": gateway('terminating {; service { name = "db" }; }', task="sidecar_task {; resources { cpu = 30 }; }"),
    "terminating-all": gateway('proxy {; connect_timeout = "2s"; envoy_gateway_bind_tagged_addresses = true; envoy_gateway_no_default_bind = true;'
                               'envoy_dns_discovery_type = "STRICT_DNS"; config { a = 1 }; envoy_gateway_bind_addresses "x" {; address = "0.0.0.0"; port = 99; }; };'
                               'terminating {; service {; name = "db"; ca_file = "/ca"; cert_file = "/cert"; key_file = "/key"; sni = "db.example"; }; }', more='port = "http"'),
    "mesh": gateway("mesh {}", more='port = "http"'),
    "mesh-host": gateway("mesh {}", HOST, 'port = "http"'),
}
UNPLACED = ("podman", "ingress-all")  # the node has no Podman, and its Consul is too old for these TLS settings


def job_file(name: str, group: str) -> str:
    return f'job "{name}" {{; group "main" {{; ephemeral_disk {{ size = 110 }}; {group}; }}; }};'.replace(";", "\n").replace('"NAME"', f'"{name}"')
