"""The machinery behind the public modules. Its names may change in any release."""
