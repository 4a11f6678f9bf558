"""Runs Moldau brokers for tests.

    with moldau_broker.Cluster() as cluster:
        print(cluster.bootstrap_servers)
        cluster.kill(0)

This package is separate from the client, so that neither pytest nor the `moldau` command has to import gRPC.
"""

from moldau_broker.cluster import AimedFault, Cluster, ClusterError

__all__ = ["AimedFault", "Cluster", "ClusterError"]
