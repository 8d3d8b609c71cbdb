/*
 * An LD_PRELOAD library that intercepts a node's fsync and fdatasync calls. The file $UITTO_SYNC_FAULTS selects the fault:
 * "fail" fails each call with EIO, and "delay N" delays it by N milliseconds. Without the file, calls are unaffected.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

typedef int (*sync_function)(int);

/* Applies the selected fault. Returns 0 if the call should proceed, or the errno to fail it with. */
static int inject_fault(void) {
    const char *name = getenv("UITTO_SYNC_FAULTS");
    int control = name == NULL ? -1 : open(name, O_RDONLY | O_CLOEXEC);
    if (control < 0) {
        return 0;
    }
    char text[32];
    ssize_t length = read(control, text, sizeof text - 1);
    close(control);
    text[length < 0 ? 0 : length] = '\0';
    if (strcmp(text, "fail") == 0) {
        return EIO;
    }
    if (strncmp(text, "delay ", 6) == 0) {
        long millis = strtol(text + 6, NULL, 10);
        struct timespec wait = {millis / 1000, millis % 1000 * 1000000};
        while (nanosleep(&wait, &wait) != 0 && errno == EINTR) {
        }
    }
    return 0;
}

static int intercept_sync(int fd, const char *name) {
    int error = inject_fault();
    if (error != 0) {
        errno = error;
        return -1;
    }
    sync_function next = (sync_function) dlsym(RTLD_NEXT, name);
    return next(fd);
}

int fsync(int fd) {
    return intercept_sync(fd, "fsync");
}

int fdatasync(int fd) {
    return intercept_sync(fd, "fdatasync");
}
