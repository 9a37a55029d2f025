{{- define "lockstep.labels" -}}
{{ dict "app.kubernetes.io/name" "lockstep" "app.kubernetes.io/instance" .Release.Name | toJson }}
{{- end -}}
