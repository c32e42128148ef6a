"""Starts agents for the test scripts. The first argument of a script is the folder of the built programs."""
from .agents import Agent
from .api import ROOT, Api, Response, fetch
from .cases import case, need, poll, run_cases, skip, wait_for
from .config import NO_CLOUDS, NO_CONSUL, RAW_EXEC, node_block, server_block, tls_block
from .containers import CONTAINER_NODE, IMAGE, STAND_INS, prepare_chroot, prepare_node, start_engine
from .federation import Federation, Site
from .hosts import Host, begin, start_consul, start_vault, vault
from .jobs import COUNTER, task
from .machines import OPERATOR, Machine, isolate, need_namespaces, reap_orphans
from .nomad import keep_nomad_offline, report_differences
from .processes import BIN, DROVER, SOURCE, background, shell

__all__ = [
    "Agent",
    "ROOT", "Api", "Response", "fetch",
    "case", "need", "poll", "run_cases", "skip", "wait_for",
    "NO_CLOUDS", "NO_CONSUL", "RAW_EXEC", "node_block", "server_block", "tls_block",
    "CONTAINER_NODE", "IMAGE", "STAND_INS", "prepare_chroot", "prepare_node", "start_engine",
    "Federation", "Site",
    "Host", "begin", "start_consul", "start_vault", "vault",
    "COUNTER", "task",
    "OPERATOR", "Machine", "isolate", "need_namespaces", "reap_orphans",
    "keep_nomad_offline", "report_differences",
    "BIN", "DROVER", "SOURCE", "background", "shell",
]
