{{- $name := include "dbcluster.name" . }}
{{- $labels := include "dbcluster.labels" (list . "node") }}
{{- $backup := .Values.backup }}
{{- $_ := required "set existingSecret to the name of a secret with the output of `dbcluster keys secret`" .Values.existingSecret }}
{{- if and $backup.s3.bucket $backup.existingClaim }}
{{- fail "backup.s3.bucket and backup.existingClaim are both set: choose one store" }}
{{- end }}
{{- if and $backup.encryptionSecret (not (or $backup.s3.bucket $backup.existingClaim)) }}
{{- fail "backup.encryptionSecret needs a store: set backup.s3.bucket or backup.existingClaim" }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # No node is ready before it has met the others.
  podManagementPolicy: Parallel
  # With that policy, a rolling update deletes a pod while another one is down, whatever the budget says. update-nodes.sh evicts them instead.
  updateStrategy:
    type: {{ .Values.updateStrategy | default "OnDelete" }}
    {{- if ne (toString .Values.updateStrategy) "RollingUpdate" }}
    rollingUpdate: null
    {{- end }}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "dbcluster.pod" . | nindent 6 }}
      affinity:
        podAntiAffinity:
          {{- if dig "machines" "required" true .Values.AsMap }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- $labels | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- $labels | nindent 20 }}
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" .Values.zones.required }}
          {{- if .Values.zones.required }}
          minDomains: 3
          {{- end }}
          labelSelector:
            matchLabels: {{- $labels | nindent 14 }}
      {{- if $backup.existingClaim }}
      initContainers:
        # Kubernetes usually does not apply fsGroup to a claim with ReadWriteMany. Every backup would then fail.
        - name: check-backups
          {{- include "dbcluster.container" . | nindent 10 }}
          args:
            - sh
            - -c
            - >-
              test -w /mnt/backups || {
              echo "The user 1000 cannot write to the claim {{ $backup.existingClaim }}. Run chown 1000:1000 on its folder, or mount it with uid=1000." >&2;
              exit 1; }
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - { name: backups, mountPath: /mnt/backups }
      {{- end }}
      containers:
        - name: node
          {{- include "dbcluster.container" . | nindent 10 }}
          {{- include "dbcluster.lifecycle" . | nindent 10 }}
          args: [dbcluster-node, --config, /etc/dbcluster/node.yaml]
          env:
            - name: DBCLUSTER_NODE__NAME
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: DBCLUSTER_NODE__ADVERTISE_ADDRESS
              value: $(DBCLUSTER_NODE__NAME).{{ include "dbcluster.domain" . }}
            # Kubernetes 1.35 copies this label from the machine to the pod. Without it, the node has no zone.
            - name: DBCLUSTER_NODE__ZONE
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" }
            {{- include "dbcluster.fromSecret" (list .Values.existingSecret "DBCLUSTER_NETWORK__SECRET") | trim | nindent 12 }}
            {{- $settings := dict "discovery.founders" (include "dbcluster.founders" .) }}
            {{- with $backup.s3 }}
            {{- if .bucket }}
            {{- $secret := required "backup.s3.bucket needs an access key: set backup.s3.existingSecret" .existingSecret }}
            {{- include "dbcluster.fromSecret" (list $secret "DBCLUSTER_BACKUP__S3_ACCESS_KEY_ID" "DBCLUSTER_BACKUP__S3_SECRET_ACCESS_KEY") | trim | nindent 12 }}
            {{- $_ := merge $settings (dict "backup.s3_bucket" .bucket "backup.s3_endpoint" .endpoint "backup.s3_region" .region "backup.s3_prefix" .prefix) }}
            {{- end }}
            {{- end }}
            {{- if $backup.existingClaim }}
            {{- $_ := set $settings "backup.directory" "/mnt/backups" }}
            {{- end }}
            {{- if $backup.encryptionSecret }}
            {{- $_ := set $settings "backup.encryption_key_file" "/etc/dbcluster/backup/backup.key" }}
            {{- end }}
            {{- if .Values.service.tlsSecret }}
            {{- $_ := merge $settings (dict "http.tls_cert_file" "/etc/dbcluster/tls/tls.crt" "http.tls_key_file" "/etc/dbcluster/tls/tls.key") }}
            {{- end }}
            {{- range $key, $_ := .Values.settings }}
            {{- if or (hasKey $settings $key) (regexMatch "^(network\\.|(http|metrics)\\.listen$|node\\.(name|zone|data_dir|advertise_address|listen_addresses)$)" $key) }}
            {{- fail (printf "the chart sets %s itself: remove it from settings" $key) }}
            {{- end }}
            {{- end }}
            {{- include "dbcluster.settings" (merge $settings .Values.settings) | trim | nindent 12 }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - { name: libp2p, containerPort: 4001 }
            - { name: {{ include "dbcluster.scheme" . }}, containerPort: 8080 }
            - { name: metrics, containerPort: 9100 }
          # A node with very many databases needs minutes to load their records.
          startupProbe:
            httpGet: { path: /livez, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 450
          livenessProbe:
            httpGet: { path: /livez, port: metrics }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            # A new pod has a new address. The DNS of other nodes may cache the old one for 30 s.
            initialDelaySeconds: 35
            periodSeconds: 3
            timeoutSeconds: 5
            failureThreshold: 3
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/dbcluster }
            - { name: tmp, mountPath: /tmp }
            {{- if $backup.existingClaim }}
            - { name: backups, mountPath: /mnt/backups }
            {{- end }}
            {{- if $backup.encryptionSecret }}
            - { name: backup-key, mountPath: /etc/dbcluster/backup, readOnly: true }
            {{- end }}
            {{- if .Values.service.tlsSecret }}
            - { name: tls, mountPath: /etc/dbcluster/tls, readOnly: true }
            {{- end }}
      volumes:
        - { name: tmp, emptyDir: {} }
        {{- with $backup.existingClaim }}
        - name: backups
          persistentVolumeClaim: { claimName: {{ quote . }} }
        {{- end }}
        {{- with $backup.encryptionSecret }}
        - name: backup-key
          # The mode is 0440.
          secret: { secretName: {{ quote . }}, defaultMode: 288 }
        {{- end }}
        {{- with .Values.service.tlsSecret }}
        - name: tls
          secret: { secretName: {{ quote . }}, defaultMode: 288 }
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ quote .Values.storage.size }} }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  # Also with more nodes, because a database has three replicas.
  maxUnavailable: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
