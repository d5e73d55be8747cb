#!/bin/sh
# The entry point of the service images. Sizes the heap as bin/lynse does, and replaces itself with the JVM.
set -euf

system=Linux
. ./memory.sh

# The JVM reads these variables first, so a size on the command line would override them.
user_options=" ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${_JAVA_OPTIONS:-}"
memory=$(memory_mb)
configure_malloc "$memory"
heap=$(heap_mb "$memory" "$user_options")
case $user_options in
  *-Xmx* | *-XX:MaxHeapSize=* | *-XX:MaxRAM* | *[[:space:]]@* | *-XX:VMOptionsFile=*) options='' ;;
  # Unlike -Xmx, a percentage yields to a larger initial heap.
  *-Xm[ns]* | *HeapSize=* | *-XX:*RAM*) options=-XX:MaxRAMPercentage=$(((heap * 100 + memory - 1) / memory)) ;;
  *) options="-Xmx${heap}m $(growth_options "$heap" "$user_options")" ;;
esac
options="$options $(young_options "$user_options")"
# shellcheck disable=SC2086 # several options in one variable
set -- java @jvm.options $options -jar app.jar "$@"

# The shell drops variables with names such as lynse.graph-memory, which Spring reads.
IFS='
'
# shellcheck disable=SC2046 # one variable per line
exec env $(tr '\n\000' ' \n' </proc/$$/environ | grep -E '^[[:alnum:]_]+[.-][[:alnum:]_.-]*=' || true) "$@"
