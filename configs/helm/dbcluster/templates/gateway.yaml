{{- if .Values.gateway.enabled }}
{{- $name := include "dbcluster.name" . }}
{{- $labels := include "dbcluster.labels" (list . "gateway") }}
{{- $scheme := include "dbcluster.scheme" . }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-gateway
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: {{ .Values.gateway.replicas }}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "dbcluster.pod" . | nindent 6 }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- $labels | nindent 14 }}
      containers:
        - name: gateway
          {{- include "dbcluster.container" . | nindent 10 }}
          {{- include "dbcluster.lifecycle" . | nindent 10 }}
          args: [dbcluster-gateway, --config, /etc/dbcluster/gateway.yaml]
          env:
            {{- include "dbcluster.fromSecret" (list .Values.existingSecret "DBCLUSTER_GATEWAY__NETWORK_KEY" "DBCLUSTER_GATEWAY__PUBLIC_KEY") | trim | nindent 12 }}
            {{- $settings := dict "gateway.bootstrap_peers" (include "dbcluster.founders" .) }}
            {{- if .Values.service.tlsSecret }}
            {{- $_ := merge $settings (dict "gateway.tls_cert_file" "/etc/dbcluster/tls/tls.crt" "gateway.tls_key_file" "/etc/dbcluster/tls/tls.key") }}
            {{- end }}
            {{- range $key, $_ := .Values.gateway.settings }}
            {{- if or (hasKey $settings $key) (regexMatch "^gateway\\.(listen|network_key|public_key)" $key) }}
            {{- fail (printf "the chart sets %s itself: remove it from gateway.settings" $key) }}
            {{- end }}
            {{- end }}
            {{- include "dbcluster.settings" (merge $settings .Values.gateway.settings) | trim | nindent 12 }}
          ports:
            - { name: {{ $scheme }}, containerPort: 8080 }
          livenessProbe:
            httpGet: { path: /healthz, port: {{ $scheme }}, scheme: {{ upper $scheme }} }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: {{ $scheme }}, scheme: {{ upper $scheme }} }
            periodSeconds: 3
            timeoutSeconds: 5
            failureThreshold: 3
          resources: {{ toJson .Values.gateway.resources }}
          volumeMounts:
            - { name: members, mountPath: /var/lib/dbcluster }
            {{- if .Values.service.tlsSecret }}
            - { name: tls, mountPath: /etc/dbcluster/tls, readOnly: true }
            {{- end }}
      volumes:
        - { name: members, emptyDir: {} }
        {{- with .Values.service.tlsSecret }}
        - name: tls
          secret: { secretName: {{ quote . }}, defaultMode: 288 }
        {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-gateway
  labels: {{- $labels | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
{{- end }}
