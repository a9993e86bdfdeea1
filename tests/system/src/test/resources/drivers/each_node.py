"""Prints the port of each node that has coordinated a request of the driver."""
from cassandra.cluster import Cluster

session = Cluster(["127.0.0.1"]).connect(wait_for_all_pools=True)
results = [session.execute("SELECT key FROM system.local") for _ in range(30)]
print("coordinators", sorted({each.response_future.coordinator_host.endpoint.port for each in results}))
