# Three nodes: kubectl apply -f docker/kubernetes/quorate.yaml
# docs/guide/kubernetes.md shows the first steps, and how to scale, upgrade and replace a volume.
# The nodes need the secret "quorate", with the keys "password" and "cluster-secret".

# The names of the nodes, such as quorate-0.quorate-nodes. A pod gets a new address at each start,
# and keeps its name.
apiVersion: v1
kind: Service
metadata:
  name: quorate-nodes
  labels: {app.kubernetes.io/name: quorate}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes have to find each other before they are ready
  selector: {app.kubernetes.io/name: quorate}
  ports:
    - {name: internode, port: 7000}
    - {name: admin, port: 7080}
---
# The contact point of drivers. It has no address of its own: the name leads to all nodes that are
# ready. Drivers connect to each node, so a load balancer between them would do harm.
apiVersion: v1
kind: Service
metadata:
  name: quorate
  labels: {app.kubernetes.io/name: quorate}
spec:
  clusterIP: None
  selector: {app.kubernetes.io/name: quorate}
  ports:
    - {name: cql, port: 9042}
---
# Maintenance of the machines stops one node at a time, so that QUORUM is always reached.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorate
  labels: {app.kubernetes.io/name: quorate}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: quorate}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
  labels: {app.kubernetes.io/name: quorate}
spec:
  serviceName: quorate-nodes
  replicas: 3
  podManagementPolicy: Parallel # the first start waits until all seeds are running
  minReadySeconds: 10 # the other nodes notice that a node is back, before the next one restarts
  selector:
    matchLabels: {app.kubernetes.io/name: quorate}
  template:
    metadata:
      labels: {app.kubernetes.io/name: quorate}
    spec:
      enableServiceLinks: false # the node takes variables that begin with QUORATE_ for settings
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        # Two nodes on one machine would fail together. With fewer than three machines, for a test,
        # write ScheduleAnyway here, too.
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app.kubernetes.io/name: quorate}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: quorate}
      containers:
        - name: quorate
          image: quorate:latest
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: QUORATE_NODE_NAME # with an empty volume, the node takes its own place again
              value: $(POD_NAME)
            - name: QUORATE_BROADCAST_ADDRESS # for the other nodes
              value: $(POD_NAME).quorate-nodes
            - name: QUORATE_BROADCAST_RPC_ADDRESS # for drivers
              value: $(POD_IP)
            - name: QUORATE_SEEDS
              value: "[quorate-0.quorate-nodes, quorate-1.quorate-nodes, quorate-2.quorate-nodes]"
            - name: QUORATE_CLUSTER_SECRET # with it, the nodes recognise each other and use TLS
              valueFrom: {secretKeyRef: {name: quorate, key: cluster-secret}}
            - name: QUORATE_SUPERUSER_PASSWORD # used at the first start of the cluster
              valueFrom: {secretKeyRef: {name: quorate, key: password}}
            - name: QUORATE_USERNAME # for cqlsh and nodetool in the pod
              value: admin
            - name: QUORATE_PASSWORD
              valueFrom: {secretKeyRef: {name: quorate, key: password}}
            - name: QUORATE_HEAP # half of the memory: the rest is for caches and indexes
              value: 2g
          resources:
            requests: {cpu: "2", memory: 4Gi}
            limits: {cpu: "2", memory: 4Gi}
          ports:
            - {name: internode, containerPort: 7000}
            - {name: admin, containerPort: 7080}
            - {name: cql, containerPort: 9042}
          # The admin port opens when the node has read its commit log, which can take minutes.
          startupProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 2
            failureThreshold: 450
          livenessProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: admin}
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            preStop: # writes the memtables to disk, so that the next start is fast
              exec: {command: [/opt/quorate/nodetool, drain]}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorate}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 50Gi}}
