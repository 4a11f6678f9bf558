"""Shares test files among parallel pytest runs: each run claims the next file that is unclaimed.

    pytest --turns FOLDER FILE...       # FOLDER is empty at first, and the same for all
"""

import itertools
import pathlib


def pytest_addoption(parser):
    parser.addoption("--turns", type=pathlib.Path)


def claim(turns, file):
    try:
        (turns / f"{file.parent.name}-{file.name}").touch(exist_ok=False)
    except FileExistsError:
        return False
    return True


def pytest_runtestloop(session):
    turns = session.config.getoption("turns")
    if not turns or session.testsfailed or session.config.option.collectonly:
        return None  # use pytest's own loop, which also reports collection errors
    files = {}
    for item in session.items:
        files.setdefault(item.path, []).append(item)
    for file, items in files.items():
        if claim(turns, file):
            # A file's last test has no next item, so pytest tears down all the file's fixtures.
            for item, next_item in itertools.zip_longest(items, items[1:]):
                item.config.hook.pytest_runtest_protocol(item=item, nextitem=next_item)
    return True
