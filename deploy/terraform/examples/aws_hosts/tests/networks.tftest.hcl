mock_provider "aws" {
  source = "../aws_three_regions/tests/mocks"
}

variables {
  ssh_key = "ssh-ed25519 AAAA"
}

run "five_machines_share_a_network" {
  variables {
    regions = ["us-east-2", "us-east-2", "us-east-2", "us-east-2", "us-east-2"]
  }
  assert {
    condition     = length(aws_vpc.host) == 1 && length(aws_internet_gateway.host) == 1
    error_message = "A region allows five of each, and the default VPC takes one."
  }
  assert {
    condition     = flatten(regexall("address=(\\S+)", output.hosts)) == [for last in range(10, 15) : "10.77.1.${last}"]
    error_message = "Machines in one region use their private addresses."
  }
  assert {
    condition     = contains(flatten(aws_security_group.host[1].ingress[*].cidr_blocks), "10.77.1.0/24")
    error_message = "The firewall admits the private addresses."
  }
}

run "each_region_has_one_network" {
  variables {
    regions = ["us-east-2", "eu-west-1", "us-east-2", "eu-west-1"]
  }
  assert {
    condition     = [for vpc in aws_vpc.host : vpc.region] == ["us-east-2", "eu-west-1"]
    error_message = "A repeated region gets no further network."
  }
  assert {
    condition     = aws_instance.host[4].subnet_id == aws_subnet.host[2].id && aws_instance.host[4].private_ip == "10.77.2.12"
    error_message = "A machine is in the network of its region."
  }
  assert {
    condition     = !strcontains(output.hosts, "address=10.")
    error_message = "Private addresses do not reach another region."
  }
}

run "six_machines_in_a_region_get_a_warning" {
  command = plan
  variables {
    regions = ["us-east-2", "us-east-2", "us-east-2", "us-east-2", "us-east-2", "us-east-2"]
  }
  expect_failures = [check.quota]
}
