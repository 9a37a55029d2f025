# One member on AWS: machine, disk, a network of its own and firewall. It is in no scaling group, which would replace all
# voters at once. Members reach one another at their elastic IPs, with TLS.

data "aws_ec2_instance_type_offerings" "zones" {
  region        = var.region
  location_type = "availability-zone"

  filter {
    name   = "instance-type"
    values = [var.machine_type]
  }
}

data "aws_ami" "debian" {
  region      = var.region
  most_recent = true
  owners      = ["136693071363"] # Debian

  filter {
    name   = "name"
    values = ["debian-12-amd64-*"]
  }
}

module "services" {
  source   = "../services"
  services = var.services
  settings = var.settings
  members  = length(var.members)
}

locals {
  tags = { Name = "${var.name}-${var.id}" }
  # Not the Local Zones, such as us-east-1-bos-1a, in which an elastic IP of the region cannot be used.
  zones = sort([for zone in data.aws_ec2_instance_type_offerings.zones.locations : zone if !startswith(zone, "${var.region}-")])

  sources = { clients = var.clients, members = [for address in var.members : "${address}/32"] }
  ssh     = { for name in ["ssh"] : name => { protocol = "tcp", port = 22, from = ["clients"] } if var.ssh_key != null }

  # The idle guard spins. Above a baseline, the T types bill for processor time, and the flex types ration it.
  idle_guard = { for key in ["keep_awake"] : key => 0 if can(regex("^t[0-9]|-flex\\.", var.machine_type)) }
}

resource "aws_vpc" "member" {
  region     = var.region
  cidr_block = "10.77.${var.id}.0/24"
  tags       = local.tags
}

resource "aws_subnet" "member" {
  region            = var.region
  vpc_id            = aws_vpc.member.id
  cidr_block        = aws_vpc.member.cidr_block
  availability_zone = local.zones[var.id % length(local.zones)]
  tags              = local.tags

  # A zone that the region gains moves nothing.
  lifecycle {
    ignore_changes = [availability_zone]
  }
}

resource "aws_internet_gateway" "member" {
  region = var.region
  vpc_id = aws_vpc.member.id
  tags   = local.tags
}

resource "aws_route" "outside" {
  region                 = var.region
  route_table_id         = aws_vpc.member.main_route_table_id
  destination_cidr_block = "0.0.0.0/0"
  gateway_id             = aws_internet_gateway.member.id
}

resource "aws_security_group" "ports" {
  region = var.region
  name   = local.tags.Name
  vpc_id = aws_vpc.member.id

  dynamic "ingress" {
    for_each = merge(module.services.ports, local.ssh)
    content {
      description = ingress.key
      protocol    = ingress.value.protocol
      from_port   = ingress.value.port
      to_port     = ingress.value.port
      cidr_blocks = distinct(flatten([for source in ingress.value.from : local.sources[source]]))
    }
  }
  egress {
    protocol    = "-1"
    from_port   = 0
    to_port     = 0
    cidr_blocks = ["0.0.0.0/0"]
  }
}

resource "aws_ebs_volume" "data" {
  region            = var.region
  availability_zone = aws_subnet.member.availability_zone
  type              = "gp3"
  size              = var.disk_gb
  encrypted         = true
  tags              = local.tags
}

# Changes when the volume is replaced or was lost. A machine only ever mounts the volume in its first user data.
resource "terraform_data" "disk" {
  triggers_replace = aws_ebs_volume.data.id
}

module "start_up" {
  source        = "../start_up"
  fetch_package = ["aws", "s3", "cp", "--region", var.home, var.package]
  services      = module.services.names
  ssh_key       = var.ssh_key
  member = {
    id      = var.id
    members = var.members
    hosts   = var.hosts
    disk    = "/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${replace(aws_ebs_volume.data.id, "-", "")}"
    fetch_secret = ["aws", "secretsmanager", "get-secret-value", "--region", var.home, "--secret-id", var.secret,
    "--query", "SecretString", "--output", "text"]
    settings = merge(local.idle_guard, var.settings)
  }
}

resource "aws_instance" "member" {
  count                  = var.running ? 1 : 0
  region                 = var.region
  ami                    = data.aws_ami.debian.id
  instance_type          = var.machine_type
  subnet_id              = aws_subnet.member.id
  vpc_security_group_ids = [aws_security_group.ports.id]
  iam_instance_profile   = var.instance_profile
  user_data              = module.start_up.user_data
  tags                   = local.tags
  # Until the elastic IP takes its place, for the first boot's packages.
  associate_public_ip_address = true

  metadata_options {
    http_tokens = "required"
  }

  # These would stop or replace all machines in one apply. They count for the next machine, by -replace.
  lifecycle {
    ignore_changes       = [ami, instance_type, user_data, associate_public_ip_address]
    replace_triggered_by = [terraform_data.disk]
  }
  depends_on = [aws_route.outside]
}

resource "aws_volume_attachment" "data" {
  count       = var.running ? 1 : 0
  region      = var.region
  instance_id = aws_instance.member[0].id
  volume_id   = aws_ebs_volume.data.id
  device_name = "/dev/sdf"
  # The node hands its leadership over, and the file system is unmounted.
  stop_instance_before_detaching = true
}

resource "aws_eip_association" "member" {
  count         = var.running ? 1 : 0
  region        = var.region
  instance_id   = aws_instance.member[0].id
  allocation_id = var.allocation
}
