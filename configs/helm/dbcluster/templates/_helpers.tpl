{{/* Begins the name of each object and node. A pod's label adds 11 characters to it, and has room for 63. */}}
{{- define "dbcluster.name" -}}
{{- $name := ternary .Release.Name (printf "%s-dbcluster" .Release.Name) (contains "dbcluster" .Release.Name) -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,51}$" $name) -}}
{{- fail (printf "the name %s must begin with a letter, and have at most 52 letters, digits and dashes: choose another release name" $name) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{/* The domain in which each node has its name. */}}
{{- define "dbcluster.domain" -}}
{{ include "dbcluster.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The hosts of the founders, with commas. They do not depend on `replicas`, because the list must never change. */}}
{{- define "dbcluster.founders" -}}
{{- range $ordinal := until 3 -}}
{{ if $ordinal }},{{ end }}{{ include "dbcluster.name" $ }}-{{ $ordinal }}.{{ include "dbcluster.domain" $ }}
{{- end -}}
{{- end }}

{{/* Takes a list of the root and a component. */}}
{{- define "dbcluster.labels" -}}
app.kubernetes.io/name: dbcluster
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/*
The protocol of port 8080, and the name of that port. The service finds the port by its name.
So a service with TLS leads to no pod that was started without it.
*/}}
{{- define "dbcluster.scheme" -}}
{{ if .Values.service.tlsSecret }}https{{ else }}http{{ end }}
{{- end }}

{{/* Turns keys of the configuration into variables. Kubernetes reads $$ as $. */}}
{{- define "dbcluster.settings" -}}
{{- range $key, $value := . }}
- name: DBCLUSTER_{{ $key | replace "." "__" | upper }}
  value: {{ ternary $value (toRawJson $value) (kindIs "string" $value) | replace "$" "$$" | quote }}
{{- end }}
{{- end }}

{{/* Takes a list of a secret's name, and the names of its keys that become variables. */}}
{{- define "dbcluster.fromSecret" -}}
{{- range rest . }}
- name: {{ . }}
  valueFrom:
    secretKeyRef: { name: {{ first $ | quote }}, key: {{ . }} }
{{- end }}
{{- end }}

{{/* What the pods of nodes and gateways have in common. */}}
{{- define "dbcluster.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
terminationGracePeriodSeconds: 180
securityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  # Otherwise each start changes the mode of every file, also of the keys.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{/* What their containers have in common. They have no `command`, which would replace the image's init. */}}
{{- define "dbcluster.container" -}}
{{- $hint := "set image.repository and image.tag to the image that you have built and pushed" -}}
image: {{ printf "%s:%s" (required $hint .Values.image.repository) (required $hint .Values.image.tag) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{/* For the containers that a service leads to. */}}
{{- define "dbcluster.lifecycle" -}}
lifecycle:
  # A service sends requests to a pod for a moment after its deletion has begun.
  preStop:
    exec: { command: [sleep, "5"] }
{{- end }}
