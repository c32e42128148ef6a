"""Runs or skips the cases of a script, and waits for what they expect."""
import shutil
import sys
import time
from typing import Any, Callable, NoReturn, TypeVar

Value = TypeVar("Value")
SKIPPED = 77  # CTest's SKIP_RETURN_CODE


def skip(reason: str) -> NoReturn:
    print(f"skipped: {reason}")
    sys.exit(SKIPPED)


def need(*programs: str) -> None:
    """Skips the script unless the programs are in the PATH."""
    if missing := [name for name in programs if not shutil.which(name)]:
        skip(f"the PATH lacks {', '.join(missing)}")


def run_cases(*tests: Callable[[], None]) -> None:
    for test in tests:
        print("#", test.__name__, flush=True)
        test()


def case(*programs: str) -> Callable[[Callable[[], None]], None]:
    """Runs the decorated function at once, if the programs are in the PATH."""
    if missing := [name for name in programs if not shutil.which(name)]:
        return lambda test: print("#", test.__name__, "skipped: the PATH lacks", *missing, flush=True)
    return run_cases


def poll(read: Callable[[], Value], seconds: float, pause: float = 0.2) -> Value:
    """Returns the first true value, or the last false one when the time is up."""
    end = time.monotonic() + seconds
    while not (value := read()) and time.monotonic() < end:
        time.sleep(pause)
    return value


def wait_for(read: Callable[[], Any], expected: Any) -> None:
    """An OSError counts as another value, because an agent may not listen or have a leader yet."""
    seen: Any = None

    def is_expected() -> bool:
        nonlocal seen
        try:
            seen = read()
        except OSError as error:
            seen = error
        return bool(seen == expected)
    assert poll(is_expected, 120), f"expected {expected}, but saw {seen}"
