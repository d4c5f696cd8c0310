/**
 * Preloaded into a node: makes database writes fail while the file MENDLOG_CHAOS_DISK exists. The file
 * describes the fault. "data.mdb 5 head once" gives the file, the errno, the part of a commit that fails (its
 * pages, their flush, or the meta page at the head of the file), and whether it fails only once. Only LMDB has
 * parts: any write to another file fails.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

/* LMDB has two meta pages ("head"), and alternates between them. */
static const char *part_at(off64_t at) { return at < 2 * sysconf(_SC_PAGESIZE) ? "head" : "pages"; }

static int is_refused(int fd, const char *part) {
  const char *path = getenv("MENDLOG_CHAOS_DISK");
  if (!path || access(path, F_OK) != 0) return 0;
  int before = errno, number = 0;
  char file[16], wanted[16], times[16], name[4096], link[64];
  FILE *order = fopen(path, "re");
  int fields = order ? fscanf(order, "%15s %d %15s %15s", file, &number, wanted, times) : 0;
  if (order) fclose(order);
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, name, sizeof name - 1);
  errno = before;
  if (fields != 4 || length <= 0) return 0;
  name[length] = 0;
  if (!strstr(name, "/log/") || !strstr(name, file)) return 0;
  if (strstr(name, "/data.mdb") && strcmp(wanted, part) != 0) return 0;
  if (strcmp(times, "once") == 0) unlink(path);
  errno = number;
  return 1;
}

#define NEXT(type, name, ...) \
  static type (*next)(__VA_ARGS__); \
  if (!next) next = dlsym(RTLD_NEXT, name);

ssize_t pwrite64(int fd, const void *data, size_t length, off64_t at) {
  NEXT(ssize_t, "pwrite64", int, const void *, size_t, off64_t)
  return is_refused(fd, part_at(at)) ? -1 : next(fd, data, length, at);
}

ssize_t pwrite(int fd, const void *data, size_t length, off_t at) { return pwrite64(fd, data, length, at); }

ssize_t pwritev64(int fd, const struct iovec *pieces, int count, off64_t at) {
  NEXT(ssize_t, "pwritev64", int, const struct iovec *, int, off64_t)
  return is_refused(fd, part_at(at)) ? -1 : next(fd, pieces, count, at);
}

ssize_t pwritev(int fd, const struct iovec *pieces, int count, off_t at) {
  return pwritev64(fd, pieces, count, at);
}

ssize_t writev(int fd, const struct iovec *pieces, int count) {
  NEXT(ssize_t, "writev", int, const struct iovec *, int)
  return is_refused(fd, "pages") ? -1 : next(fd, pieces, count);
}

int fdatasync(int fd) {
  NEXT(int, "fdatasync", int)
  return is_refused(fd, "flush") ? -1 : next(fd);
}

int fsync(int fd) {
  NEXT(int, "fsync", int)
  return is_refused(fd, "flush") ? -1 : next(fd);
}
