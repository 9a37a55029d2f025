variable "regions" {
  description = "One machine is created in each. A region may appear several times."
  type        = list(string)
  default     = ["us-east-2", "eu-west-1", "ap-northeast-1"]

  validation {
    condition     = length(var.regions) > 0 && length(var.regions) <= 50
    error_message = "Name 1 to 50 regions."
  }
}

variable "ssh_key" {
  description = "Your public key, such as the content of ~/.ssh/id_ed25519.pub."
  type        = string
}

variable "clients" {
  description = "Networks from which you log in."
  type        = list(string)
  default     = ["0.0.0.0/0"]

  validation {
    condition     = length(var.clients) > 0
    error_message = "Name at least one network, or nobody can log in."
  }
}

variable "name" {
  description = "The start of the name of everything that is created."
  type        = string
  default     = "lockstep-hosts"
}

variable "machine_type" {
  description = "An amd64 type. The default has no shared processor, which would disturb measurements. ../../README.md names a type for the free plan."
  type        = string
  default     = "m6i.large"
}
