# The names of the nodes, such as quorate-0.quorate-nodes. A pod gets a new address at each start,
# and keeps its name.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{- include "quorate.nodes" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes have to find each other before they are ready
  selector: {{- include "quorate.nodes" . | nindent 4 }}
  ports:
    - {name: internode, port: 7000}
    - {name: admin, port: 7080}
---
# The contact point of drivers. It has no address of its own: the name leads to all nodes.
# Drivers connect to each node, so a load balancer between them would do harm.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a node that is cut off is not ready, but serves requests at ONE
  selector: {{- include "quorate.nodes" . | nindent 4 }}
  ports:
    - {name: cql, port: 9042}
