"""The words that guesses read in variables, commands and files. A stored file masks all others, except names.

A guess takes its list of words from here. The few words in its own patterns stand here, too, and
tests/repo/test_known_words.py fails for one that is missing.
"""

import re

from clusterproof.models.kubernetes.manifests.data_stores import DATA_STORES

MAX_TEXT_LENGTH = 100_000
"""No guess reads a longer text. It is a dashboard or a bundle of certificates, and names no dependency."""

CLIENTS = re.compile(
    r"nc|ncat|netcat|telnet|curl|wget|grpcurl|grpc.health.probe|pg_isready|psql|mysql(?:admin)?|mariadb(?:-admin)?"
    r"|(?:redis|valkey)-cli|mongo(?:sh)?|cqlsh|sqlcmd|dockerize|wait4x|wait.?for[\w.-]*|kafka-topics(?:\.sh)?"
)
"""Programs that fail unless the host that they are given answers."""
LOOKUPS = re.compile(r"nslookup|dig|getent|host")
"""Programs that only query DNS. A Service with a cluster IP resolves even while it has no pods."""
KUBECTL_REQUESTS = re.compile(
    r"get|describe|wait|rollout|auth|cluster-info|version|api-resources|api-versions|apply|create|patch|label"
    r"|annotate|delete|exec|logs|top|scale"
)
"""The commands of kubectl that ask the API server."""
SHELLS = ("ash", "bash", "dash", "sh", "zsh")
SERVERS = frozenset(
    {
        *(name for store in DATA_STORES for name in store.servers),
        "datadog-agent",
        "dockerd",
        "envoy",
        "filebeat",
        "fluent-bit",
        "fluentd",
        "haproxy",
        "nginx",
        "opentelemetry-collector",
        "opentelemetry-collector-contrib",
        "otelcol",
        "otelcol-contrib",
        "pgbouncer",
        "pilot-agent",
        "promtail",
        "vault-agent",
    }
)
"""Programs, and images that start them, which often run beside the work of a Job. Proxies are recognised by name."""
ELECTION = re.compile(r"(?:enable[-_]?)?leader[-_]?elect(?:ion)?(?:[-_.]?enabled?)?", re.IGNORECASE)

HOST_KEY = re.compile(
    r"^-h$|(?:host(?:name)?|addr(?:ess)?|server|endpoint|broker|backend|upstream|seed|node|ur[il]|svc|proxy_pass)e?s?$"
    r"|(?<!otel.)(?<!dd.)service$",
    re.IGNORECASE,
)
"""The names of settings whose value is a host, also if it is a bare word."""
NOT_NEEDED = re.compile(
    r"cors|origin|redirect|callback|no_?proxy|allowed|trusted|advertis|public|otel|otlp|jaeger|zipkin|tracing|statsd"
    r"|sentry|telemetry|pushgateway|collector",
    re.IGNORECASE,
)
"""The names of settings that allow a caller, or that say where telemetry goes: requests work without these."""
VOTES = re.compile(r"(?<![a-z])(?:k?raft|quorum|replset)(?![a-z])", re.IGNORECASE)

JAVA_HEAP = re.compile(r"(?<![\w-])(?:-Xmx|-XX:MaxHeapSize=)(\d{1,15})([kmgt]?)\b", re.IGNORECASE)
NODE_HEAP = re.compile(r"(?<![\w-])--max[-_]old[-_]space[-_]size[= ](\d{1,9})\b")
NODE_GROUP = re.compile(r"--nodes[= ]\d+:(\d{1,9}):(\S+)")
"""The option with which the Cluster Autoscaler gets a group and its largest size."""
INGRESS_CLASS = re.compile(r"--?(?:controller-class|ingress[-.]class|providers\.kubernetesingress\.ingressclass)=(\S+)")
"""The arguments that limit a controller to a class. They are compared in lower case."""
_TRAEFIK_ADDRESS = re.compile(r"(?:Host|Path)\w{0,10}\(`[^()]{1,500}\)")
"""The parts of a rule of Traefik from which the address of a route is read."""

_OF_SHELLS = """bin break busybox case cat dev do done echo else env errexit esac eval exec exit fi for fqdn hostname if
    in inf infinity kill printf py return set sleep tail follow test then timeout until usr while xargs grep"""
_OF_ADDRESSES = "dd default dns file http https kubernetes localhost namespace svc tcp"
_OF_CLIENTS = """connect-to data database dbname header http-port listen-port pass password port post resolve user
    username CQLSH_PORT MYSQL_TCP_PORT PGPORT"""
_OF_KUBECTL = """all batch client context dry-run filename help job job-we job-wr jobs kubeconfig kubectl local output
    selector KUBECONFIG"""
_OF_OTHER_PROGRAMS = """cluster-autoscaler cluster-autoscaler-amd64 cluster-autoscaler-arm64 cores-total health
    max-nodes-total memory-total ready readyz scrape_configs"""
_WORDS = " ".join((_OF_SHELLS, _OF_ADDRESSES, _OF_CLIENTS, _OF_KUBECTL, _OF_OTHER_PROGRAMS, *SHELLS, *SERVERS)).split()
_SWITCH = re.compile(r"true|false|on|off|enabled?|disabled", re.IGNORECASE)

WHOLE_WORDS = (CLIENTS, LOOKUPS, KUBECTL_REQUESTS, ELECTION, _SWITCH, re.compile("|".join(_WORDS)))
"""A word that one of these matches stays, also as the name of an option."""
PARTS_OF_WORDS = (HOST_KEY, NOT_NEEDED, VOTES, re.compile(r"proxy|exit|quit|(?i:delete)|[cC]omplete|succeeded"))
"""What these find in a word stays behind its mask: `db_host` becomes `masked1_host`."""
OPTIONS_WITH_VALUES = (JAVA_HEAP, NODE_HEAP, NODE_GROUP, INGRESS_CLASS, _TRAEFIK_ADDRESS)
"""These stay together with their values."""
