{{- /*
Only this Job retires nodes, so a restart or an eviction never does. Helm stops no pod unless the Job succeeds. An upgrade that
is known to remove no node skips it. A rollback reuses the hooks as they were rendered, and "helm template" cannot look anything up,
so the Job also compares the number of nodes with the deployed one. It has its own settings, because the deployed ones may be invalid.
*/}}
{{- if ne (toString .Values.enabled) "false" }}
{{- $name := include "uitto.name" . }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $before := max (dig "spec" "replicas" 0 $running) (dig "metadata" "annotations" "uitto.org/replicas" 0 $running) }}
{{- $isEdited := gt $before (int64 (dig "metadata" "annotations" "uitto.org/replicas" 0 $running)) }}
{{- $hooks := ternary "pre-rollback,pre-upgrade" "pre-rollback" (or (not $running) (gt $before (int64 .Values.replicas))) }}
{{- $job := dict "Values" .Values "Release" .Release "isJob" true }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-retire
  annotations:
    helm.sh/hook: {{ $hooks }}
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation
data:
  {{- include "uitto.files" . | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-retire
  annotations:
    helm.sh/hook: {{ $hooks }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 1
  template:
    {{- with .Values.podLabels }}
    metadata:
      labels: {{ toJson . }}
    {{- end }}
    spec:
      {{- include "uitto.pod" $job | nindent 6 }}
        - { name: deployed, configMap: { name: {{ quote $name }}, optional: true } }
      serviceAccountName: {{ default .Values.serviceAccountName .Values.cli.serviceAccountName | toJson }}
      restartPolicy: Never
      containers:
        - name: retire
          image: {{ default .Values.image .Values.cli.image | toJson }}
          command: {{ toJson .Values.cli.command }}
          {{- with .Values.containerSecurityContext }}
          securityContext: {{ toJson . }}
          {{- end }}
          # The default timeout is too short for a TLS handshake with a tenth of a core.
          args: [nodes, retire, --from, {{ $name }}-{{ .Values.replicas }}, --timeout, "20", --config, /etc/uitto/node.conf]
          {{- include "uitto.env" $job | nindent 10 }}
            {{- if not $isEdited }}
            - { name: UITTO_DEPLOYED, value: /etc/deployed }
            {{- end }}
          resources: { requests: { cpu: 100m, memory: 512Mi }, limits: { memory: 512Mi } }
          volumeMounts:
            - { name: deployed, mountPath: /etc/deployed }
            {{- include "uitto.mounts" . | nindent 12 }}
{{- if .Values.guardScaling }}
{{- $policy := printf "%s.%s.scale.uitto.org" $name .Release.Namespace }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $policy }}
spec:
  matchConstraints:
    namespaceSelector:
      matchLabels: { kubernetes.io/metadata.name: "{{ .Release.Namespace }}" }
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets/scale]
        resourceNames: [{{ quote $name }}]
  validations:
    - expression: "!has(object.spec) || !has(object.spec.replicas) || object.spec.replicas in [0, {{ .Values.replicas }}]"
      message: Stopping nodes that are not retired can lose the quorum. Use "helm upgrade --set replicas=N" instead.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $policy }}
spec:
  policyName: {{ $policy }}
  validationActions: [Deny]
{{- end }}
{{- end }}
