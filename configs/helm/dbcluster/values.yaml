# README.md explains each value.
image:
  repository: ""
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

existingSecret: ""
replicas: 3
updateStrategy: OnDelete
clusterDomain: cluster.local

storage:
  size: 10Gi
  className: ""

settings: {}
env: []
resources:
  requests: { cpu: 500m, memory: 1Gi }

machines:
  required: true
zones:
  required: false
nodeSelector: {}
tolerations: []
podAnnotations: {}

backup:
  s3:
    bucket: ""
    endpoint: https://s3.amazonaws.com
    region: us-east-1
    prefix: dbcluster
    existingSecret: ""
  existingClaim: ""
  encryptionSecret: ""

service:
  type: ClusterIP
  tlsSecret: ""
  plainHttp: false
  annotations: {}

metrics:
  podMonitor:
    enabled: false
    labels: {}

gateway:
  enabled: false
  replicas: 2
  settings: {}
  resources:
    requests: { cpu: 100m, memory: 256Mi }
