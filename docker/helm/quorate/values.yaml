# docs/guide/kubernetes.md explains these values by their tasks.

# The image, in a registry that your cluster can reach. Only the chart of a release has a default.
image: ""
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# The number of nodes, at least 3. Change it only with `helm upgrade`, which decommissions the
# nodes that it removes.
replicas: 3

# A secret with the keys `password` (of the superuser `admin`) and `cluster-secret`.
# The default is the name of the release.
secretName: ""

# Takes the rack of each node from the zone of its machine, and spreads the pods over the zones.
# Choose this before the first start: a node keeps its rack.
rackFromZone: true
# Two nodes on one machine would fail together. Switch this off only for a test.
oneNodePerMachine: true

# A size such as 8g, or a share of the memory limit, which gives at most 30 GiB. Leave at least half
# of the memory for caches and indexes.
heap: 50%
# A node has one shard for each core of the limit, or else of the request.
resources:
  requests: {cpu: "2", memory: 4Gi}
  limits: {memory: 4Gi}
storage:
  size: 50Gi
  className: "" # the default class of the cluster

# The user and group of the pods. With null, the platform must choose them, as OpenShift does.
userId: 999

# Further keys of quorate.yaml, such as `datacenter: vienna`.
config: {}

tls:
  # A secret with `tls.crt`, `tls.key` and `ca.crt`, as cert-manager writes it, for clients and
  # administrators. Without it, the chart generates a certificate.
  secretName: ""
  # Refuses connections without TLS.
  required: true

encryption:
  # A secret whose key `keys` has the keys for encryption at rest.
  secretName: ""

backup:
  s3:
    url: "" # s3://bucket/folder
    endpoint: ""
    region: ""
    # A secret whose key `credentials` has the format of ~/.aws/credentials. Without it, the nodes
    # use the role of their service account.
    secretName: ""

serviceAccount:
  annotations: {} # such as eks.amazonaws.com/role-arn

networkPolicy:
  enabled: true
  # Who may connect besides the nodes, as the `from` of a NetworkPolicy.
  clients: [{podSelector: {}}] # all pods of the namespace
  administrators: [] # add your Prometheus here

serviceMonitor:
  enabled: false
  labels: {}
  # A secret with the `username` and `password` of a role that has SELECT ON ALL NODES.
  secretName: ""

nodeSelector: {}
tolerations: []
podAnnotations: {}
