name: Set up
description: Installs what the scripts in .ci cannot install themselves.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
    - uses: actions/setup-python@v6
      with:
        python-version-file: .python-version
    # The scripts install MinIO, SeaweedFS and actionlint with micromamba.
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    # The scripts run as root, and the checkout belongs to the runner's user.
    - shell: bash
      run: $(command -v sudo) git config --system --add safe.directory '*'
