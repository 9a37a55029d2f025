locals {
  servers     = join(",", [for address in local.addresses : "https://${address}:7000"])
  secret      = "--region ${var.home} --secret-id ${aws_secretsmanager_secret.cluster.arn}"
  read_secret = "aws secretsmanager get-secret-value ${local.secret} --query SecretString --output text"
  # Secrets Manager refuses to write other contents under the same version ID, even if its reads still lag.
  first_version = "lockstep-first-version-of-the-secret"
}

output "addresses" {
  description = "Of the members by id, for clients."
  value       = local.addresses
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
  description = "The calendar's address at the first member, which every member serves at the same port; null without that service."
  value       = one([for name, front in module.services.fronts : "https://${values(local.addresses)[0]}:${front.port}" if name == "calendar"])
}

output "probes" {
  description = "SERVICE:PORT/PATH for each service other than the store, for deploy.sh."
  value       = join(" ", [for name, probe in module.services.probes : "${name}:${probe.port}${probe.path}"])
}

output "machine_resource" {
  description = "The address of a member's machine within its module, for deploy.sh."
  value       = "aws_instance.member[0]"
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
  value       = "${local.read_secret} --version-id ${local.first_version}"
}

output "list_secret" {
  description = "A command that prints the versions of the secret, for deploy.sh."
  value       = "aws secretsmanager list-secret-version-ids ${local.secret} --query 'Versions[].VersionId' --output text"
}

output "write_secret" {
  description = "A command that fills the secret from stdin, for deploy.sh."
  value       = "aws secretsmanager put-secret-value ${local.secret} --client-request-token ${local.first_version} --secret-string file:///dev/stdin"
}
