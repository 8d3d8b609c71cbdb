{{/* The name of the cluster, its objects and its volumes. It must not depend on an alias, which earlier versions ignored. */}}
{{- define "uitto.name" -}}
{{ default .Release.Name .Values.fullnameOverride }}
{{- end }}

{{/* The DNS domain of the pods. It is valid in every namespace. */}}
{{- define "uitto.domain" -}}
{{ include "uitto.name" . }}.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The configuration of every node. It does not depend on "replicas", so scaling restarts no pod. */}}
{{- define "uitto.conf" -}}
{{- $name := include "uitto.name" . -}}
uitto {
  cluster = "{{ include "uitto.name" . }}"
  system-name = {{ toJson .Values.systemName }}
  node = ${POD_NAME}
  address = ${POD_NAME}".{{ include "uitto.domain" . }}:{{ .Values.port }}"
  zone = ${?POD_ZONE}
  members = null
  members {
    {{- range until (int .Values.replicationFactor) }}
    "{{ $name }}-{{ . }}" = "{{ $name }}-{{ . }}.{{ include "uitto.domain" $ }}:{{ $.Values.port }}"
    {{- end }}
  }
  contact-points = []
  expected-voters = {{ .Values.replicationFactor }}
  auto-balance.enabled = on
  data-directory = "/data"
  {{- range $key, $value := dict "location" .Values.backup.location "restore-from" .Values.backup.restoreFrom "restore-at" .Values.backup.restoreAt }}
  {{- if $value }}
  backup.{{ $key }} = {{ toJson $value }}
  {{- end }}
  {{- end }}
}
pekko.remote.artery.bind.hostname = "0.0.0.0"
uitto-web.bind-hostname = "0.0.0.0"
{{- if .Values.trustedNetwork }}
uitto.remoting.trusted-network = on
{{- end }}
{{- if .Values.tlsSecret }}

uitto.remoting.require-operator-certificate = on
pekko.remote.artery {
  transport = tls-tcp
  ssl.ssl-engine-provider = "org.uitto.tls.NodeKeys"
  ssl.config-ssl-engine {
    key-store = "/etc/tls/node.p12"
    trust-store = "/etc/tls/trust.p12"
    key-store-password = ${UITTO_TLS_PASSWORD}
    key-password = ${UITTO_TLS_PASSWORD}
    trust-store-password = ${UITTO_TLS_PASSWORD}
    require-mutual-authentication = on
  }
}
{{- end }}

{{ .Values.settings }}
{{- end }}

{{/* The parts that the nodes share with the Job that retires them. */}}
{{- define "uitto.files" -}}
node.conf: |
  include required(classpath("uitto.conf"))
  include classpath("application")
  include required("deployment.conf")
deployment.conf: |
  {{- include "uitto.conf" . | nindent 2 }}
# A recreated pod has a new IP address.
java.security: |
  networkaddress.cache.ttl=5
  networkaddress.cache.negative.ttl=1
replicas: "{{ .Values.replicas }}"
{{- end }}

{{/* "isJob" makes Secrets and ConfigMaps optional: Argo CD runs the Job before it creates those of the same release. */}}
{{- define "uitto.env" -}}
{{- $envFrom := deepCopy (default list .Values.envFrom) }}
{{- $env := deepCopy (default list .Values.env) }}
{{- with .Values.tlsSecret }}
{{- $env = prepend $env (dict "name" "UITTO_TLS_PASSWORD" "valueFrom" (dict "secretKeyRef" (dict "name" . "key" "password"))) }}
{{- end }}
{{- if .isJob }}
{{- range concat $envFrom $env }}
{{- range pick (default . .valueFrom) "secretRef" "configMapRef" "secretKeyRef" "configMapKeyRef" }}
{{- $_ := set . "optional" true }}
{{- end }}
{{- end }}
{{- end -}}
envFrom: {{ toJson $envFrom }}
env:
  - name: POD_NAME
    valueFrom: { fieldRef: { fieldPath: metadata.name } }
  {{- range $env }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{- define "uitto.mounts" -}}
- { name: settings, mountPath: /etc/uitto }
{{- if .Values.tlsSecret }}
- { name: tls, mountPath: /etc/tls }
{{- end }}
{{- end }}

{{- define "uitto.pod" -}}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
securityContext: {{ toJson .Values.securityContext }}
enableServiceLinks: {{ default false .Values.enableServiceLinks }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ toJson . }}
{{- end }}
volumes:
  - { name: settings, configMap: { name: "{{ include "uitto.name" . }}{{ if .isJob }}-retire{{ end }}" } }
  {{- with .Values.tlsSecret }}
  - { name: tls, secret: { secretName: {{ toJson . }}{{ if $.isJob }}, optional: true{{ end }} } }
  {{- end }}
{{- end }}
