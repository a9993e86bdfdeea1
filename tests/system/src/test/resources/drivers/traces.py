"""Prints the traces of requests as JSON, as Apache's Python driver reads them.

traces.py ADDRESS PASSWORD
"""

import json
import sys

from cassandra.auth import PlainTextAuthProvider
from cassandra.cluster import Cluster

cluster = Cluster([sys.argv[1]], auth_provider=PlainTextAuthProvider("app", sys.argv[2]))
session = cluster.connect("app")
traces = []
for statement in ("INSERT INTO t (k, v) VALUES (1, 'a')", "SELECT v FROM t WHERE k = 1"):
    trace = session.execute(statement, trace=True).get_query_trace()
    traces.append(
        {
            "request": trace.request_type,
            "query": trace.parameters["query"],
            "coordinator": trace.coordinator,
            "client": trace.client,
            "micros": round(trace.duration.total_seconds() * 1e6),
            "started": trace.started_at.timestamp(),
            "events": [
                {
                    "activity": event.description,
                    "source": event.source,
                    "micros": round(event.source_elapsed.total_seconds() * 1e6),
                }
                for event in trace.events
            ],
        }
    )
print(json.dumps(traces))
cluster.shutdown()
