// Delays each fsync by 400 ms while the file that SLOW_FSYNC_FILE names exists. Load it with LD_PRELOAD.
#define _GNU_SOURCE
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static void delay(void) {
    const char *file = getenv("SLOW_FSYNC_FILE");
    if (file != nullptr && access(file, F_OK) == 0) usleep(400 * 1000);
}

int fsync(int descriptor) {
    delay();
    return syscall(SYS_fsync, descriptor);
}

int fdatasync(int descriptor) {
    delay();
    return syscall(SYS_fdatasync, descriptor);
}
