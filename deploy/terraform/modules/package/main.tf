# Finds the package that new machines install. Creates no resource.
# Terraform evaluates this module when it destroys a cluster too, and the file may be gone by then.

terraform {
  required_version = ">= 1.7"
}

variable "file" {
  description = "The file lockstep-node_….deb, or null for the one in folder."
  type        = string
}

variable "folder" {
  description = "The folder into which ./lockstep package writes."
  type        = string
}

variable "needed" {
  description = "Whether the plan fails without the file."
  type        = bool
}

locals {
  pattern = "lockstep-node_*_amd64.deb"
  built   = tolist(fileset(var.folder, local.pattern))
  path    = var.file != null ? var.file : "${var.folder}/${length(local.built) == 1 ? local.built[0] : local.pattern}"
  exists  = fileexists(local.path)
}

output "name" {
  description = "The package's name in the bucket."
  value       = "lockstep-node.deb"
}

output "path" {
  description = "The file to upload."
  value       = local.path

  precondition {
    condition     = local.exists || !var.needed
    error_message = "Exactly one file must match ${local.path}. Run ./lockstep package, or set the variable package."
  }
}

output "sha256" {
  description = "The hash of the file, or null without the file."
  value       = local.exists ? filesha256(local.path) : null
}
