"""The first pages that a user follows work as written. `./dev docs` runs the others (all_pages.py)."""

import pytest

from tests.cluster.docs.pages import as_typed, cluster, given, moldau_arguments, parse, run, steps_of, waiting_for
from tests.harness.command import OK, moldau
from tests.harness.paths import ROOT


def test_the_readme_and_then_an_example(tmp_path):
    # Records that the reader has already sent to its topic must not stop the example.
    run([*cluster(), *steps_of("README.md"), *given("grep -qx hello ~/output"),
         *given("echo hello | moldau produce orders", "cd examples/kafka"),
         *steps_of("examples/kafka/services.py"),
         *waiting_for("""printed '{"item": "tea"}'""", "printed 'skipped orders-'")], tmp_path)


def test_grpc(tmp_path):
    run(as_typed("docs/grpc.md"), tmp_path)


def test_apply(tmp_path):
    run(as_typed("docs/apply.md"), tmp_path)


def test_the_index_of_decisions_has_every_record():
    index = (ROOT / "docs/decisions/README.md").read_text(encoding="utf-8")
    assert [path.name for path in ROOT.glob("docs/decisions/[0-9]*.md") if f"({path.name})" not in index] == []


def test_the_commands_of_all_pages_parse():
    """Includes the commands that need other machines, but not those with placeholders or bracketed choices."""
    pages = [path.relative_to(ROOT) for pattern in ("*.md", "docs/*.md", "docs/runbooks/*.md", "examples/kafka/*.py")
             for path in sorted(ROOT.glob(pattern))]
    commands = {tuple(arguments): step.place for page in pages for step in steps_of(str(page))
                for arguments in moldau_arguments(step.text)
                if not any(word in ("ID", "N") or word.startswith(("$", "[")) for word in arguments)}
    assert len(commands) > 100
    results = {place: moldau("__parse", *arguments) for arguments, place in commands.items()}
    assert not {place: result.err for place, result in results.items() if result.code != OK}


PAGE = """
Text.

    $ echo one \\
        two
    one two

<!-- not run: a reason -->

    moldau a

    moldau b

Settings:

    key=value

<!-- set-up -->

```sh
for id in 0 1; do
    echo $id
done
```
"""


def test_steps_are_extracted_from_a_page():
    assert list(parse(PAGE, "page")) == [
        ("page:4", "echo one \\\n    two", True, False), ("page:10", "moldau a", False, False),
        ("page:12", "moldau b", False, False), ("page:21", "for id in 0 1; do\n    echo $id\ndone", True, True)]
    assert moldau_arguments("A=1 ./moldau consume a -f '' | moldau produce b >moldau  # c") == [
        ["consume", "a", "-f", ""], ["produce", "b"]]


@pytest.mark.parametrize("command", ["false | true", "true  # exit code 3", "true  # until Ctrl-C"])
def test_a_wrong_command_is_found(tmp_path, command):
    with pytest.raises(AssertionError, match="FAILED the set-up"):
        run(given(command), tmp_path)
