mock_data "aws_ec2_instance_type_offerings" {
  defaults = { locations = ["zone-b", "zone-a", "us-east-2-mci-1a", "us-east-2-msp-1a"] }
}

mock_resource "aws_eip" {
  defaults = { public_ip = "203.0.113.1" }
}

mock_resource "aws_ebs_volume" {
  defaults = { id = "vol-0123" }
}

mock_resource "aws_s3_bucket" {
  defaults = { id = "lockstep-1" }
}

mock_resource "aws_secretsmanager_secret" {
  defaults = { arn = "arn:aws:secretsmanager:us-east-2:123456789012:secret:lockstep-1" }
}
