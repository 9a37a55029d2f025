# Three members in Ohio, Ireland and Tokyo; README.md has the steps.

provider "aws" {
  region = var.home
}

locals {
  regions  = { for place, region in var.regions : place + 1 => region if region != "" }
  checkout = fileexists("${path.module}/../../README.md") ? "../../../.." : "../../../../.." # the latter from node/deploy
  settings = merge(var.settings, { raft = merge({ profile = "wan" }, try(var.settings.raft, {})) })

  addresses = { for id, address in aws_eip.member : id => address.public_ip }
}

check "quota" {
  assert {
    condition     = alltrue([for region in local.regions : length([for other in local.regions : other if other == region]) < 5])
    error_message = "Each member needs a VPC, and AWS allows five in a region by default, including the default VPC. Raise that quota first."
  }
}

module "package" {
  source = "../../modules/package"
  file   = var.package
  folder = "${path.module}/${local.checkout}/build/packages"
  needed = var.running
}

resource "aws_s3_bucket" "package" {
  bucket_prefix = "${var.name}-"
}

# Only machines need the package, so destroy.sh works without the file.
resource "aws_s3_object" "package" {
  count       = var.running ? 1 : 0
  bucket      = aws_s3_bucket.package.id
  key         = module.package.name
  source      = module.package.path
  source_hash = module.package.sha256
}

moved {
  from = aws_s3_object.package
  to   = aws_s3_object.package[0]
}

# Empty, for all that Terraform knows: deploy.sh fills it.
resource "aws_secretsmanager_secret" "cluster" {
  name_prefix = "${var.name}-"
}

resource "aws_iam_role" "member" {
  name = var.name
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ec2.amazonaws.com" } }]
  })
}

resource "aws_iam_role_policy" "member" {
  role = aws_iam_role.member.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      { Effect = "Allow", Action = "s3:GetObject", Resource = "${aws_s3_bucket.package.arn}/${module.package.name}" },
      { Effect = "Allow", Action = "secretsmanager:GetSecretValue", Resource = aws_secretsmanager_secret.cluster.arn },
    ]
  })
}

resource "aws_iam_instance_profile" "member" {
  name = var.name
  role = aws_iam_role.member.name
}

resource "aws_eip" "member" {
  for_each = local.regions
  region   = each.value
  domain   = "vpc"
  tags     = { Name = "${var.name}-${each.key}" }
}

module "services" {
  source   = "../../modules/services"
  services = var.services
  settings = var.settings
  members  = length(local.regions)
}

module "member" {
  for_each         = local.regions
  source           = "../../modules/aws_member"
  name             = var.name
  id               = each.key
  region           = each.value
  members          = local.addresses
  clients          = var.clients
  hosts            = var.hosts
  running          = var.running
  machine_type     = var.machine_type
  disk_gb          = var.disk_gb
  settings         = local.settings
  services         = module.services.names
  ssh_key          = var.ssh_key
  allocation       = aws_eip.member[each.key].allocation_id
  instance_profile = aws_iam_instance_profile.member.name
  home             = var.home
  package          = join("", [for object in aws_s3_object.package : "s3://${object.bucket}/${object.key}"])
  secret           = aws_secretsmanager_secret.cluster.arn
}
