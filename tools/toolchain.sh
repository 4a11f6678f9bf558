# Sourced by tools/setup.sh: the compilers and interpreters, of which Debian's are too old.
# A tool on PATH is used if it is new enough. Otherwise it is installed into $toolchain, which comes first on PATH.

toolchain=${XDG_CACHE_HOME:-$HOME/.cache}/moldau/toolchain
python=python$(<.python-version)

# has_version COMMAND MINIMUM
has_version() {
    local found
    found=$("$1" --version 2>/dev/null | grep -oE '[ v][0-9]+(\.[0-9]+)*( |$)' | tr -d ' v' | sed -n 1p) || return 1
    printf '%s\n' "$2" "$found" | sort --check=quiet --version-sort
}

# from_conda NAME ARGUMENT...: a new environment in $toolchain/NAME.
from_conda() {
    rm -rf "${toolchain:?}/$1"
    micromamba create --yes --quiet --override-channels --channel conda-forge --prefix "$toolchain/$1" "${@:2}" >&2
}

# install_conda_tool PACKAGE VERSION COMMAND...
install_conda_tool() {
    local command
    from_conda "$1" "$1=$2"
    for command in "${@:3}"; do ln -sf "$toolchain/$1/bin/$command" "$toolchain/bin"; done
}

# This GCC compiles for the headers and libraries of the system. It gets no dependencies, which would hide those.
install_gcc() {
    local platform=linux-64 triplet target command
    [[ $(uname -m) == x86_64 ]] || platform=linux-$(uname -m)
    triplet=$(uname -m)-linux-gnu target=$(uname -m)-conda-linux-gnu
    from_conda gcc --no-deps {gcc_impl,gxx_impl,libgcc-devel,libstdcxx-devel}"_$platform=$1" {libgcc,libstdcxx}"=$1"
    from_conda binutils "binutils_impl_$platform"
    ln -s "$toolchain/binutils/$target" "$toolchain/gcc"
    for command in cc c++ gcc g++; do
        printf '#!/bin/sh\nexec "%s" --sysroot=/ -idirafter /usr/include/%s -B/usr/lib/%s "$@"\n' \
            "$toolchain/gcc/bin/$target-$command" "$triplet" "$triplet" >"$toolchain/bin/$command"
        chmod +x "$toolchain/bin/$command"
    done
}

# CMake searches its own prefix for libraries, and must not find those that it has come with.
install_cmake() {
    install_conda_tool cmake "$1" cmake cpack ctest
    rm -rf "$toolchain"/cmake/{include,lib/{cmake,pkgconfig,*.a,*.so}}
}

install_maven() {
    local release=3.10.3 archive=$toolchain/maven.tar.gz
    local sum=7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee
    sum+=64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff
    curl --fail --silent --show-error --output "$archive" \
        "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$release/apache-maven-$release-bin.tar.gz"
    sha512sum --check --quiet <<<"$sum $archive"
    tar -C "$toolchain" -xf "$archive"
    ln -sf "$toolchain/apache-maven-$release/bin/mvn" "$toolchain/bin"
}

# require COMMAND VERSION INSTALLER...
require() {
    if has_version "$1" "$2"; then return; fi
    if [[ $3 != install_maven ]] && ! command -v micromamba >/dev/null; then
        printf './dev: %s %s or later is not on PATH.\n' "$1" "$2" >&2
        printf 'Install it, or install micromamba, with which ./dev gets it from conda-forge (docs/building.md).\n' >&2
        exit 1
    fi
    step "installing $1 $2 into $toolchain" >&2
    mkdir -p "$toolchain/bin"
    "${@:3}"
    hash -r
}

# The environment in which the tests and tools run. It becomes the python3 on PATH.
python_environment() {
    require "$python" "${python#python}" install_conda_tool python "${python#python}" "$python"
    "$python" -B -m tools.environment build/python tools/requirements.txt
    [[ $PATH == "$PWD/build/python/bin:"* ]] || export PATH=$PWD/build/python/bin:$PATH
}

# setup_toolchain GROUP...
setup_toolchain() {
    [[ :$PATH: == *":$toolchain/bin:"* ]] || export PATH=$toolchain/bin:$PATH
    if [[ " $* " == *" build "* ]]; then
        require c++ 16 install_gcc 16
        require cmake 4.4 install_cmake 4.4
    fi
    if [[ " $* " == *" test "* ]]; then
        require java 25 install_conda_tool openjdk 25 java javac keytool
        require mvn 3.10 install_maven
        require node 26 install_conda_tool nodejs 26 node npm
    fi
    if [[ " $* " =~ \ (test|lint|release)\  ]]; then python_environment; fi
}
