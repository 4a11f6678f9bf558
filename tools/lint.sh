#!/usr/bin/env bash
# ./dev lint: formatting (C++, Go), wording, shell scripts and Python. Without --quick also go vet and clang-tidy;
# other options are those of tools/tidy.py.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
failed=0
note() {
    printf '==> [%3ds] %s\n' "$SECONDS" "$*"
}

present() {
    git ls-files --cached --others --exclude-standard -- "$@"
}
# The same without the files that are older than these checks.
checked() {
    present "$@" | grep -vxFf tools/unlinted.txt || true
}

# The older C++ files were formatted from the start, but for these.
mapfile -t sources < <(present '*.h' '*.cc' ':!replication/partition.cc' ':!storage/store/store.h')
note "clang-format on ${#sources[@]} files"
clang-format --dry-run -Werror "${sources[@]}" || failed=1

mapfile -t scripts < <(present '*.sh' '*.bash')
note "shellcheck on dev, .ci/run and ${#scripts[@]} scripts"
shellcheck --shell=bash --external-sources dev .ci/run "${scripts[@]}" || failed=1

note "words that only this project uses"
python3 tests/wording.py || failed=1
python3 -B tests/code_wording.py || failed=1

mapfile -t programs < <(present '*.py')
note "python syntax of ${#programs[@]} files"
python3 - "${programs[@]}" <<'PYTHON' || failed=1
import ast, sys
for path in sys.argv[1:]:
    ast.parse(open(path, encoding="utf-8").read(), path)
PYTHON

mapfile -t programs < <(checked '*.py')
mapfile -t typed < <(checked '*.py' ':!tests' && checked 'tests/harness/*.py' 'tests/runner/*.py' 'tests/soak/*.py')
note "ruff on ${#programs[@]} files, mypy on ${#typed[@]}"
if ((${#programs[@]})); then
    ruff check --quiet --cache-dir build/lint/ruff "${programs[@]}" || failed=1
fi
if ((${#typed[@]})); then
    mypy --strict --allow-untyped-calls --no-site-packages --ignore-missing-imports --follow-imports=silent \
        --cache-dir build/lint/mypy "${typed[@]}" || failed=1
fi

mapfile -t go_files < <(checked '*.go')
note "gofmt on ${#go_files[@]} files"
go_bin=$(python3 -B -c 'from tests.support import registries; print(registries.go_toolchain())')
if ! unformatted=$("$go_bin/gofmt" -d "${go_files[@]}") || [[ -n $unformatted ]]; then
    printf '%s\n' "$unformatted"
    failed=1
fi
if [[ ${1:-} != --quick ]]; then
    note "go vet on tests/clients/go"
    CGO_ENABLED=0 "$go_bin/go" -C tests/clients/go vet ./... || failed=1
    note "clang-tidy"
    python3 -B tools/tidy.py "$@" || failed=1
fi
if ((failed)); then
    note "lint failed"
    exit 1
fi
note "lint passed"
