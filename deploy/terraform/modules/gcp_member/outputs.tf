output "address" {
  description = "At which clients reach it from outside."
  value       = google_compute_address.outside.address
}

output "group" {
  description = "Its network endpoint group, a backend for a load balancer."
  value       = google_compute_network_endpoint_group.member.id
}

output "start_up" {
  description = "What the machine runs at every boot."
  value       = module.start_up.script
}
