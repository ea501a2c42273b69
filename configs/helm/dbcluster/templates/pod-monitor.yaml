{{- if .Values.metrics.podMonitor.enabled }}
{{- $labels := include "dbcluster.labels" (list . "node") }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "dbcluster.name" . }}
  labels: {{ toJson (merge (fromYaml $labels) .Values.metrics.podMonitor.labels) }}
spec:
  # The alert rules expect the job `dbcluster`.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
{{- end }}
