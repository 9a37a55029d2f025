# One address for all clients, which leads to the nearest member that is ready. TLS goes through it to the member.

resource "google_compute_global_address" "balancer" {
  name = "${var.name}-balancer"
}

# An open port would say nothing: a member without a majority has one too.
resource "google_compute_health_check" "ready" {
  name               = var.name
  check_interval_sec = 2
  timeout_sec        = 2

  http_health_check {
    port         = 7200
    request_path = "/readyz"
  }
}

resource "google_compute_backend_service" "members" {
  name                  = var.name
  protocol              = "TCP"
  load_balancing_scheme = "EXTERNAL_MANAGED"
  health_checks         = [google_compute_health_check.ready.id]
  # Of a connection that is silent, as one that waits for a lock.
  timeout_sec = 3600

  dynamic "backend" {
    for_each = module.member
    content {
      group                        = backend.value.group
      balancing_mode               = "CONNECTION"
      max_connections_per_endpoint = 4096
    }
  }
}

resource "google_compute_target_tcp_proxy" "balancer" {
  name            = var.name
  backend_service = google_compute_backend_service.members.id
}

# It cannot tell clients by their network, so there is none where only some are let in.
resource "google_compute_global_forwarding_rule" "balancer" {
  count                 = var.running && contains(var.clients, "0.0.0.0/0") ? 1 : 0
  name                  = var.name
  load_balancing_scheme = "EXTERNAL_MANAGED"
  ip_address            = google_compute_global_address.balancer.address
  port_range            = "443"
  target                = google_compute_target_tcp_proxy.balancer.id
}
