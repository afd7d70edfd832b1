"""The programs that keep data. Manifests do not say this, so every guess about a data store reads this table."""

from enum import Enum, auto

from clusterproof.data_classes import frozen


class Voting(Enum):
    """When the members of a store need a majority."""

    NEVER = auto()
    IF_HIGHLY_AVAILABLE = auto()
    ALWAYS = auto()


@frozen
class DataStore:
    """A database, cache or queue, or another program whose second copy would have other data."""

    title: str
    names: tuple[str, ...]
    """The words for it in the names of images and Services."""
    port: int | None = None
    """Its usual port, unless other programs often use that, too."""
    voting: Voting = Voting.NEVER
    servers: tuple[str, ...] = ()
    """The commands and images that start its server, which never exits."""
    is_backend: bool = True
    """Whether applications call it to serve their requests, and it calls none of them."""


DATA_STORES = (
    DataStore("ActiveMQ", ("activemq",)),
    DataStore("ArangoDB", ("arangodb",)),
    DataStore("Azurite", ("azurite",)),
    DataStore("Cassandra", ("cassandra",), 9042, Voting.IF_HIGHLY_AVAILABLE),
    DataStore("ClickHouse", ("clickhouse",)),
    DataStore("ClickHouse Keeper", ("clickhouse-keeper",), voting=Voting.ALWAYS),
    DataStore("CockroachDB", ("cockroach", "cockroachdb"), 26257, Voting.ALWAYS),
    DataStore("Consul", ("consul",), voting=Voting.ALWAYS, is_backend=False),
    DataStore("Couchbase", ("couchbase",)),
    DataStore("CouchDB", ("couchdb",), 5984),
    DataStore("Dragonfly", ("dragonfly",)),
    DataStore("DynamoDB", ("dynamodb",)),
    DataStore("Elasticsearch", ("elasticsearch", "opensearch"), 9200, Voting.IF_HIGHLY_AVAILABLE),
    DataStore("etcd", ("etcd",), 2379, Voting.ALWAYS),
    DataStore("Galera", ("galera", "xtradb-cluster"), voting=Voting.ALWAYS),
    DataStore("Gitea", ("gitea",), is_backend=False),
    DataStore("GitLab", ("gitlab-ce", "gitlab-ee"), is_backend=False),
    DataStore("InfluxDB", ("influxdb",), 8086),
    DataStore("Jenkins", ("jenkins",), is_backend=False),
    DataStore("Kafka", ("kafka", "redpanda"), 9092, Voting.IF_HIGHLY_AVAILABLE),
    DataStore("LocalStack", ("localstack",)),
    DataStore("Loki", ("loki",), is_backend=False),
    DataStore("Memcached", ("memcached",), 11211, servers=("memcached",)),
    DataStore("MinIO", ("minio",), voting=Voting.IF_HIGHLY_AVAILABLE),
    DataStore("MongoDB", ("mongo", "mongodb"), 27017, Voting.IF_HIGHLY_AVAILABLE, servers=("mongo", "mongod")),
    DataStore("MySQL", ("mysql", "mariadb", "percona"), 3306, servers=("mysql", "mysqld", "mariadb")),
    DataStore("NATS", ("nats",), 4222, Voting.IF_HIGHLY_AVAILABLE),
    DataStore("Neo4j", ("neo4j",), 7687),
    DataStore("Nexus", ("nexus", "nexus3"), is_backend=False),
    DataStore("Oracle", (), 1521),
    DataStore("PD of TiDB", ("pd",), voting=Voting.ALWAYS, is_backend=False),
    DataStore("PostgreSQL", ("postgres", "postgresql", "postgis", "pgvector"), 5432, servers=("postgres",)),
    DataStore("Prometheus", ("prometheus",), is_backend=False),
    DataStore("Pulsar", ("pulsar",)),
    DataStore("RabbitMQ", ("rabbitmq",), 5672, Voting.IF_HIGHLY_AVAILABLE, servers=("rabbitmq", "rabbitmq-server")),
    DataStore("Redis", ("redis", "keydb"), 6379, servers=("redis", "redis-server")),
    DataStore("Redis Sentinel", ("redis-sentinel",), voting=Voting.ALWAYS),
    DataStore("Registry", ("registry",), is_backend=False),
    DataStore("RethinkDB", ("rethinkdb",)),
    DataStore("ScyllaDB", ("scylla",)),
    DataStore("SeaweedFS", ("seaweedfs",)),
    DataStore("Solr", ("solr",), 8983),
    DataStore("SonarQube", ("sonarqube",), is_backend=False),
    DataStore("SQL Server", ("mssql",), 1433),
    DataStore("Tempo", ("tempo",), is_backend=False),
    DataStore("TimescaleDB", ("timescaledb",)),
    DataStore("Valkey", ("valkey",), servers=("valkey", "valkey-server")),
    DataStore("Vault", ("vault", "openbao"), voting=Voting.IF_HIGHLY_AVAILABLE, is_backend=False),
    DataStore("VictoriaMetrics", ("victoria-metrics",), is_backend=False),
    DataStore("ZooKeeper", ("zookeeper",), 2181, Voting.ALWAYS),
)

BACKEND_NAMES = tuple(name for store in DATA_STORES if store.is_backend for name in store.names)


def store_names(*votings: Voting) -> str:
    """The names of the stores that vote in one of these ways, separated by spaces."""
    return " ".join(name for store in DATA_STORES if store.voting in votings for name in store.names)
