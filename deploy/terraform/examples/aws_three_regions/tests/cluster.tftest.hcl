mock_provider "aws" {
  source = "./tests/mocks"
}

variables {
  package = "main.tf"
}

run "three_members" {
  assert {
    condition     = [for address in aws_eip.member : address.region] == ["us-east-2", "eu-west-1", "ap-northeast-1"]
    error_message = "Each member stands in its region."
  }
  assert {
    condition     = alltrue([for member in module.member : strcontains(yamldecode(member.start_up).bootcmd[0][4], "\"profile\":\"wan\"")])
    error_message = "Between continents the default times would elect without end."
  }
  assert {
    condition     = strcontains(module.member[1].start_up, "nvme-Amazon_Elastic_Block_Store_vol0123")
    error_message = "The disk is found by its id, since the numbers of NVMe devices change."
  }
  assert {
    condition     = length(module.member[1].start_up) < 16384
    error_message = "AWS takes 16 KiB of user data."
  }
}

run "a_shared_processor_does_not_spin" {
  assert {
    condition     = strcontains(yamldecode(module.member[1].start_up).bootcmd[0][4], "\"keep_awake\":0")
    error_message = "The default type shares its processor."
  }
}

run "a_dedicated_processor_keeps_the_idle_guard" {
  variables {
    machine_type = "m6i.large"
  }
  assert {
    condition     = !strcontains(yamldecode(module.member[1].start_up).bootcmd[0][4], "keep_awake")
    error_message = "The node's default applies."
  }
}

run "the_settings_can_turn_the_idle_guard_on" {
  variables {
    settings = { keep_awake = "1 ms" }
  }
  assert {
    condition     = strcontains(yamldecode(module.member[1].start_up).bootcmd[0][4], "\"keep_awake\":\"1 ms\"")
    error_message = "The user's settings take precedence."
  }
}

run "a_flex_type_does_not_spin" {
  variables {
    machine_type = "c7i-flex.large"
  }
  assert {
    condition     = strcontains(yamldecode(module.member[1].start_up).bootcmd[0][4], "\"keep_awake\":0")
    error_message = "The type for the free plan rations its processor."
  }
}

run "five_members_in_a_region_get_a_warning" {
  command = plan
  variables {
    regions = ["us-east-2", "us-east-2", "us-east-2", "us-east-2", "us-east-2"]
  }
  expect_failures = [check.quota]
}

run "without_machines_the_addresses_stay" {
  variables {
    running = false
  }
  assert {
    condition     = length(output.addresses) == 3
    error_message = "The members' logs name these addresses."
  }
}

run "a_token_in_the_settings_is_refused" {
  command = plan
  module {
    source = "../../modules/start_up"
  }
  variables {
    fetch_package = []
    member        = { id = 1, members = {}, hosts = [], disk = "", fetch_secret = [], settings = { admin = { token = "secret" } } }
  }
  expect_failures = [var.member]
}

run "destroying_needs_no_package" {
  variables {
    running = false
    package = "gone.deb"
  }
  assert {
    condition     = length(aws_s3_object.package) == 0
    error_message = "The plan of destroy.sh uploads nothing."
  }
}
