# Three members in Iowa, Belgium and Taiwan behind Google's global load balancer; README.md has the steps.

provider "google" {
  project = var.project
}

locals {
  regions  = { for place, region in var.regions : place + 1 => region if region != "" }
  checkout = fileexists("${path.module}/../../README.md") ? "../../../.." : "../../../../.." # the latter from node/deploy

  # The balancer cannot tell clients by their network, so there is none where only some are let in.
  is_balanced = contains(var.clients, "0.0.0.0/0")
  # With this setting, no answer sends a client to a member's internal address.
  advertise = { for key in ["advertise"] : key => "https://${google_compute_global_address.balancer.address}:443" if local.is_balanced }
  settings  = merge(local.advertise, var.settings, { raft = merge({ profile = "wan" }, try(var.settings.raft, {})) })
}

resource "google_compute_network" "cluster" {
  name                    = var.name
  auto_create_subnetworks = false
}

resource "google_service_account" "member" {
  account_id = var.name
}

module "package" {
  source = "../../modules/package"
  file   = var.package
  folder = "${path.module}/${local.checkout}/build/packages"
  needed = var.running
}

resource "google_storage_bucket" "package" {
  name                        = "${var.project}-${var.name}"
  location                    = "US"
  uniform_bucket_level_access = true
  public_access_prevention    = "enforced"
}

# Only machines need the package, so destroy.sh works without the file.
resource "google_storage_bucket_object" "package" {
  count  = var.running ? 1 : 0
  bucket = google_storage_bucket.package.name
  name   = module.package.name
  source = module.package.path
}

moved {
  from = google_storage_bucket_object.package
  to   = google_storage_bucket_object.package[0]
}

resource "google_storage_bucket_iam_member" "package" {
  bucket = google_storage_bucket.package.name
  role   = "roles/storage.objectViewer"
  member = google_service_account.member.member
}

# Empty, for all that Terraform knows: deploy.sh fills it.
resource "google_secret_manager_secret" "cluster" {
  secret_id = var.name

  replication {
    auto {}
  }
}

resource "google_secret_manager_secret_iam_member" "cluster" {
  secret_id = google_secret_manager_secret.cluster.id
  role      = "roles/secretmanager.secretAccessor"
  member    = google_service_account.member.member
}

module "services" {
  source   = "../../modules/services"
  services = var.services
  settings = var.settings
  members  = length(local.regions)
}

module "member" {
  for_each        = local.regions
  source          = "../../modules/gcp_member"
  name            = var.name
  id              = each.key
  region          = each.value
  members         = { for id in keys(local.regions) : id => "10.77.${id}.10" }
  clients         = var.clients
  hosts           = concat([google_compute_global_address.balancer.address], var.hosts)
  running         = var.running
  machine_type    = var.machine_type
  disk_gb         = var.disk_gb
  settings        = local.settings
  services        = module.services.names
  network         = google_compute_network.cluster.id
  service_account = google_service_account.member.email
  package         = join("", [for object in google_storage_bucket_object.package : "gs://${object.bucket}/${object.name}"])
  secret          = google_secret_manager_secret.cluster.secret_id
}
