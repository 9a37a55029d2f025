{{- /* Not empty if the pod exists, is ready, and is not being deleted. */}}
{{- define "lockstep.isReady" -}}
{{- if not (dig "metadata" "deletionTimestamp" "" .) }}
{{- range dig "status" "conditions" list . }}
{{- if and (eq .type "Ready") (eq .status "True") }}ready{{ end }}
{{- end }}
{{- end }}
{{- end -}}
