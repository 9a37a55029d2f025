# Runs the scenarios and a short campaign for each change, and a long campaign every night. The cache keeps the corpus,
# so each campaign replays the earlier findings and continues where the last one ended.
name: Lockstep
on:
  push:
  pull_request:
  workflow_dispatch:
  schedule:
    - cron: "17 2 * * *"
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    env:
      MINUTES: ${{ github.event_name == 'schedule' && 30 || 1 }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with:
          python-version: "3.12"
      - name: Install Lockstep
        env:
          # Lockstep is not on PyPI. Write the URL of a wheel here, or its path in this repository. Do not use a
          # repository variable, because pull requests from forks do not get those.
          LOCKSTEP_PACKAGE: ""
        run: |
          if [ -z "$LOCKSTEP_PACKAGE" ]; then
            echo "::error::In .github/workflows/lockstep.yml, set LOCKSTEP_PACKAGE to the URL or path of a wheel."
            exit 1
          fi
          python -m pip install "$LOCKSTEP_PACKAGE"
      - uses: actions/cache/restore@v5
        with:
          path: corpus
          key: lockstep-corpus-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: lockstep-corpus-
      # STEPS OF THE LANGUAGE
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: corpus
          key: lockstep-corpus-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: lockstep-results
          path: results
