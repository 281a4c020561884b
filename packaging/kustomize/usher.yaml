# Generated from the Helm chart by `make manifests`.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: usher
  namespace: "usher"
  labels:
    app.kubernetes.io/name: usher
    app.kubernetes.io/instance: "usher"
    app.kubernetes.io/version: "0.6.0"
spec:
  # Includes the pod of "helm test", which must work where everything else is denied.
  podSelector:
    matchLabels:
      app.kubernetes.io/name: usher
      app.kubernetes.io/instance: "usher"
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{port: 4600}]
    - ports: [{port: 4601}]
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: usher
              app.kubernetes.io/instance: "usher"
              app.kubernetes.io/component: server
    - ports: [{port: 4602}]
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: usher
              app.kubernetes.io/instance: "usher"
              app.kubernetes.io/component: test
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
  egress:
    # To any address, because the resolver may run on the machine or outside the cluster.
    # OpenShift applies policies after it has translated 53 to 5353.
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}, {port: 5353, protocol: UDP}, {port: 5353, protocol: TCP}]
    - ports: [{port: 4601}, {port: 4602}]
      to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: usher
              app.kubernetes.io/instance: "usher"
              app.kubernetes.io/component: server
    - ports:
      - port: 443
      - port: 465
      - port: 587
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: usher
  namespace: "usher"
  labels:
    app.kubernetes.io/name: usher
    app.kubernetes.io/instance: "usher"
    app.kubernetes.io/version: "0.6.0"
  annotations:
    usher/replicas: "3"
    usher/seal-key: "none"
    usher/seal-file: "none"
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: usher
      app.kubernetes.io/instance: "usher"
      app.kubernetes.io/component: server
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: usher
  namespace: "usher"
  labels:
    app.kubernetes.io/name: usher
    app.kubernetes.io/instance: "usher"
    app.kubernetes.io/version: "0.6.0"
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: usher
  namespace: "usher"
  labels:
    app.kubernetes.io/name: usher
    app.kubernetes.io/instance: "usher"
    app.kubernetes.io/version: "0.6.0"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: usher
    app.kubernetes.io/instance: "usher"
    app.kubernetes.io/component: server
  ports:
    - {name: https, port: 443, targetPort: api, appProtocol: HTTPS}
---
apiVersion: v1
kind: Service
metadata:
  name: usher-peers
  namespace: "usher"
  labels:
    app.kubernetes.io/name: usher
    app.kubernetes.io/instance: "usher"
    app.kubernetes.io/version: "0.6.0"
spec:
  clusterIP: None
  # Pods must find each other to become ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: usher
    app.kubernetes.io/instance: "usher"
    app.kubernetes.io/component: server
  ports:
    - {name: api, port: 4600}
    - {name: peer, port: 4601}
    - {name: ops, port: 4602}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: usher
  namespace: "usher"
  labels:
    app.kubernetes.io/name: usher
    app.kubernetes.io/instance: "usher"
    app.kubernetes.io/version: "0.6.0"
  annotations:
    # A change makes Kubernetes retry a waiting rollout at once.
    usher/rollout: guarded
spec:
  replicas: 3
  serviceName: usher-peers
  # No pod is ready without another one, so they must start together.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {partition: 0}
  # A stopped pod stays a member. With Delete, scaling to 0 would erase the cluster.
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: usher
      app.kubernetes.io/instance: "usher"
      app.kubernetes.io/component: server
  template:
    metadata:
      labels:
        app.kubernetes.io/component: server
        app.kubernetes.io/instance: usher
        app.kubernetes.io/name: usher
    spec:
      serviceAccountName: usher
      automountServiceAccountToken: false
      # Service links would add variables that begin with USHER_.
      enableServiceLinks: false
      securityContext:
        # Otherwise every mount makes keys.json readable by the group, which usher refuses.
        fsGroupChangePolicy: OnRootMismatch
        fsGroup: 10001
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 45
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/component: server
              app.kubernetes.io/instance: usher
              app.kubernetes.io/name: usher
          maxSkew: 1
          minDomains: 1
          nodeTaintsPolicy: Honor
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels:
                  app.kubernetes.io/component: server
                  app.kubernetes.io/instance: usher
                  app.kubernetes.io/name: usher
              topologyKey: kubernetes.io/hostname
      containers:
        - name: usher
          image: localhost/usher:0.6.0
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          args: [server]
          terminationMessagePolicy: FallbackToLogsOnError
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: USHER_API__ADVERTISE
              value: "https://usher.$(POD_NAMESPACE).svc"
            - name: USHER_API__DRAIN_SECONDS
              value: "5"
            - name: USHER_API__FORWARDED_HEADER
              value: "X-Forwarded-For"
            - name: USHER_API__LISTEN
              value: "0.0.0.0:4600"
            - name: USHER_API__NAMES
              value: "usher, usher.$(POD_NAMESPACE), usher.$(POD_NAMESPACE).svc, usher.$(POD_NAMESPACE).svc.cluster.local, usher-0.usher-peers, usher-0.usher-peers.$(POD_NAMESPACE), usher-0.usher-peers.$(POD_NAMESPACE).svc, usher-0.usher-peers.$(POD_NAMESPACE).svc.cluster.local, usher-1.usher-peers, usher-1.usher-peers.$(POD_NAMESPACE), usher-1.usher-peers.$(POD_NAMESPACE).svc, usher-1.usher-peers.$(POD_NAMESPACE).svc.cluster.local, usher-2.usher-peers, usher-2.usher-peers.$(POD_NAMESPACE), usher-2.usher-peers.$(POD_NAMESPACE).svc, usher-2.usher-peers.$(POD_NAMESPACE).svc.cluster.local"
            - name: USHER_BOOTSTRAP__EXPECT
              value: "3"
            - name: USHER_BOOTSTRAP__PEERS
              value: "usher-0.usher-peers.$(POD_NAMESPACE).svc.cluster.local:4601, usher-1.usher-peers.$(POD_NAMESPACE).svc.cluster.local:4601, usher-2.usher-peers.$(POD_NAMESPACE).svc.cluster.local:4601"
            - name: USHER_BOOTSTRAP__ROOT_KEY_FILE
              value: "/run/usher/root/vendor-root.key.json"
            - name: USHER_BOOTSTRAP__SECRET_FILE
              value: "/run/usher/bootstrap/secret"
            - name: USHER_NODE__DATA_DIR
              value: "/var/lib/usher/data"
            - name: USHER_NODE__NAME
              value: "$(POD_NAME)"
            - name: USHER_OPS__LISTEN
              value: "0.0.0.0:4602"
            - name: USHER_PEER__ADVERTISE
              value: "$(POD_NAME).usher-peers.$(POD_NAMESPACE).svc.cluster.local:4601"
            - name: USHER_PEER__LISTEN
              value: "0.0.0.0:4601"
            - name: USHER_SIGNING__CERTIFICATE_FILE
              value: "/run/usher/signing/certificate"
            - name: USHER_LOG__FORMAT
              value: "json"
          ports:
            - {name: api, containerPort: 4600}
            - {name: peer, containerPort: 4601}
            - {name: ops, containerPort: 4602}
          # The ports open after the ledger is loaded or restored.
          startupProbe:
            httpGet: {path: /livez, port: ops}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /livez, port: ops}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # An election must not remove all pods from the Service.
          readinessProbe:
            httpGet: {path: /readyz, port: ops}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 250m
              memory: 1Gi
          volumeMounts:
            - {name: data, mountPath: /var/lib/usher}
            - {name: bootstrap, mountPath: /run/usher/bootstrap, readOnly: true}
            - {name: root, mountPath: /run/usher/root, readOnly: true}
            - {name: signing, mountPath: /run/usher/signing, readOnly: true}
      volumes:
        - name: bootstrap
          secret:
            secretName: "usher-bootstrap"
            defaultMode: 288 # 0440
            optional: false
        - name: root
          secret:
            secretName: "usher-root"
            defaultMode: 288 # 0440
            optional: true
        - name: signing
          secret:
            secretName: "usher-signing"
            defaultMode: 288 # 0440
            optional: true
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
