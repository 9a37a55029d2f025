mock_provider "google" {
  source = "./tests/mocks"
}

variables {
  project = "my-project"
  package = "main.tf"
}

run "three_members" {
  assert {
    condition     = keys(output.addresses) == ["1", "2", "3"] && output.balancer != null
    error_message = "Three members stand behind the balancer."
  }
  assert {
    condition     = alltrue([for member in module.member : strcontains(member.start_up, "\"raft\":{\"profile\":\"wan\"}")])
    error_message = "Between continents the default times would elect without end."
  }
  assert {
    condition     = strcontains(module.member[2].start_up, google_compute_global_address.balancer.address)
    error_message = "Certificates name the balancer."
  }
  assert {
    condition     = google_compute_health_check.ready.http_health_check[0].request_path == "/readyz"
    error_message = "The balancer asks for readiness."
  }
}

run "a_shared_processor_does_not_spin" {
  assert {
    condition     = strcontains(module.member[1].start_up, "\"keep_awake\":0")
    error_message = "The default type shares its processor."
  }
}

run "a_dedicated_processor_keeps_the_idle_guard" {
  variables {
    machine_type = "e2-standard-2"
  }
  assert {
    condition     = !strcontains(module.member[1].start_up, "keep_awake")
    error_message = "The node's default applies."
  }
}

run "the_settings_can_turn_the_idle_guard_on" {
  variables {
    settings = { keep_awake = "1 ms" }
  }
  assert {
    condition     = strcontains(module.member[1].start_up, "\"keep_awake\":\"1 ms\"")
    error_message = "The user's settings take precedence."
  }
}

run "a_place_that_is_left_empty_keeps_the_other_ids" {
  variables {
    regions  = ["us-central1", "", "asia-east1", "us-east1"]
    settings = { raft = { reads = "lease" } }
    clients  = ["192.0.2.0/24"]
  }
  assert {
    condition     = strcontains(module.member[4].start_up, "{\"1\":\"10.77.1.10\",\"3\":\"10.77.3.10\",\"4\":\"10.77.4.10\"}")
    error_message = "The newcomer knows who is to vote."
  }
  assert {
    condition     = strcontains(module.member[4].start_up, "{\"profile\":\"wan\",\"reads\":\"lease\"}")
    error_message = "Settings stand beside the profile."
  }
  assert {
    condition     = output.balancer == null
    error_message = "The balancer would let everybody in."
  }
}

run "an_even_number_is_refused" {
  command = plan
  variables {
    regions = ["us-central1", "asia-east1"]
  }
  expect_failures = [var.regions]
}

run "the_balancer_serves_the_calendar" {
  variables {
    services = ["store", "calendar"]
    regions  = ["us-central1", "", "asia-east1", "us-east1"]
  }
  assert {
    condition     = output.calendar == "https://203.0.113.100:8700"
    error_message = "The dashboard links to the same host, at the calendar's own port."
  }
  assert {
    condition     = strcontains(module.member[1].start_up, "\"advertise\":\"https://203.0.113.100:443\"")
    error_message = "No answer may send a client to an internal address."
  }
}

run "destroying_needs_no_package" {
  variables {
    running = false
    package = "gone.deb"
  }
  assert {
    condition     = length(google_storage_bucket_object.package) == 0
    error_message = "The plan of destroy.sh uploads nothing."
  }
}
