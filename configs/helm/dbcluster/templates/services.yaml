{{- $name := include "dbcluster.name" . }}
{{- $labels := include "dbcluster.labels" (list . "node") }}
{{- $service := .Values.service }}
{{- $scheme := include "dbcluster.scheme" . }}
{{- if not (or (eq $service.type "ClusterIP") $service.tlsSecret $service.plainHttp) }}
{{- fail (printf "a service of the type %s would serve plain HTTP outside the cluster, so API keys and rows would cross the network unencrypted: set service.tlsSecret to a secret with a certificate. On a private network, or if the load balancer ends TLS, set service.plainHttp=true" $service.type) }}
{{- end }}
# Gives each node its name in DNS. Nodes must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{- $labels | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- $labels | nindent 4 }}
  ports:
    - { name: libp2p, port: 4001, targetPort: libp2p }
    - { name: metrics, port: 9100, targetPort: metrics }
---
# For applications.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "dbcluster.labels" (list . (ternary "gateway" "node" .Values.gateway.enabled)) | nindent 4 }}
  ports:
    - { name: {{ $scheme }}, port: 8080, targetPort: {{ $scheme }} }
