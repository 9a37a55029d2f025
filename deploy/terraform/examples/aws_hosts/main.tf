# Plain machines on AWS for `lockstep run --on hosts`; ../../README.md has the steps.

provider "aws" {
  region = var.regions[0]
}

locals {
  regions = { for place, region in var.regions : place + 1 => region }
  # AWS allows five VPCs in a region by default, so the machines of a region share the network of the first one.
  network_of = { for id, region in local.regions : id => index(var.regions, region) + 1 }
  networks   = { for id, region in local.regions : id => region if local.network_of[id] == tonumber(id) }
  # The hosts file gives each machine one address, which can be private only if all machines are in one network.
  is_private = length(local.networks) == 1
}

check "quota" {
  assert {
    condition     = alltrue([for region in var.regions : length([for other in var.regions : other if other == region]) <= 5])
    error_message = "Each machine needs an Elastic IP, and AWS allows five in a region by default. Raise that quota first."
  }
}

data "aws_ec2_instance_type_offerings" "zones" {
  for_each      = local.networks
  region        = each.value
  location_type = "availability-zone"

  filter {
    name   = "instance-type"
    values = [var.machine_type]
  }
}

data "aws_ami" "debian" {
  for_each    = local.networks
  region      = each.value
  most_recent = true
  owners      = ["136693071363"] # Debian

  filter {
    name   = "name"
    values = ["debian-12-amd64-*"]
  }
}

module "start_up" {
  source  = "../../modules/plain_start_up"
  ssh_key = var.ssh_key
}

resource "aws_vpc" "host" {
  for_each   = local.networks
  region     = each.value
  cidr_block = "10.77.${each.key}.0/24"
  tags       = { Name = "${var.name}-${each.key}" }
}

resource "aws_subnet" "host" {
  for_each   = local.networks
  region     = each.value
  vpc_id     = aws_vpc.host[each.key].id
  cidr_block = aws_vpc.host[each.key].cidr_block
  # Not the Local Zones, such as us-east-1-bos-1a, in which an elastic IP of the region cannot be used.
  availability_zone = sort([
    for zone in data.aws_ec2_instance_type_offerings.zones[each.key].locations : zone if !startswith(zone, "${each.value}-")
  ])[0]
}

resource "aws_internet_gateway" "host" {
  for_each = local.networks
  region   = each.value
  vpc_id   = aws_vpc.host[each.key].id
}

resource "aws_route" "outside" {
  for_each               = local.networks
  region                 = each.value
  route_table_id         = aws_vpc.host[each.key].main_route_table_id
  destination_cidr_block = "0.0.0.0/0"
  gateway_id             = aws_internet_gateway.host[each.key].id
}

resource "aws_eip" "host" {
  for_each = local.regions
  region   = each.value
  domain   = "vpc"
  tags     = { Name = "${var.name}-${each.key}" }
}

resource "aws_security_group" "host" {
  for_each = local.networks
  region   = each.value
  name     = "${var.name}-${each.key}"
  vpc_id   = aws_vpc.host[each.key].id

  ingress {
    description = "ssh"
    protocol    = "tcp"
    from_port   = 22
    to_port     = 22
    cidr_blocks = var.clients
  }
  # The nodes of a run choose free ports.
  ingress {
    description = "nodes"
    protocol    = "-1"
    from_port   = 0
    to_port     = 0
    cidr_blocks = local.is_private ? [aws_vpc.host[each.key].cidr_block] : [for address in aws_eip.host : "${address.public_ip}/32"]
  }
  egress {
    protocol    = "-1"
    from_port   = 0
    to_port     = 0
    cidr_blocks = ["0.0.0.0/0"]
  }
}

resource "aws_instance" "host" {
  for_each               = local.regions
  region                 = each.value
  ami                    = data.aws_ami.debian[local.network_of[each.key]].id
  instance_type          = var.machine_type
  subnet_id              = aws_subnet.host[local.network_of[each.key]].id
  private_ip             = "10.77.${local.network_of[each.key]}.${10 + each.key - local.network_of[each.key]}"
  vpc_security_group_ids = [aws_security_group.host[local.network_of[each.key]].id]
  tags                   = { Name = "${var.name}-${each.key}" }
  # The script runs once, and waits for the elastic IP, without which the machine reaches no package mirror.
  user_data                   = module.start_up.script
  user_data_replace_on_change = true

  metadata_options {
    http_tokens = "required"
  }

  lifecycle {
    ignore_changes = [ami]
  }
  depends_on = [aws_route.outside]
}

resource "aws_eip_association" "host" {
  for_each      = local.regions
  region        = each.value
  instance_id   = aws_instance.host[each.key].id
  allocation_id = aws_eip.host[each.key].allocation_id
}

# A machine does not have its elastic IP on an interface, so the nodes listen on the private address.
output "hosts" {
  description = "The file for --on hosts, in the order of regions."
  value = join("", [for id in range(1, length(var.regions) + 1) : format("# %s\n%s@%s address=%s listen=%s\n",
    local.regions[id], module.start_up.user, aws_eip.host[id].public_ip,
  local.is_private ? aws_instance.host[id].private_ip : aws_eip.host[id].public_ip, aws_instance.host[id].private_ip)])
}
