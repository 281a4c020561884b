# Turns on every part of the chart. The tests add backup.recoveryKey.
image: {repository: registry.example.com/usher, tag: next, pullSecrets: [registry]}
url: https://vendor.example:8443/licensing/
trustedProxies: [10.0.0.0/8, "fd00::/8"]
drainSeconds: 0
bootstrap: {root: public}
seal: {secret: usher-seal, kmsKey: projects/p/locations/l/keyRings/r/cryptoKeys/k}
tls:
  issuerRef: {kind: ClusterIssuer, name: company}
  names: [old.example]
backup: {destination: s3://example/usher, credentialsSecret: bucket, intervalSeconds: 2000000, keepLast: 0}
restore: {now: "2027-03-01T14:30Z"}
recover: {pod: usher-2, epoch: 3}
settings:
  raft: {snapshot_entries: 1000000}
service: {type: LoadBalancer, port: 8443, annotations: {a: b}, loadBalancerSourceRanges: [192.0.2.0/24]}
ingress: {enabled: true, className: nginx, annotations: {a: b}, tlsSecret: public}
gateway:
  parentRefs: [{name: public, namespace: gateways}]
networkPolicy:
  apiFrom: [{ipBlock: {cidr: 192.0.2.0/24}}]
  opsFrom: []
monitoring: {prometheus: operator, dashboard: true, labels: {release: prometheus}}
spread: {zones: preferred, machines: preferred}
serviceAccount: {name: licensing, annotations: {a: b}}
podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}
podAnnotations: {a: b}
podLabels: {team: sales, app.kubernetes.io/name: other}
nodeSelector: {pool: stable}
tolerations: [{key: stable, operator: Exists}]
priorityClassName: high
extraEnv: [{name: AWS_REGION, value: eu-west-1}]
extraVolumes: [{name: scratch, emptyDir: {}}]
extraVolumeMounts: [{name: scratch, mountPath: /tmp}]
extraObjects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: extra}}]
