locals {
  servers     = join(",", [for member in module.member : "https://${member.address}:7000"])
  secret      = google_secret_manager_secret.cluster.secret_id
  read_secret = "gcloud secrets versions access latest --secret ${local.secret} --project ${var.project}"
}

output "balancer" {
  description = "One address for all clients; null where they are from some networks only."
  value       = one([for rule in google_compute_global_forwarding_rule.balancer : "https://${rule.ip_address}:443"])
}

output "addresses" {
  description = "Of the members by id, for clients."
  value       = { for id, member in module.member : id => member.address }
}

output "ids" {
  description = "Of those that are to vote, for deploy.sh."
  value       = join(",", keys(local.regions))
}

output "servers" {
  description = "For LOCKSTEP_SERVERS."
  value       = local.servers
}

output "calendar" {
  description = "The calendar's address at the load balancer, or else at the first member; null without that service."
  value       = one([for name, front in module.services.fronts : "https://${try(google_compute_global_forwarding_rule.service["calendar"].ip_address, values(module.member)[0].address)}:${front.port}" if name == "calendar"])
}

output "probes" {
  description = "SERVICE:PORT/PATH for each service other than the store, for deploy.sh."
  value       = join(" ", [for name, probe in module.services.probes : "${name}:${probe.port}${probe.path}"])
}

output "machine_resource" {
  description = "The address of a member's machine within its module, for deploy.sh."
  value       = "google_compute_instance.member[0]"
}

output "lockstepctl" {
  description = "Shows the cluster, in this folder."
  value       = "LOCKSTEP_TOKEN=$(${local.read_secret} | sed -n 's/^LOCKSTEP_AUTH_FIRST_TOKEN=//p') lockstepctl --authority authority.pem --servers ${local.servers} status"
}

output "read_secret" {
  description = "A command that prints the secret."
  value       = local.read_secret
}

output "read_first_secret" {
  description = "A command that prints the version of the secret that deploy.sh wrote."
  value       = "gcloud secrets versions access 1 --secret ${local.secret} --project ${var.project}"
}

output "list_secret" {
  description = "A command that prints the versions of the secret, for deploy.sh."
  value       = "gcloud secrets versions list ${local.secret} --format 'value(name)' --project ${var.project}"
}

output "write_secret" {
  description = "A command that fills the secret from stdin, for deploy.sh."
  value       = "gcloud secrets versions add ${local.secret} --data-file - --project ${var.project}"
}
