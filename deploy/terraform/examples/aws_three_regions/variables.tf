variable "regions" {
  description = "Member N stands in the Nth. \"\" in a place: that member is gone, and one further on takes its vote."
  type        = list(string)
  default     = ["us-east-2", "eu-west-1", "ap-northeast-1"]

  validation {
    condition     = length(compact(var.regions)) % 2 == 1 && length(var.regions) <= 250
    error_message = "Name an odd number of regions, in 250 places at most; one may stand twice."
  }
}

variable "services" {
  description = "What the cluster runs: store, and any of calendar, election, messages and files."
  type        = list(string)
  default     = ["store"]
}

variable "name" {
  description = "Of the cluster, and before the name of everything that is made."
  type        = string
  default     = "lockstep"

  validation {
    condition     = can(regex("^[a-z][a-z0-9-]{4,18}[a-z0-9]$", var.name))
    error_message = "A name has 6 to 20 small letters, digits and hyphens, and begins with a letter."
  }
}

variable "package" {
  description = "The file lockstep-node_….deb; null: the one that ./lockstep package has made."
  type        = string
  default     = null
}

variable "clients" {
  description = "Networks that may reach the members' API, where they need a token. The machine of deploy.sh is in one."
  type        = list(string)
  default     = ["0.0.0.0/0"]
}

variable "hosts" {
  description = "DNS names of your own by which clients ask, for the certificates."
  type        = list(string)
  default     = []
}

variable "ssh_key" {
  description = "A public key with which the user admin may log in to new machines from the networks in clients."
  type        = string
  default     = null
}

variable "machine_type" {
  description = "An amd64 type. The store can hold up to a fifth of its memory. README.md names a type for the free plan."
  type        = string
  default     = "t3.medium"
}

variable "disk_gb" {
  description = "Of each data disk; a quarter is what the store can hold."
  type        = number
  default     = 20
}

variable "settings" {
  description = "Further keys of lockstepd.json. raft.profile is wan unless they say otherwise."
  type        = any
  default     = {}
}

variable "running" {
  description = "false, as destroy.sh says: machines go; disks, addresses and secret stay."
  type        = bool
  default     = true
}

variable "home" {
  description = "The region of package and secret, which new machines need."
  type        = string
  default     = "us-east-2"
}
