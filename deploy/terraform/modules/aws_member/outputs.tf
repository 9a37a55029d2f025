output "start_up" {
  description = "The user data of its next machine."
  value       = module.start_up.user_data
}
