// Preloaded into usher for what a test cannot change on the real machine.
//
//   TEST_UNSYNCHRONISED  set: the kernel reports no time service. Otherwise it reports one.
//   TEST_SYNC_MS         how much longer each fdatasync takes
//   TEST_CLOCK_FILE      the wall clock is ahead by one second for each byte of this file
#define _GNU_SOURCE
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/timex.h>
#include <time.h>
#include <unistd.h>

int adjtimex(struct timex *state) {
    state->time.tv_sec = time(NULL);
    state->maxerror = getenv("TEST_UNSYNCHRONISED") ? 16000000 : 1000;
    return TIME_OK;
}

int fdatasync(int file) {
    const char *ms = getenv("TEST_SYNC_MS");
    if (ms) usleep(atoi(ms) * 1000);
    return syscall(SYS_fdatasync, file);
}

int clock_gettime(clockid_t clock, struct timespec *now) {
    int result = syscall(SYS_clock_gettime, clock, now);
    const char *path = clock == CLOCK_REALTIME ? getenv("TEST_CLOCK_FILE") : NULL;
    struct stat file;
    if (path && stat(path, &file) == 0) now->tv_sec += file.st_size;
    return result;
}
