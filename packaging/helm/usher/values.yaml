# docs/operate/kubernetes.md is the manual. The chart creates no Secrets; it only names existing ones.

image:
  repository: localhost/usher
  # Default: the chart's version.
  tag: ""
  # Such as sha256:…; replaces the tag in the image's name. Set the tag too: the chart reads the release from it.
  digest: ""
  # An upgrade refuses a release that is older than the running one, unless this is its version, such as 0.5.0.
  allowOlder: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# 3, or 1 for a trial without high availability. It can be raised later, but not reduced.
replicas: 3

# The address that users open, such as https://license.example.com. Default: the Service.
url: ""

# Addresses of the ingress controller or load balancer, such as 10.0.0.0/8. Without them, all clients behind it share
# the limits for failed sign-ins and unknown license keys.
trustedProxies: []
# The one header in which these proxies write the client's address: X-Forwarded-For or Forwarded. The other is ignored.
forwardedHeader: X-Forwarded-For

# How a change reaches the pods.
# guarded: they restart one by one. A change that would restart one of only two ready pods is refused.
#   The check needs the rights to get pods and claims, and to list disruption budgets.
# manual: a pod gets the change when you delete it.
# forced: they restart one by one, even if the cluster loses its majority.
rollout: guarded

upgrade:
  # Migrates the data of a release before 0.5.0, or of an unfinished upgrade to it. Stop all pods first, as the manual shows.
  # It may stay on afterwards. Releases before 0.6.0 do not start with it.
  fromOlder: false

# Lets Kubernetes itself protect the majority, also in a rollback, with Argo CD, and if a pod fails during a rollout.
# It needs the right to create a ValidatingAdmissionPolicy, which belongs to no namespace.
# true, false, or auto: only with `helm template`, where the chart cannot look at the pods, and with rollout: guarded.
# A policy that exists stays in force with any value.
admissionPolicy: auto

# How long a stopping pod still accepts connections, until load balancers have removed it.
drainSeconds: 5

bootstrap:
  # Secret with the key `secret`, at least 32 characters. Anyone who has it can add a node.
  secret: usher-bootstrap
  # Secret with the vendor's root. Only needed to create the cluster.
  rootSecret: usher-root
  # private: it contains `vendor-root.key.json`, and the cluster certifies itself.
  # public: it contains `vendor-root.json`, and no pod is ready until `signing.secret` exists.
  root: private

signing:
  # Secret with the key `certificate`, the output of `usher key certify`. It may be created later.
  secret: usher-signing

# Encrypts the cluster's keys on the volumes; see docs/operate/sealing.md. To change from the Secret to the KMS, set both once.
seal:
  # Secret with the key `key`, at least 32 random characters.
  secret: ""
  # A key in Google Cloud KMS: projects/P/locations/L/keyRings/R/cryptoKeys/K.
  kmsKey: ""
  # Stores the keys unencrypted again. Keep `secret` until every pod has restarted.
  decrypt: false

# The API's certificate. By default, the cluster's own CA signs it. Renewed files are loaded without a restart.
tls:
  # Your own Secret of the type kubernetes.io/tls.
  secret: ""
  # Or a cert-manager issuer, such as {kind: ClusterIssuer, name: company-ca}.
  issuerRef: {}
  # Names besides the host of `url`.
  names: []
  # Adds the names of the Service and the pods. Public issuers refuse them.
  internalNames: true

# Kubernetes refuses changes of these values. The manual shows how to grow the volumes.
storage:
  size: 10Gi
  # Use SSDs with `volumeBindingMode: WaitForFirstConsumer`. Default: the default class.
  className: ""

backup:
  # The public key that `usher backup key` prints.
  recoveryKey: ""
  # s3://BUCKET/FOLDER or gs://BUCKET/FOLDER.
  destination: ""
  # Or an existing ReadWriteMany claim. Backups are then in /backups/usher.
  claim: ""
  # Secret whose keys become variables, such as AWS_ACCESS_KEY_ID. Not needed if the service account has access.
  credentialsSecret: ""
  intervalSeconds: 3600
  keepLast: 24
  keepDays: 30

# Restores a backup into empty volumes.
restore:
  # The current time, such as 2027-03-01T14:30Z. It allows the restore for one hour.
  now: ""
  # Secret with the key `recovery.key`.
  secret: usher-recovery
  # A backup or a folder. Default: the newest good backup.
  from: ""

# Continues from one pod after the volumes of the other two are lost.
recover:
  pod: ""
  # One more than the current epoch, which is 0 before the first recovery or restore.
  epoch: 0

# Other settings of the server by section, as `usher config init` lists them. Kubernetes replaces $(POD_NAME) in them.
settings:
  log:
    format: json

service:
  # ClusterIP, NodePort or LoadBalancer. TLS ends in the pods.
  type: ClusterIP
  port: 443
  annotations: {}
  loadBalancerSourceRanges: []

# An Ingress for `url`. The controller must use HTTPS to reach the pods.
ingress:
  enabled: false
  className: ""
  annotations: {}
  # Secret with the certificate that clients see.
  tlsSecret: ""

# An HTTPRoute for `url`.
gateway:
  # Existing Gateways, such as [{name: public, namespace: gateways, sectionName: https}].
  parentRefs: []
  # Creates a BackendTLSPolicy (Gateway API 1.4), so that the Gateway uses HTTPS to reach the pods.
  backendTLSPolicy: true
  # ConfigMap with the key `ca.crt`, the CA of the API's certificate. If empty, public CAs are trusted.
  caConfigMap: usher-ca

networkPolicy:
  enabled: true
  # Who may call the API, as NetworkPolicy peers. If empty, everyone.
  apiFrom: []
  # Who may read metrics and health checks. If empty, only Kubernetes and `helm test`.
  opsFrom:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
  # Rules besides DNS and the other pods. The default allows HTTPS, such as to buckets and Stripe, and mail.
  egress:
    - ports:
        - port: 443
        - port: 465
        - port: 587

monitoring:
  # Who scrapes the pods: none, operator (Prometheus Operator) or google (Managed Service for Prometheus).
  prometheus: none
  # Adds the alert rules. They cover every cluster that a Prometheus scrapes.
  alerts: true
  # Labels by which Prometheus selects monitors and rules.
  labels: {}
  # Adds a ConfigMap for Grafana's dashboard sidecar.
  dashboard: false

spread:
  # required or preferred. With required, pods run only on machines with the label topology.kubernetes.io/zone.
  zones: required
  # With required, the pods wait until they can run in this many zones. They spread evenly over the zones that have machines.
  # GKE's autoscaler supports only 3, or zones: preferred.
  zonesMin: 1
  # With zonesMin below 3: how many more pods one zone may have than another, 1 or 2.
  # In two zones, set zonesMin and this to 2. With 1, a pod of the larger zone cannot restart while the other zone is down.
  skewMax: 1
  # required or preferred: one pod per machine.
  machines: required

# No CPU limit: a throttled leader causes elections.
resources:
  requests:
    cpu: 250m
    memory: 1Gi
  limits:
    memory: 1Gi

serviceAccount:
  create: true
  # Default: the name of the StatefulSet.
  name: ""
  annotations: {}

# Leaves out runAsUser, runAsGroup and fsGroup, which OpenShift assigns.
platformAssignsIds: false
podSecurityContext:
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  runAsNonRoot: true
  seccompProfile:
    type: RuntimeDefault

# Name of the StatefulSet and the Service. Default: the release's name, with "-usher" unless it contains "usher".
# It also names the volumes, so an upgrade refuses a change.
fullnameOverride: ""
clusterDomain: cluster.local
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
# Further variables. One that has the name of a setting replaces it.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
# More Kubernetes objects for this release.
extraObjects: []
