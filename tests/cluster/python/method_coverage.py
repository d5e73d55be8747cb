"""Records which public methods and properties of the client the checks call."""

import inspect
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from types import CodeType, FrameType

from lynse import VectorDBClient
from lynse.api.http_api.client_api import Collection, HTTPClient
from lynse.execution_layer.session import DataInsertionSession


def public_methods() -> dict[CodeType, str]:
    methods = {}
    for owner in (VectorDBClient, HTTPClient, Collection, DataInsertionSession):
        for name, member in inspect.getmembers(owner):
            function = member.fget if isinstance(member, property) else member
            if inspect.isfunction(function) and not name.startswith("_"):
                methods[inspect.unwrap(function).__code__] = f"{owner.__name__}.{name}"
    return methods


@contextmanager
def uncalled_methods() -> Iterator[dict[CodeType, str]]:
    """Yields the public methods, and removes each one when it is called from outside the client."""
    remaining = public_methods()

    def record(frame: FrameType, event: str, _argument: object) -> None:
        if event == "call" and frame.f_code in remaining and frame.f_back:
            package = frame.f_back.f_globals["__name__"].partition(".")[0]
            if package != "lynse":
                del remaining[frame.f_code]

    sys.setprofile(record)
    try:
        yield remaining
    finally:
        sys.setprofile(None)
