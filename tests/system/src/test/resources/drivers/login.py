"""Logs in with Apache's Python driver: login.py ADDRESS PASSWORD CA_FILE

Prints what the role app gets with a wrong password, and with the right one over TLS.
"""

import ssl
import sys

from cassandra import AuthenticationFailed, ConsistencyLevel, Unauthorized
from cassandra.auth import PlainTextAuthProvider
from cassandra.cluster import Cluster, NoHostAvailable

address, password, ca_file = sys.argv[1:]
tls = ssl.create_default_context(cafile=ca_file)
tls.check_hostname = False  # this driver connects to each node by its address, without a name

try:
    Cluster([address], auth_provider=PlainTextAuthProvider("app", "wrong")).connect()
except NoHostAvailable as error:
    assert all(isinstance(each, AuthenticationFailed) for each in error.errors.values()), error
    print("refused")

cluster = Cluster([address], auth_provider=PlainTextAuthProvider("app", password), ssl_context=tls)
session = cluster.connect("app")
insert = session.prepare("INSERT INTO t (k, v) VALUES (?, ?)")
insert.consistency_level = ConsistencyLevel.ALL  # the driver reads at LOCAL_ONE, from any replica
session.execute(insert, (2, "b"))
print(session.execute("SELECT v FROM t WHERE k = 2").one().v)
try:
    session.execute("DROP TABLE t")
except Unauthorized:
    print("unauthorized")
cluster.shutdown()
