# shellcheck shell=bash disable=SC2154  # root, toolchain and build_env come from tools/setup.sh, which sources this
# The tools that are newer than Debian 12's. Where the system lacks one, it comes from conda-forge into build/toolchain.

readonly gcc_version=16 cmake_version=4.4 node_version=26

version_of() {
  "${build_env[@]}" "$1" --version 2>/dev/null | head -n 1 | grep -oE '[0-9]+\.[0-9]+\.[0-9]+' | tail -n 1
}

# has_version PROGRAM VERSION: whether the program has this version or a later one.
has_version() { printf '%s\n' "$2" "$(version_of "$1")" | sort -CV; }

# install_tool PROGRAM VERSION PACKAGE: installs the package in a folder of its own, so that the libraries of one tool
# never reach another.
install_tool() {
  local found
  if ! "${build_env[@]}" micromamba --version &>/dev/null; then
    found=$(version_of "$1")
    complain "this needs $1 $2 or later, but found ${found:-none}"
    complain "put it into /usr/local/bin, or install micromamba (https://mamba.readthedocs.io) and repeat the command"
    exit 70
  fi
  local create=(micromamba create --yes --no-rc --override-channels --channel conda-forge --prefix "$toolchain/$1"
    "$3=$2")
  rm -rf -- "${toolchain:?}/$1"
  mkdir -p -- "$toolchain/bin" || exit 70
  run_step plain "installing $1 $2" toolchain "${build_env[@]}" "${create[@]}" ||
    failed "installing $1 $2" toolchain "${create[*]@Q}"
}

# link_tools FOLDER PROGRAM…
link_tools() {
  local program
  for program in "${@:2}"; do ln -sf -- "../$1/bin/$program" "$toolchain/bin/$program" || exit 70; done
}

# conda-forge's GCC has a C library of its own. This makes it use Debian's headers and libraries, and only its own
# runtime.
adapt_gcc() {
  local prefix=$toolchain/g++ machine program
  machine=$(uname -m)
  local tools=$prefix/bin/$machine-conda-linux-gnu runtime=$prefix/runtime specs=$prefix/debian.specs
  mkdir -- "$runtime" && ln -s -- "$prefix"/lib/lib{stdc++,gcc_s,atomic,*san}.so.? "$runtime" || return
  rm -f -- "$prefix"/lib/gcc/*/*/specs
  printf '*multilib:\n.:../lib:%s-linux-gnu ;\n\n*link:\n+ %%{!static*:-rpath %s}\n\n' "$machine" "${runtime// /\\ }" \
    >"$specs" || return
  ln -sf -- "$tools-gcov" "$toolchain/bin/gcov" || return
  for program in cc gcc c++ g++; do
    printf '#!/usr/bin/env bash\nexec %q --sysroot=/ -specs=%q "$@"\n' "$tools-$program" "$specs" \
      >"$prefix/wrapper" && install -- "$prefix/wrapper" "$toolchain/bin/$program" || return
  done
}

install_compilers() {
  local platform
  if ! has_version g++ "$gcc_version"; then
    platform=linux-$(uname -m)
    install_tool g++ "$gcc_version" "gxx_impl_${platform/x86_64/64}"
    adapt_gcc || { complain "cannot prepare $toolchain/g++; delete $toolchain, and repeat the command" && exit 70; }
  fi
  if ! has_version cmake "$cmake_version"; then
    install_tool cmake "$cmake_version" cmake
    link_tools cmake ctest cmake
  fi
}

install_node() {
  has_version node "$node_version" && return
  install_tool node "$node_version" nodejs
  link_tools node npm node
}
