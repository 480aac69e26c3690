"""Clients that the tests of python-nomad take as arguments."""

import time

import nomad
import pytest
import tests.common as common


def client(**options):
    return nomad.Nomad(host=common.IP, port=common.NOMAD_PORT, token=common.NOMAD_TOKEN, **options)


@pytest.fixture
def nomad_setup():
    return client()


@pytest.fixture
def nomad_setup_with_namespace():
    return client(namespace=common.NOMAD_NAMESPACE)


@pytest.fixture(autouse=True)
def wait_for_replacement(request):
    """The tests of signals take any running allocation, even one that an earlier test has just stopped."""
    if not request.node.name.startswith("test_signal_allocation"):
        return
    deadline = time.monotonic() + 120
    while True:
        allocations = client().allocations.get_allocations()
        if {each["DesiredStatus"] for each in allocations if each["ClientStatus"] == "running"} == {"run"}:
            return
        assert time.monotonic() < deadline, allocations
        time.sleep(0.1)
