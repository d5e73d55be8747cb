# Reads the memory of the machine or container, and derives the JVM's memory options from it.
# bin/lynse and docker/start.sh source this file, and provide $system.

cgroup_limit_files() { # prints the files with the memory limits (bytes or "max") of this process's cgroup and its ancestors
  [ -r /proc/self/cgroup ] || return 0
  while IFS=: read -r _ controllers group; do
    case ,$controllers, in
      ,,) mount=/sys/fs/cgroup/ limit_file=memory.max ;; # cgroup v2
      *,memory,*) mount=/sys/fs/cgroup/memory limit_file=memory.limit_in_bytes ;; # cgroup v1
      *) continue ;;
    esac
    # In a container, the path may not exist. The mount's root is then the container's own cgroup.
    while :; do
      [ ! -r "$mount$group/$limit_file" ] || printf '%s\n' "$mount$group/$limit_file"
      case $group in
        */*) group=${group%/*} ;;
        *) break ;;
      esac
    done
  done </proc/self/cgroup
}

smallest_mb() { # prints the smallest number of bytes on stdin in MiB, or 0 if there is none
  # cgroup v1 reports "no limit" as a number near 2^63. The awk of BusyBox may lack the operator ^.
  awk '/^[0-9]+$/ && $1 < 1e18 && (!count++ || $1 < least) { least = $1 } END { printf "%d\n", least / 1048576 }'
}

meminfo_bytes() { awk -v key="$1:" '$1 == key { printf "%.0f\n", $2 * 1024 }' /proc/meminfo || true; }

memory_mb() { # prints the smaller of physical memory and the cgroup limit in MiB, or 0 if neither is known
  if [ "$system" = Linux ]; then
    meminfo_bytes MemTotal
    cgroup_limit_files | while IFS= read -r file; do cat "$file"; done
  else
    PATH=$PATH:/usr/sbin sysctl -n hw.memsize || true
  fi 2>/dev/null | smallest_mb
}

available_mb() { # prints the MiB that new processes can use before the machine or a cgroup runs out of memory
  [ "$system" = Linux ] || { memory_mb && return; } # macOS swaps instead of killing a process
  {
    meminfo_bytes MemAvailable
    cgroup_limit_files | while IFS= read -r file; do
      cat "$file" "${file%/*}/memory.stat" | awk '
        NR == 1 { limit = $1 }
        $1 ~ /^(anon|shmem|total_rss|total_shmem)$/ { used += $2 } # the kernel can reclaim the page cache
        END { if (limit != "max") printf "%.0f\n", (limit > used ? limit - used : 0) }'
    done
  } 2>/dev/null | smallest_mb
}

# The sizing rule of the launcher, the images and the chart. The heap gets a quarter of the memory, because graphs, requests
# and the page cache need the rest. The heap is at least a floor, or the memory minus 512 MiB if that is less. The floor is
# 512 MiB, unless the chart sets -Dlynse.heap-floor-mb. Above 31 GB the JVM cannot use compressed pointers.
heap_mb() { # MEMORY_MB USER_OPTIONS: unknown memory is 0, and gets the floor
  floor=512
  case $2 in
    *-Dlynse.heap-floor-mb=[1-9]*) floor=${2##*-Dlynse.heap-floor-mb=} && floor=${floor%%[!0-9]*} ;;
  esac
  [ "$1" = 0 ] || [ "$floor" -le $(($1 - 512)) ] || floor=$(($1 - 512))
  size=$(($1 / 4))
  [ "$size" -ge "$floor" ] || size=$floor
  [ "$size" -le 30720 ] || size=30720
  echo "$size"
}

# Keeps the heap near the size of its live data. G1 grows the heap when pauses exceed a share of the time, and it lowers
# that share in proportion to the maximum heap. GCTimeRatio compensates, so a large limit does not cause a large heap.
# A pause stops every core, so it may cost at most the time of one core. The JVM's default ratio, 12, is the maximum.
growth_options() { # HEAP_MB USER_OPTIONS
  case $2 in
    *-Xm[nsx]* | *-XX:*RAM* | *HeapSize=* | *HeapFreeRatio=* | *GCTimeRatio=* | *-XX:+Use*GC*) return 0 ;; # these could conflict
    *[[:space:]]@* | *VMOptionsFile=*) return 0 ;;
  esac
  cores=$(getconf _NPROCESSORS_ONLN 2>/dev/null) || cores=1
  time_ratio=$((6144 / $1))
  [ "$time_ratio" -ge $((cores - 1)) ] || time_ratio=$((cores - 1))
  [ "$time_ratio" -le 12 ] || time_ratio=12
  [ "$time_ratio" -ge 1 ] || time_ratio=1
  initial=$(($1 < 64 ? $1 : 64))
  printf '%s ' "-XX:MinHeapSize=${initial}m" "-XX:InitialHeapSize=${initial}m" -XX:MinHeapFreeRatio=35 -XX:MaxHeapFreeRatio=50 \
    "-XX:GCTimeRatio=$time_ratio"
}

# G1 starts a marking cycle when the old generation exceeds 85% of the heap minus the young generation, which can take 60%. A cycle
# would then follow every second collection, even if no object was promoted. A smaller young generation prevents that. A fixed
# threshold would too, but it starts too late on a full heap, which causes full collections.
young_options() { # USER_OPTIONS
  case $1 in
    *-Xmn* | *NewSize* | *NewRatio=*) ;;
    *[[:space:]]@* | *VMOptionsFile=*) ;; # the file may set those options
    *) printf '%s ' -XX:+UnlockExperimentalVMOptions -XX:G1MaxNewSizePercent=20 ;;
  esac
}

# After glibc has freed one large block, it keeps freed blocks of up to 32 MiB until the next trim, in each of its arenas.
# The memory plan counts them as free, and a small machine has no room for that. A fixed threshold unmaps them at once.
# Larger machines keep the default, which spares large requests the page faults.
configure_malloc() { # MEMORY_MB: unknown memory is 0
  [ "$1" = 0 ] || [ "$1" -ge 1536 ] || export MALLOC_MMAP_THRESHOLD_="${MALLOC_MMAP_THRESHOLD_:-131072}"
}

# The options of bin/lynse. Direct memory gets an eighth of the memory.
memory_options() { # MEMORY_MB
  user_options=" ${LYNSE_JAVA_OPTS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${_JAVA_OPTIONS:-}"
  heap=$(heap_mb "$1" "$user_options") direct_mb=$(($1 / 8))
  [ "$direct_mb" -ge 2048 ] || direct_mb=2048
  case $user_options in
    *-Xms* | *HeapSize=*) [ "$heap" -ge 512 ] || heap=512 ;; # the JVM does not start with an initial heap above -Xmx
  esac
  case ${LYNSE_JAVA_OPTS:-} in
    *-XX:MaxRAM*) ;; # the JVM ignores MaxRAM and MaxRAMPercentage if -Xmx is set
    *) printf '%s ' "-Xmx${heap}m" ;;
  esac
  growth_options "$heap" "$user_options"
  young_options "$user_options"
  printf '%s\n' "-XX:MaxDirectMemorySize=${direct_mb}m"
}
