#!/bin/sh
# Runs Maven on JDK 25, and first downloads whichever of the two is missing. See .mvn/bootstrap.sh.
exec "$(dirname "$0")/bin/lynse" --maven "$@"
