name: Keep logs
description: Uploads the test reports, screenshots and server logs of a failed job.
inputs:
  name:
    description: The name of the artifact, which must be unique within the run.
    required: true
runs:
  using: composite
  steps:
    # Data directories are private, so only root can search them.
    - shell: bash
      run: |
        $(command -v sudo) bash -c 'find . -path "*/target/*" -type f \
          \( -path "*-reports/*.txt" -o -path "*/screenshots/*" -o -name "*.log" -o -name samples.csv \) -print0 |
          tar --null --files-from - -czf logs.tar.gz'
    - uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.name }}
        path: logs.tar.gz
        retention-days: 14
