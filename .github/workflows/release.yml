# Builds and checks the files of a release when a version tag is pushed. CONTRIBUTING.md has the steps.
name: Release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:  # builds and checks, but publishes nothing
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    container:
      image: debian:12
      options: --init --privileged  # the check needs namespaces and mounts
    steps:
      - run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates git iproute2 mmdebstrap python3 \
            valgrind xz-utils
      - uses: actions/checkout@v5
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - name: Compare the tag with the version
        if: github.ref_type == 'tag'
        run: |
          if ! grep -qF "project(lockstep VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt; then
            echo "::error::CMakeLists.txt has another version than the tag $GITHUB_REF_NAME."
            exit 1
          fi
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: ./lockstep wheel --out dist
      - name: Build the Debian simulator, for comparison
        run: ./lockstep --version
      - run: tests/release/check.py dist build/lockstep
      - run: cd dist && sha256sum -- * >../SHA256SUMS && mv ../SHA256SUMS .
      - uses: actions/upload-artifact@v6
        with:
          name: dist
          path: dist
  attach:
    if: github.event_name == 'push'
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: dist
          path: dist
      - env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          gh release view "$GITHUB_REF_NAME" || gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes
          gh release upload "$GITHUB_REF_NAME" --clobber dist/*
  pypi:
    if: vars.PUBLISH_TO_PYPI == 'true'
    needs: attach
    runs-on: ubuntu-latest
    environment: pypi
    permissions:
      id-token: write  # trusted publishing needs no stored token
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: dist
          path: files
      - run: mkdir dist && mv files/*.whl dist
      - uses: pypa/gh-action-pypi-publish@release/v1
