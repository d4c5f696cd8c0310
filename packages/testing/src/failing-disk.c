/**
 * Preloaded into a server: its disk fails while the file FAILING_DISK exists. The file describes the fault:
 *
 *   hang                         flushes wait until the fault ends
 *   slow 100                     flushes take 100 times as long
 *   refuse data.mdb 5 head 1 0   writes to a store fail: the fields of DiskRefusal in failing-disk.ts
 *
 * A write to a file opened with O_DSYNC counts as a flush.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#define VARIABLE "FAILING_DISK"
#define FAULT_BYTES 128
#define POLL_US 10000
/*
 * Bounds on the measured flush time that a slowdown multiplies: a flush in memory takes no time, and a preempted one
 * far too much.
 */
#define FLUSH_US_MIN 1000
#define FLUSH_US_MAX 10000

struct plan {
  int error, is_skipped, slowdown;
  long long started_us;
};

static long long now_us(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000LL + now.tv_nsec / 1000;
}

/* Reads the control file into `fault`, and returns whether a fault is set. */
static int read_fault(char *fault) {
  const char *path = getenv(VARIABLE);
  int fd = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
  ssize_t length = fd < 0 ? 0 : read(fd, fault, FAULT_BYTES - 1);
  if (fd >= 0) close(fd);
  fault[length > 0 ? length : 0] = 0;
  return length > 0;
}

/*
 * Returns the part of an LMDB file at an offset: "head" for the two meta pages, which LMDB alternates between, or
 * "pages".
 */
static const char *part_at(off64_t at) { return at < 2 * sysconf(_SC_PAGESIZE) ? "head" : "pages"; }

/*
 * Returns whether a fault applies to the file `fd`. For LMDB's data.mdb, the part being written must match too
 * (`is_part`). For the store's other files, any write matches.
 */
static int matches(int fd, const char *file, int is_part) {
  char name[4096] = "", link[64];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  if (readlink(link, name, sizeof name - 1) <= 0) return 0;
  return strstr(name, "/log/") && strstr(name, file) && (is_part || !strstr(name, "/data.mdb"));
}

static struct plan begin(int fd, const char *part) {
  struct plan plan = {0};
  char fault[FAULT_BYTES], file[16], wanted[16];
  int before = errno, error, is_once, is_kept;
  if (read_fault(fault)) {
    int flags = fcntl(fd, F_GETFL);
    int is_flush = flags >= 0 && (strcmp(part, "flush") == 0 || (flags & O_DSYNC));
    for (; is_flush && strcmp(fault, "hang") == 0; read_fault(fault)) usleep(POLL_US);
    if (is_flush && sscanf(fault, "slow %d", &plan.slowdown) == 1) plan.started_us = now_us();
    if (sscanf(fault, "refuse %15s %d %15s %d %d", file, &error, wanted, &is_once, &is_kept) == 5 &&
        matches(fd, file, strcmp(wanted, part) == 0)) {
      if (is_once) unlink(getenv(VARIABLE));
      plan.error = error;
      plan.is_skipped = !(is_kept && is_flush);
    }
  }
  errno = before;
  return plan;
}

static ssize_t finish(struct plan plan, ssize_t result) {
  int error = plan.error ? plan.error : errno;
  if (plan.slowdown) {
    long long took_us = now_us() - plan.started_us;
    if (took_us < FLUSH_US_MIN) took_us = FLUSH_US_MIN;
    if (took_us > FLUSH_US_MAX) took_us = FLUSH_US_MAX;
    while (now_us() < plan.started_us + plan.slowdown * took_us) usleep(POLL_US);
  }
  errno = error;
  return plan.error ? -1 : result;
}

#define INTERCEPT(name, part, ...) \
  static __typeof__(name) *next; \
  if (!next) next = dlsym(RTLD_NEXT, #name); \
  struct plan plan = begin(fd, part); \
  return finish(plan, plan.is_skipped ? -1 : next(__VA_ARGS__));

ssize_t pwrite64(int fd, const void *data, size_t length, off64_t at) {
  INTERCEPT(pwrite64, part_at(at), fd, data, length, at)
}

ssize_t pwrite(int fd, const void *data, size_t length, off_t at) { return pwrite64(fd, data, length, at); }

ssize_t pwritev64(int fd, const struct iovec *pieces, int count, off64_t at) {
  INTERCEPT(pwritev64, part_at(at), fd, pieces, count, at)
}

ssize_t pwritev(int fd, const struct iovec *pieces, int count, off_t at) {
  return pwritev64(fd, pieces, count, at);
}

ssize_t writev(int fd, const struct iovec *pieces, int count) { INTERCEPT(writev, "pages", fd, pieces, count) }

int fdatasync(int fd) { INTERCEPT(fdatasync, "flush", fd) }

int fsync(int fd) { INTERCEPT(fsync, "flush", fd) }
