"""Loads Lockstep's pytest plugin, unless pip has registered it. pytest.ini says what the plugin runs."""

from typing import Any


def pytest_addoption(pluginmanager: Any) -> None:
    pluginmanager.import_plugin("lockstep.pytest_plugin")
