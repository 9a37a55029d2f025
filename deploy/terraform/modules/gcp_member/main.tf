# One member on Google Cloud: machine, disk, addresses and firewall. It is in no managed group, which would replace all
# voters at once.

data "google_compute_zones" "here" {
  region = var.region
}

module "services" {
  source   = "../services"
  services = var.services
  settings = var.settings
  members  = length(var.members)
}

locals {
  name    = "${var.name}-${var.id}"
  address = var.members[var.id]
  # Not the AI zones, such as us-central1-ai1a, which lack ordinary machine types.
  zones = [for zone in data.google_compute_zones.here.names : zone if can(regex("-[a-z]$", zone))]
  # By who connects, and by protocol.
  ports = { for source in ["members", "clients"] : source => {
    for port in module.services.ports : port.protocol => tostring(port.port)... if contains(port.from, source)
  } }
  # The idle guard spins, and the shared-core types ration processor time.
  idle_guard = { for key in ["keep_awake"] : key => 0 if can(regex("-(micro|small|medium)(-|$)", var.machine_type)) }
}

# Where the member was first created. A zone that the region gains moves nothing.
resource "terraform_data" "location" {
  input = { region = var.region, zone = local.zones[var.id % length(local.zones)] }

  lifecycle {
    ignore_changes = [input]
  }
}

resource "google_compute_subnetwork" "member" {
  name          = local.name
  region        = var.region
  network       = var.network
  ip_cidr_range = "${cidrhost("${local.address}/24", 0)}/24"

  # The load balancer keeps the old subnetwork in use until the new one exists, and both would have the same range.
  lifecycle {
    precondition {
      condition     = terraform_data.location.input.region == var.region
      error_message = "Member ${var.id} cannot move from ${terraform_data.location.input.region} to ${var.region}. Set its entry in regions to \"\", and append the new region."
    }
  }
}

resource "google_compute_address" "inside" {
  name         = "${local.name}-inside"
  region       = var.region
  address_type = "INTERNAL"
  subnetwork   = google_compute_subnetwork.member.id
  address      = local.address
}

resource "google_compute_address" "outside" {
  name   = local.name
  region = var.region
}

resource "google_compute_firewall" "ports" {
  for_each = {
    peers = { ports = local.ports.members, from = [for address in var.members : "${address}/32"] }
    api   = { ports = local.ports.clients, from = var.clients }
    # Google's load balancers and their health checks, and `gcloud compute ssh --tunnel-through-iap`.
    balancer = { ports = { tcp = concat(local.ports.clients.tcp, ["7200"]) }, from = ["130.211.0.0/22", "35.191.0.0/16"] }
    ssh      = { ports = { tcp = ["22"] }, from = ["35.235.240.0/20"] }
  }
  name          = "${local.name}-${each.key}"
  network       = var.network
  target_tags   = [local.name]
  source_ranges = each.value.from
  # Without a source a rule is for everybody.
  disabled = length(each.value.from) == 0

  dynamic "allow" {
    for_each = each.value.ports
    content {
      protocol = allow.key
      ports    = allow.value
    }
  }
}

resource "google_compute_disk" "data" {
  name = "${local.name}-data"
  zone = google_compute_network_endpoint_group.member.zone
  type = "pd-ssd"
  size = var.disk_gb

  lifecycle {
    ignore_changes = [zone]
  }
}

# Changes when the disk is replaced or was lost. An attached disk cannot be deleted, and a new one is mounted at boot.
resource "terraform_data" "disk" {
  triggers_replace = google_compute_disk.data.id
}

module "start_up" {
  source        = "../start_up"
  fetch_package = ["gcloud", "storage", "cp", var.package]
  services      = module.services.names
  member = {
    id           = var.id
    members      = var.members
    hosts        = concat([google_compute_address.outside.address], var.hosts)
    disk         = "/dev/disk/by-id/google-lockstep"
    fetch_secret = ["gcloud", "secrets", "versions", "access", "latest", "--secret", var.secret]
    settings     = merge(local.idle_guard, var.settings)
  }
}

resource "google_compute_instance" "member" {
  count        = var.running ? 1 : 0
  name         = local.name
  zone         = google_compute_disk.data.zone
  machine_type = var.machine_type
  tags         = [local.name]
  # Debian's images here have no cloud-init. A change of this takes effect at the next boot; one of
  # metadata_startup_script would replace the machine.
  metadata = { startup-script = module.start_up.script }

  boot_disk {
    initialize_params {
      image = "debian-cloud/debian-12"
    }
  }
  attached_disk {
    source      = google_compute_disk.data.id
    device_name = "lockstep"
  }
  network_interface {
    subnetwork = google_compute_subnetwork.member.id
    network_ip = google_compute_address.inside.address
    access_config {
      nat_ip = google_compute_address.outside.address
    }
  }
  service_account {
    email  = var.service_account
    scopes = ["cloud-platform"]
  }

  # These would stop or replace all machines in one apply. They count for the next machine, by -replace.
  lifecycle {
    ignore_changes       = [boot_disk, machine_type]
    replace_triggered_by = [terraform_data.disk]
  }
}

# For a load balancer. A machine that is deleted leaves the group, and the next one of its name has to enter it.
resource "google_compute_network_endpoint_group" "member" {
  name         = local.name
  zone         = terraform_data.location.input.zone
  network      = var.network
  subnetwork   = google_compute_subnetwork.member.id
  default_port = 7000

  # The balancer lets go of it before it is deleted. Everything that this group depends on inherits the order, so the
  # group must not depend on the disk, whose name is fixed.
  lifecycle {
    create_before_destroy = true
    ignore_changes        = [zone]
  }
}

resource "google_compute_network_endpoint" "member" {
  count                  = var.running ? 1 : 0
  network_endpoint_group = google_compute_network_endpoint_group.member.name
  zone                   = google_compute_disk.data.zone
  instance               = google_compute_instance.member[0].name
  ip_address             = local.address
  port                   = 7000

  lifecycle {
    replace_triggered_by = [google_compute_instance.member[count.index].instance_id]
  }
}

# The same for each service that has its own port, because an endpoint group serves one port of a machine.
resource "google_compute_network_endpoint_group" "service" {
  for_each     = module.services.fronts
  name         = "${local.name}-${each.key}"
  zone         = google_compute_network_endpoint_group.member.zone
  network      = var.network
  subnetwork   = google_compute_subnetwork.member.id
  default_port = each.value.port

  lifecycle {
    create_before_destroy = true
    ignore_changes        = [zone]
  }
}

resource "google_compute_network_endpoint" "service" {
  for_each               = { for name, front in module.services.fronts : name => front if var.running }
  network_endpoint_group = google_compute_network_endpoint_group.service[each.key].name
  zone                   = google_compute_disk.data.zone
  instance               = google_compute_instance.member[0].name
  ip_address             = local.address
  port                   = each.value.port

  lifecycle {
    replace_triggered_by = [google_compute_instance.member[0].instance_id]
  }
}
