mock_data "google_compute_zones" {
  defaults = { names = ["zone-a", "zone-ai1a", "zone-b", "zone-c"] }
}

mock_resource "google_service_account" {
  defaults = { email = "member@my-project.iam.gserviceaccount.com", member = "serviceAccount:member@my-project.iam.gserviceaccount.com" }
}

mock_resource "google_compute_global_address" {
  defaults = { address = "203.0.113.100" }
}

mock_resource "google_compute_address" {
  defaults = { address = "203.0.113.1" }
}
